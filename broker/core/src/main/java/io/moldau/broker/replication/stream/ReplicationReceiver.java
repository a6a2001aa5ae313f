package io.moldau.broker.replication.stream;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.env.HostPort;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The follower side of replication on this node.
///
/// It starts with one link to each node that leads one of this node's partitions, as nodes of every
/// version expect. After [#useShardStreams()], each shard has its own links.
public final class ReplicationReceiver implements AutoCloseable {
    /// Supplies the inter-node address of a node, or null while it is unknown.
    @FunctionalInterface
    public interface Addresses {
        @Nullable HostPort of(int nodeId);
    }

    private record LinkKey(int leaderId, int shardIndex) {}

    private final int nodeId;
    private final String clusterId;
    private final LongSupplier nodeEpoch;
    private final Addresses addresses;
    private final ReplicationTransport transport;
    private final Shards shards;
    private final AtomicLong sessions = new AtomicLong();
    private final Map<LinkKey, LeaderLink> links = new ConcurrentHashMap<>();
    private volatile boolean shardStreams;
    private volatile boolean closed;

    /// @param nodeEpoch supplies this node's epoch, or -1 before it has registered; no stream is
    ///   opened until then
    public ReplicationReceiver(
            int nodeId,
            String clusterId,
            LongSupplier nodeEpoch,
            Addresses addresses,
            ReplicationTransport transport,
            Shards shards) {
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.nodeEpoch = nodeEpoch;
        this.addresses = addresses;
        this.transport = transport;
        this.shards = shards;
    }

    /// Subscribes `partition` to the stream to the leader's node. Must run on the partition's shard
    /// thread.
    public void follow(int leaderId, FollowerPartition partition) {
        linkFor(leaderId, partition.shard()).add(partition);
    }

    /// Synchronized with the switch to shard streams, which must see every link for all shards.
    private synchronized LeaderLink linkFor(int leaderId, Shard shard) {
        var key = new LinkKey(leaderId, shardStreams ? shard.index() : LeaderLink.ALL_SHARDS);
        return links.computeIfAbsent(key, _ -> new LeaderLink(this, leaderId, key.shardIndex()));
    }

    /// Moves every partition to a stream of its own shard. Has no effect after the first call.
    public void useShardStreams() {
        if (shardStreams) {
            return;
        }
        List<LeaderLink> shared;
        synchronized (this) {
            shared = shardStreams ? List.of() : List.copyOf(links.values());
            shardStreams = true;
        }
        for (var link : shared) {
            // Closed first: a request on its stream must not replace a later one on a shard's
            // stream.
            link.close();
            for (var shard : shards.all()) {
                shard.offer(() ->
                        link.removeAllOf(shard).forEach(moved -> follow(link.leaderId(), moved)));
            }
        }
    }

    /// Unsubscribes `partition`, which must close its own handle. Must run on the partition's shard
    /// thread.
    public void unfollow(int leaderId, FollowerPartition partition) {
        for (int shardIndex : new int[] {partition.shard().index(), LeaderLink.ALL_SHARDS}) {
            var link = links.get(new LinkKey(leaderId, shardIndex));
            if (link != null) {
                link.remove(partition);
            }
        }
    }

    /// Reconnects without backoff, because the node has registered or changed its address.
    public void reconnectNow(int leaderId) {
        for (var link : links.values()) {
            if (link.leaderId() == leaderId) {
                link.reconnectNow();
            }
        }
    }

    /// Closes the streams that were opened under an earlier node epoch, in case this node has
    /// registered again.
    public void closeStaleStreams() {
        links.values().forEach(LeaderLink::closeIfEpochStale);
    }

    int nodeId() {
        return nodeId;
    }

    String clusterId() {
        return clusterId;
    }

    long nodeEpoch() {
        return nodeEpoch.getAsLong();
    }

    @Nullable HostPort addressOf(int leaderId) {
        return addresses.of(leaderId);
    }

    ReplicationTransport transport() {
        return transport;
    }

    long nextSession() {
        return sessions.incrementAndGet();
    }

    Shard shard(int index) {
        return shards.all().get(index);
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        links.values().forEach(LeaderLink::close);
    }
}
