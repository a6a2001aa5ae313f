package io.moldau.log;

import io.moldau.log.producer.ProducerTable;

/// The batches at the start of a log that were copied from another log; see
/// [PartitionLog#setForeignEpochEnd].
///
/// @param endOffset the offset below which batches are foreign; -1 if the log has none
record ForeignBatches(long endOffset) {
    static final ForeignBatches NONE = new ForeignBatches(-1);

    static ForeignBatches of(EpochCache epochs, int foreignEpochEnd) {
        int earliest = epochs.earliest();
        if (earliest < 0 || earliest >= foreignEpochEnd) {
            return NONE;
        }
        long end = epochs.startAfter(foreignEpochEnd - 1);
        return new ForeignBatches(end < 0 ? Long.MAX_VALUE : end);
    }

    /// Removes these batches from producer state that was built without knowing them to be foreign,
    /// and the producers that have neither another batch nor an open transaction.
    ///
    /// @param offset the offset up to which the state was built
    /// @return true if the state has changed
    boolean removeFrom(ProducerTable entries, long offset) {
        if (endOffset < 0) {
            return false;
        }
        boolean[] hasChanged = {false};
        entries.rewrite(entry -> {
            boolean hadForeignBatches = entry.dropBelow(endOffset);
            boolean isRemoved =
                    (hadForeignBatches || offset <= endOffset)
                            && entry.count() == 0
                            && !entry.isInTransaction();
            hasChanged[0] |= hadForeignBatches || isRemoved;
            return !isRemoved;
        });
        return hasChanged[0];
    }
}
