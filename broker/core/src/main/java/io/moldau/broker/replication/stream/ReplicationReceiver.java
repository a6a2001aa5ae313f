package io.moldau.broker.replication.stream;

import io.moldau.env.HostPort;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The follower side of replication on this node. Each shard has its own link to each node that
/// leads one of its partitions.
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
    private final AtomicLong sessions = new AtomicLong();
    private final Map<LinkKey, LeaderLink> links = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /// @param nodeEpoch supplies this node's epoch, or -1 before it has registered; no stream is
    ///   opened until then
    public ReplicationReceiver(
            int nodeId,
            String clusterId,
            LongSupplier nodeEpoch,
            Addresses addresses,
            ReplicationTransport transport) {
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.nodeEpoch = nodeEpoch;
        this.addresses = addresses;
        this.transport = transport;
    }

    /// Subscribes `partition` to the stream to the leader's node. Must run on the partition's shard
    /// thread.
    public void follow(int leaderId, FollowerPartition partition) {
        var shard = partition.shard();
        links.computeIfAbsent(
                        new LinkKey(leaderId, shard.index()),
                        _ -> new LeaderLink(this, leaderId, shard))
                .add(partition);
    }

    /// Unsubscribes `partition`, which must close its own handle. Must run on the partition's shard
    /// thread.
    public void unfollow(int leaderId, FollowerPartition partition) {
        var link = links.get(new LinkKey(leaderId, partition.shard().index()));
        if (link != null) {
            link.remove(partition);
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

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        links.values().forEach(LeaderLink::close);
    }
}
