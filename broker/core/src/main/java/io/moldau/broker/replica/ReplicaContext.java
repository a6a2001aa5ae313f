package io.moldau.broker.replica;

import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// The identity of a replica and the node services that it uses. Only the peers change, because
/// they become available some time after startup.
///
/// @param shard the shard whose thread owns the replica
public record ReplicaContext(
        int nodeId,
        TopicPartition name,
        Uuid topicId,
        Shard shard,
        Clock clock,
        Supplier<ReplicationPeers> peersSupplier) {
    public ReplicationPeers peers() {
        return peersSupplier.get();
    }

    public long nowNanos() {
        return clock.monotonicNanos();
    }

    /// Returns the monotonic time that replication uses for durations.
    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    }

    /// Returns the partition name, for log messages.
    @Override
    public String toString() {
        return name.toString();
    }
}
