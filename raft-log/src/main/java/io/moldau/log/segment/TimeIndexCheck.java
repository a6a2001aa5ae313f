package io.moldau.log.segment;

import io.moldau.log.batch.BatchLayout;
import java.io.UncheckedIOException;
import org.jspecify.annotations.NullMarked;

/// Finds out whether a time index has lost its last entries. Such an index looks like that of a
/// segment whose later records are older, so only the batches after its last entry can tell.
///
/// Any thread may run the check. It reads the batch headers of up to a whole segment.
@NullMarked
final class TimeIndexCheck implements Runnable {
    enum Result {
        PENDING,
        COMPLETE,
        SHORTENED
    }

    private final PooledFile log;
    private final int start;
    private final int end;
    private final long lastTimestampMs;
    private volatile Result result = Result.PENDING;

    /// @param start the position of a batch at or before that of the index's last entry
    /// @param end the position up to which the index must cover the batches
    /// @param lastTimestampMs the timestamp of the index's last entry
    TimeIndexCheck(PooledFile log, int start, int end, long lastTimestampMs) {
        this.log = log;
        this.start = start;
        this.end = end;
        this.lastTimestampMs = lastTimestampMs;
    }

    Result result() {
        return result;
    }

    /// A corrupt or unreadable batch does not count against the index; its readers report it.
    @Override
    public void run() {
        if (result == Result.PENDING) {
            try {
                result = hasNewerBatch() ? Result.SHORTENED : Result.COMPLETE;
            } catch (UncheckedIOException _) {
                result = Result.COMPLETE;
            }
        }
    }

    private boolean hasNewerBatch() {
        var batch = new BatchScanner(log, ScratchBuffers.forLookup(), start, end, false);
        while (batch.next()) {
            if (batch.maxTimestamp() > lastTimestampMs
                    && BatchLayout.recordCount(batch.header(), batch.headerAt()) > 0) {
                long next = batch.position() + batch.sizeBytes();
                if (batch.verifyCrc()) {
                    return true;
                }
                // A scanner does not advance beyond a corrupt batch.
                batch = new BatchScanner(log, ScratchBuffers.forLookup(), next, end, false);
            }
        }
        return false;
    }
}
