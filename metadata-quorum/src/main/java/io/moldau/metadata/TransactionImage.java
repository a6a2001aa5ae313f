package io.moldau.metadata;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/// The state of one transactional ID: its producer and its open transaction.
///
/// @param producer the current producer ID and epoch; all others are fenced
/// @param timeoutMs the transaction timeout
/// @param changedAtMs the time of the last update, from the wall clock of the node that submitted
///   the command
/// @param open the open transaction, or null
/// @param expected partitions in which a node of feature level 4 may have started the producer's
///   next transaction without a command. Set only at that level, and cleared when that transaction
///   ends
/// @param lastOperation the operation that led to the current state; null for a newly initialized
///   producer
/// @param aborts the number of transactions that the producer has aborted in its current epoch
public record TransactionImage(
        String transactionalId,
        ProducerEpoch producer,
        int timeoutMs,
        long changedAtMs,
        @Nullable OpenTransaction open,
        PSet<PartitionId> expected,
        @Nullable LastOperation lastOperation,
        int aborts) {

    public static final PSet<PartitionId> NONE_EXPECTED = HashTreePSet.empty();

    /// The state of a producer that has aborted no transaction in its epoch.
    public TransactionImage(
            String transactionalId,
            ProducerEpoch producer,
            int timeoutMs,
            long changedAtMs,
            @Nullable OpenTransaction open,
            PSet<PartitionId> expected,
            @Nullable LastOperation lastOperation) {
        this(transactionalId, producer, timeoutMs, changedAtMs, open, expected, lastOperation, 0);
    }

    /// The producer's last operation, kept so that a retry gets the same response.
    public record LastOperation(ProducerEpoch producer, OperationType type) {}

    /// The operations that a producer may retry.
    public enum OperationType {
        REPLACED,
        COMMITTED,
        ABORTED
    }

    /// Returns false if the producer has ended a transaction without an epoch bump in this epoch.
    public boolean isFirstOfEpoch() {
        return lastOperation == null || !lastOperation.producer().equals(producer);
    }

    /// Returns true if a transaction has been open for longer than its timeout.
    public boolean isTimedOut(long nowMs) {
        return open != null && nowMs - open.startedAtMs() > timeoutMs;
    }

    /// Returns true if the producer's open or expected transaction includes all of the partitions.
    public boolean mayWriteTo(Collection<PartitionId> partitions) {
        return partitions().containsAll(partitions);
    }

    /// Returns the partitions in which the transaction may have records. An open transaction
    /// includes all expected partitions.
    PSet<PartitionId> partitions() {
        return open == null ? expected : open.partitions();
    }

    /// Returns the open transaction, or one that may have started in the expected partitions
    /// without a command, or null.
    public @Nullable OpenTransaction openOrExpected(long nowMs) {
        return open == null && !expected.isEmpty() ? newTransaction(nowMs) : open;
    }

    /// Returns the open transaction's offset commits for `group`, oldest first.
    public List<PendingCommit> pendingCommits(String group) {
        var commits = open == null ? null : open.offsets().get(group);
        return commits == null ? List.of() : commits;
    }

    /// Returns the open transaction, or a new one if there is none.
    public OpenTransaction openOrNew(long nowMs) {
        return open == null ? newTransaction(nowMs) : open;
    }

    private OpenTransaction newTransaction(long nowMs) {
        return OpenTransaction.startedAt(nowMs).with(expected);
    }

    public TransactionImage with(@Nullable OpenTransaction newOpen, long nowMs) {
        return new TransactionImage(
                transactionalId,
                producer,
                timeoutMs,
                nowMs,
                newOpen,
                expected,
                lastOperation,
                aborts);
    }

    /// Returns a copy without the given partitions of a deleted topic.
    TransactionImage without(Collection<PartitionId> deleted) {
        return new TransactionImage(
                transactionalId,
                producer,
                timeoutMs,
                changedAtMs,
                open == null ? null : open.without(deleted),
                expected.minusAll(deleted),
                lastOperation,
                aborts);
    }
}
