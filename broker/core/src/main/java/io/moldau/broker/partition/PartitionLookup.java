package io.moldau.broker.partition;

import org.apache.kafka.common.protocol.Errors;

/// The result of looking up a partition for a client request.
public sealed interface PartitionLookup {
    /// This node can serve the partition.
    record Found(Partition partition) implements PartitionLookup {}

    /// This node cannot serve the partition. With `NOT_LEADER_OR_FOLLOWER` and
    /// `FENCED_LEADER_EPOCH`, the result includes the current leader known to this node, so that
    /// the client can retry there immediately (KIP-951).
    ///
    /// @param leaderId -1 if unknown
    /// @param leaderEpoch -1 if unknown
    record Unavailable(Errors error, int leaderId, int leaderEpoch) implements PartitionLookup {
        public static Unavailable withError(Errors error) {
            return new Unavailable(error, -1, -1);
        }
    }
}
