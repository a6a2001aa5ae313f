package io.moldau.chaos.sim.invariant;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.metadata.ProducerEpoch;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/// The committed records of one partition at one moment.
public final class CommittedRecords {
    private final long[] records;
    private final int[] epochs;
    private final long deletedBelow;
    private final long checkedFrom;
    private final int history;
    private final List<UncleanElection> uncleanElections;

    /// @param checkedFrom the offset below which the records are unknown
    /// @param history changes when committed records may be lost; negative until the rest is known
    CommittedRecords(
            long[] records,
            int[] epochs,
            long deletedBelow,
            long checkedFrom,
            int history,
            List<UncleanElection> uncleanElections) {
        this.records = records;
        this.epochs = epochs;
        this.deletedBelow = deletedBelow;
        this.checkedFrom = checkedFrom;
        this.history = history;
        this.uncleanElections = uncleanElections;
    }

    public long endOffset() {
        return records.length;
    }

    /// Returns the highest offset below which a deletion was requested.
    public long deletedBelow() {
        return deletedBelow;
    }

    /// Returns false if an unclean election or a new topic has come between the two.
    public boolean continues(CommittedRecords earlier) {
        return history >= 0 && history == earlier.history;
    }

    /// See [ReplicationChecker#mayHaveLostCommitOf].
    public boolean mayHaveLostCommitOf(ProducerEpoch producer) {
        return uncleanElections.stream()
                .anyMatch(election -> election.mayHaveLostCommitOf(producer));
    }

    /// Returns true if the range has only records that are unknown or that `condition` accepts.
    public boolean allMatch(long from, long to, LongPredicate condition) {
        return to <= records.length
                && LongStream.range(from, to)
                        .allMatch(offset ->
                                isUnknown(offset) || condition.test(records[(int) offset]));
    }

    private boolean isUnknown(long offset) {
        return offset < checkedFrom || records[(int) offset] == LogContentCache.UNREADABLE;
    }

    public void check(String subject, long offset, long record, int epoch) {
        require(
                offset < records.length,
                "%s has offset %s, but records are committed only up to %s",
                subject,
                offset,
                records.length);
        long expected = records[(int) offset];
        require(
                isUnknown(offset) || (expected == record && epochs[(int) offset] == epoch),
                "%s has record %x of epoch %s at offset %s, which holds record %x of epoch %s",
                subject,
                record,
                epoch,
                offset,
                expected,
                epochs[(int) offset]);
    }
}
