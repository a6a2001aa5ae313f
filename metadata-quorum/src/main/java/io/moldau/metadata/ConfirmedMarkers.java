package io.moldau.metadata;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The outcomes of the consecutive transactions of one producer epoch in one partition. Immutable.
///
/// @param start where the first run begins; the outcomes of earlier records are unknown
/// @param runs oldest first; each begins at the end of the previous one
@NullMarked
public record ConfirmedMarkers(LogPosition start, List<Run> runs) {
    /// The state of a partition in which the producer epoch has had no transaction.
    static final ConfirmedMarkers UNUSED = new ConfirmedMarkers(new LogPosition(-1, 0), List.of());

    /// Consecutive transactions with the same outcome.
    ///
    /// @param end see [TransactionSpan#end()]
    /// @param lastSequence see [TransactionSpan#lastSequence()]
    public record Run(LogPosition end, int lastSequence, boolean isCommit) {}

    /// What a leader must do with a transaction that is open in its log.
    public enum LostMarker {
        /// Nothing: as far as is known, the marker is still to come.
        NONE,
        COMMIT,
        ABORT
    }

    /// Adds the producer's next transaction in this partition.
    ConfirmedMarkers plus(TransactionSpan span, boolean isCommit) {
        if (runs.isEmpty()) {
            return new ConfirmedMarkers(
                    start, List.of(new Run(span.end(), span.lastSequence(), isCommit)));
        }
        var last = runs.getLast();
        var after = new ArrayList<>(runs);
        if (last.isCommit() == isCommit) {
            after.removeLast();
        }
        // The leader may have lost records of earlier transactions.
        int lastSequence =
                isAfter(span.lastSequence(), last.lastSequence())
                        ? span.lastSequence()
                        : last.lastSequence();
        after.add(new Run(span.end(), lastSequence, isCommit));
        var newStart =
                after.size() > TransactionOutcomes.RUNS_MAX ? after.removeFirst().end() : start;
        return new ConfirmedMarkers(newStart, List.copyOf(after));
    }

    /// Returns the marker that a log has lost, if it has an open transaction from `first` on.
    ///
    /// A deposed leader that has missed a marker may have appended batches of later transactions.
    /// One marker ends them all, so it is a commit only if they all belong to the same run.
    ///
    /// @param lastSequence the sequence of the producer's last record in that log
    LostMarker lostMarker(LogPosition first, int lastSequence) {
        if (first.isBefore(start)) {
            return LostMarker.ABORT;
        }
        for (var run : runs) {
            if (first.isBefore(run.end())) {
                if (!run.isCommit()) {
                    return LostMarker.ABORT;
                }
                if (!isAfter(lastSequence, run.lastSequence())) {
                    return LostMarker.COMMIT;
                }
                // The batches after the last run are those of the current transaction.
                return run.equals(runs.getLast()) ? LostMarker.NONE : LostMarker.ABORT;
            }
        }
        return LostMarker.NONE;
    }

    /// Sequences continue with 0 after [Integer#MAX_VALUE].
    private static boolean isAfter(int sequence, int other) {
        if (sequence < 0 || other < 0) {
            return sequence > other;
        }
        int distance = (sequence - other) & Integer.MAX_VALUE;
        return distance > 0 && distance <= Integer.MAX_VALUE / 2;
    }
}
