package io.moldau.log;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.BatchCheck;
import io.moldau.log.segment.BatchScanner;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/// Validates the leader epochs of the batches that recovery reads, and updates the epoch cache from
/// them. The CRC does not cover the leader epoch, and a write may be torn inside that field.
///
/// An epoch is checkpointed before its first record is written, so the checkpoint and the records
/// agree after a process kill. After a machine crash the checkpoint may lack the latest epochs,
/// which are then taken from the records. The unflushed part of the log ends at the first batch
/// whose epoch is lower than that of the checkpoint or of the previous batch. Flushed records were
/// flushed together with their epochs, so for them the checkpoint is trusted, nothing is truncated,
/// and the scrub reports any mismatch.
final class EpochValidator implements BatchCheck {
    private static final int UNKNOWN = -1;

    private final EpochCache epochs;
    private final long recoveryPoint;
    private final boolean checkpointIsLost;
    private final LongToIntFunction checkpoint;
    private int latest = UNKNOWN;

    /// @param epochs the epoch cache as loaded from disk
    /// @param recoveryPoint the recovery point; offsets below it were durable
    EpochValidator(EpochCache epochs, long recoveryPoint) {
        this.epochs = epochs;
        this.recoveryPoint = recoveryPoint;
        this.checkpointIsLost = epochs.isCorrupt();
        this.checkpoint = epochs.snapshot();
        if (recoveryPoint > 0) {
            latest = checkpoint.applyAsInt(recoveryPoint - 1);
        }
    }

    @Override
    public @Nullable String validate(BatchScanner batch) {
        int epoch = BatchLayout.leaderEpoch(batch.header(), batch.headerAt());
        long offset = batch.baseOffset();
        boolean isFlushed = offset < recoveryPoint;
        if (epoch == UNKNOWN || (isFlushed && !checkpointIsLost)) {
            return null;
        }
        int minEpoch = Math.max(latest, checkpoint.applyAsInt(offset));
        if (!isFlushed && epoch < minEpoch) {
            return "batch has leader epoch %s, expected at least %s".formatted(epoch, minEpoch);
        }
        latest = epoch; // Flushed batches are never truncated because of their epoch.
        epochs.observe(epoch, offset);
        return null;
    }
}
