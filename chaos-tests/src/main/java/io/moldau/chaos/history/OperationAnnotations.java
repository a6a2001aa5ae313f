package io.moldau.chaos.history;

import java.util.List;

/// Optional fields of an operation that extend Jepsen's format. Other checkers ignore them.
///
/// @param group `:group`, the consumer group of the process, or an empty string
/// @param rebalances `:rebalance-log`, the partitions that were assigned and revoked during a poll,
///   before it returned records
/// @param commits `:committed`, the offsets that the coordinator acknowledged before the line was
///   written, or those that are part of a transaction
/// @param error `:error`, the error that the client reported, or an empty string
public record OperationAnnotations(
        String group, List<Rebalance> rebalances, List<Commit> commits, String error) {
    public static final OperationAnnotations NONE =
            new OperationAnnotations("", List.of(), List.of(), "");

    /// Marks the completion of an operation that was in flight when its history ended.
    public static final OperationAnnotations ABANDONED = ofError("in flight at the end of the run");

    public OperationAnnotations {
        rebalances = List.copyOf(rebalances);
        commits = List.copyOf(commits);
    }

    public static OperationAnnotations ofGroup(String group) {
        return new OperationAnnotations(group, List.of(), List.of(), "");
    }

    public static OperationAnnotations ofError(String error) {
        return new OperationAnnotations("", List.of(), List.of(), error);
    }

    public OperationAnnotations withError(String other) {
        return new OperationAnnotations(group, rebalances, commits, other);
    }

    /// An assignment or a revocation of partitions.
    ///
    /// @param timeNanos when the client was notified, or -1 if the line has no time
    public record Rebalance(boolean assigned, long timeNanos, List<Long> keys) {
        public Rebalance {
            keys = List.copyOf(keys);
        }
    }

    /// A committed offset: the group has processed the records of `key` below `offset`.
    public record Commit(long key, long offset) {}
}
