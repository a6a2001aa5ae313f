package io.moldau.broker.replication.stream;

import io.grpc.Channel;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The follower side of replication on this node. It has one link to each node that leads one of
/// this node's partitions.
public final class ReplicationReceiver implements AutoCloseable {
    /// Supplies the channel to a node, or null while its address is unknown.
    @FunctionalInterface
    public interface ChannelProvider {
        @Nullable Channel channelTo(int nodeId);
    }

    private final int nodeId;
    private final String clusterId;
    private final LongSupplier nodeEpoch;
    private final ChannelProvider channelProvider;
    private final Shards shards;
    private final AtomicLong sessions = new AtomicLong();
    private final Map<Integer, LeaderLink> links = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /// @param nodeEpoch supplies this node's epoch, or -1 before it has registered; no stream is
    ///   opened until then
    public ReplicationReceiver(
            int nodeId,
            String clusterId,
            LongSupplier nodeEpoch,
            ChannelProvider channelProvider,
            Shards shards) {
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.nodeEpoch = nodeEpoch;
        this.channelProvider = channelProvider;
        this.shards = shards;
    }

    /// Subscribes `partition` to the stream to the leader's node. Must run on the partition's shard
    /// thread.
    public void follow(int leaderId, FollowerPartition partition) {
        links.computeIfAbsent(leaderId, id -> new LeaderLink(this, id)).add(partition);
    }

    /// Unsubscribes `partition`, which must close its own handle. Must run on the partition's shard
    /// thread.
    public void unfollow(int leaderId, FollowerPartition partition) {
        var link = links.get(leaderId);
        if (link != null) {
            link.remove(partition);
        }
    }

    /// Reconnects without backoff, because the node has registered or changed its address.
    public void reconnectNow(int leaderId) {
        var link = links.get(leaderId);
        if (link != null) {
            link.reconnectNow();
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

    @Nullable Channel channelTo(int leaderId) {
        return channelProvider.channelTo(leaderId);
    }

    long nextSession() {
        return sessions.incrementAndGet();
    }

    Shard anyShard() {
        return shards.all().getFirst();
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
