package io.moldau.metadata;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/// A producer that has a transactional id, and its transaction.
///
/// @param producer who may write under this id now; all others are fenced
/// @param timeoutMs how long a transaction of it may last
/// @param changedAtMs when it was last heard of: wall-clock time of the node through which
/// @param open null when no transaction is under way
/// @param expected partitions in which a node of feature level 4 may have started the producer's
///   next transaction without a command. Set only at that level, and cleared when that transaction
///   ends
/// @param past how the producer came to where it is; null for one that has just begun
public record TransactionImage(
        String transactionalId,
        ProducerEpoch producer,
        int timeoutMs,
        long changedAtMs,
        @Nullable OpenTransaction open,
        PSet<PartitionId> expected,
        @Nullable Past past) {

    /// The only feature level at which the end of a transaction sets `expected`.
    static final int EXPECTING_LEVEL = 4;

    static final PSet<PartitionId> NONE_EXPECTED = HashTreePSet.empty();

    /// What the producer did last. Whoever asks for the same again, in doubt, gets the same answer.
    public record Past(ProducerEpoch producer, Step step) {}

    /// Steps that a producer may ask for twice.
    public enum Step {
        REPLACED,
        COMMITTED,
        ABORTED
    }

    /// Whether a transaction has been open for longer than its producer allowed.
    public boolean isOverdue(long nowMs) {
        return open != null && nowMs - open.startedAtMs() > timeoutMs;
    }

    /// Whether the producer's transaction, begun or not, may have records in all of these.
    public boolean mayWriteTo(Collection<PartitionId> partitions) {
        return partitions().containsAll(partitions);
    }

    /// Where its transaction may have records; an open one has all that were expected.
    PSet<PartitionId> partitions() {
        return open == null ? expected : open.partitions();
    }

    /// The transaction that may be under way, whether the metadata has heard of it or not.
    @Nullable OpenTransaction underWay(long nowMs) {
        return open == null && !expected.isEmpty() ? begun(nowMs) : open;
    }

    /// The open transaction's offset commits for `group`, oldest first.
    List<PendingCommit> pendingCommits(String group) {
        var commits = open == null ? null : open.offsets().get(group);
        return commits == null ? List.of() : commits;
    }

    /// The open transaction, or the next one.
    OpenTransaction openOrNext(long nowMs) {
        return open == null ? begun(nowMs) : open;
    }

    private OpenTransaction begun(long nowMs) {
        return OpenTransaction.begun(nowMs).with(expected);
    }

    TransactionImage with(@Nullable OpenTransaction nowOpen, long nowMs) {
        return new TransactionImage(
                transactionalId, producer, timeoutMs, nowMs, nowOpen, expected, past);
    }

    /// Without the partitions of a topic that is gone.
    TransactionImage without(Collection<PartitionId> gone) {
        return new TransactionImage(
                transactionalId,
                producer,
                timeoutMs,
                changedAtMs,
                open == null ? null : open.without(gone),
                expected.minusAll(gone),
                past);
    }
}
