package io.moldau.metadata;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The epochs of one producer ID that had a single transaction, which was committed. Immutable.
///
/// @param runs in ascending order
@NullMarked
public record CommittedEpochs(List<Run> runs) {
    static final CommittedEpochs NONE = new CommittedEpochs(List.of());

    /// Consecutive epochs, including `first` and `last`.
    public record Run(short first, short last) {}

    /// @param epoch higher than all earlier ones
    CommittedEpochs plus(short epoch) {
        var after = new ArrayList<>(runs);
        boolean continues = !runs.isEmpty() && runs.getLast().last() + 1 == epoch;
        after.add(new Run(continues ? after.removeLast().first() : epoch, epoch));
        if (after.size() > TransactionOutcomes.RUNS_MAX) {
            after.removeFirst();
        }
        return new CommittedEpochs(List.copyOf(after));
    }

    boolean contains(short epoch) {
        return runs.stream().anyMatch(run -> run.first() <= epoch && epoch <= run.last());
    }
}
