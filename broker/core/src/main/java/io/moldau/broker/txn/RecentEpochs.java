package io.moldau.broker.txn;

import io.moldau.metadata.ProducerEpoch;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.NullMarked;

/// The producer epochs that were added last. Thread-safe.
@NullMarked
final class RecentEpochs {
    private static final int REMEMBERED_MAX = 1_000;

    private final SequencedSet<ProducerEpoch> epochs = new LinkedHashSet<>();

    /// Returns false if the epoch was already there.
    synchronized boolean add(ProducerEpoch producer) {
        boolean isNew = epochs.add(producer);
        if (epochs.size() > REMEMBERED_MAX) {
            epochs.removeFirst();
        }
        return isNew;
    }

    synchronized boolean contains(ProducerEpoch producer) {
        return epochs.contains(producer);
    }
}
