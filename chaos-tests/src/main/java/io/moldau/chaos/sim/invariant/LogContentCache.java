package io.moldau.chaos.sim.invariant;

import io.moldau.chaos.sim.disk.SimBatches;
import io.moldau.chaos.sim.disk.SimRecords;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.CorruptLogException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.LongStream;

/// An in-memory copy of the value and leader epoch of each record in a log, for the checker's
/// frequent lookups.
final class LogContentCache {
    /// The value of a record that is unreadable because of corruption.
    static final long UNREADABLE = -1;

    private static final long PLACEHOLDER = SimRecords.of(0, 0, 0, false);
    private static final int NO_EPOCH = -1;
    private static final int READ_BYTES = 1_000 * SimBatches.BYTES;

    private long[] records = new long[64];
    private int[] epochs = new int[64];
    private long base;
    private int count;

    void reset(long offset) {
        base = offset;
        count = 0;
    }

    long base() {
        return base;
    }

    long end() {
        return base + count;
    }

    long record(long offset) {
        return records[(int) (offset - base)];
    }

    int epoch(long offset) {
        return epochs[(int) (offset - base)];
    }

    /// Drops the records from `end` onwards. Also drops everything from the first unreadable
    /// record, so that it is read again: the truncation may have removed the corruption that made
    /// it unreadable.
    void truncate(long end) {
        int kept = Math.clamp(end - base, 0, count);
        count = 0;
        while (count < kept && records[count] != UNREADABLE) {
            count++;
        }
    }

    /// Reads the unreadable records again. The corruption may have been in an earlier batch that
    /// has since been deleted.
    void retryUnreadable(PartitionLog log) {
        long start = Math.max(base, log.logStartOffset());
        var unreadable =
                LongStream.range(start, end()).filter(at -> record(at) == UNREADABLE).toArray();
        if (unreadable.length > 0) {
            var fresh = new LogContentCache();
            fresh.reset(start);
            fresh.catchUp(log);
            for (long at : unreadable) {
                records[(int) (at - base)] = fresh.record(at);
                epochs[(int) (at - base)] = fresh.epoch(at);
            }
        }
    }

    private void add(long record, int epoch) {
        if (count == records.length) {
            records = Arrays.copyOf(records, count * 2);
            epochs = Arrays.copyOf(epochs, count * 2);
        }
        records[count] = record;
        epochs[count] = epoch;
        count++;
    }

    /// Extends the cache with equal placeholders, for a log whose records are checked elsewhere.
    void padTo(long end) {
        while (end() < end) {
            add(PLACEHOLDER, NO_EPOCH);
        }
    }

    /// Reads the records that the log has beyond the end of this cache.
    void catchUp(PartitionLog log) {
        long end = log.logEndOffset();
        while (end() < end) {
            long at = end();
            int epoch = log.epochOf(at).orElse(NO_EPOCH);
            try {
                addAll(bytesOf(log, at), end, log);
            } catch (CorruptLogException e) {
                add(UNREADABLE, epoch);
            }
            if (end() == at) {
                add(UNREADABLE, epoch); // Skips a batch with a corrupt base offset.
            }
        }
    }

    /// See [SimBatches#isSubstitute].
    static boolean hasSubstitute(PartitionLog log, long offset) {
        try {
            return SimBatches.isSubstitute(bytesOf(log, offset), 0);
        } catch (CorruptLogException _) {
            return false;
        }
    }

    private static ByteBuffer bytesOf(PartitionLog log, long offset) {
        var batches = log.readWhole(offset, READ_BYTES);
        if (batches == null) {
            return ByteBuffer.allocate(0);
        }
        var copy = ByteBuffer.allocate(batches.sizeBytes());
        batches.slice().readFully(copy);
        batches.slice().release();
        return copy.flip();
    }

    /// Adds the batches up to the first corrupt one, whose record count cannot be trusted.
    private void addAll(ByteBuffer copy, long logEnd, PartitionLog log) {
        for (int at = 0; at < copy.limit() && end() < logEnd; ) {
            int epoch = log.epochOf(end()).orElse(NO_EPOCH);
            long base = BatchLayout.baseOffset(copy, at);
            boolean isValid =
                    SimBatches.isValid(copy, at)
                            && isContiguous(copy, at)
                            && BatchLayout.leaderEpoch(copy, at) == epoch;
            if (!isValid) {
                skipCorruptBatch(base, SimBatches.count(copy, at), logEnd, log);
                return;
            }
            for (int i = (int) (end() - base); i < SimBatches.count(copy, at); i++) {
                add(SimBatches.record(copy, at, i), epoch);
            }
            at += (int) BatchLayout.sizeBytes(copy, at);
        }
    }

    /// Returns whether a batch starts where the previous one ends. This check is needed because the
    /// CRC does not cover the base offset. If the previous batch is unreadable, or if this is the
    /// first batch and starts below the log start offset, it must also end where the next batch of
    /// its segment starts.
    private boolean isContiguous(ByteBuffer copy, int at) {
        long first = BatchLayout.baseOffset(copy, at);
        if (count == 0 && first < end()) {
            return end() < first + SimBatches.count(copy, at) && endsAtNextBatch(copy, at);
        }
        boolean isAfterCorruption = count > 0 && records[count - 1] == UNREADABLE;
        return first == end() && (!isAfterCorruption || endsAtNextBatch(copy, at));
    }

    private static boolean endsAtNextBatch(ByteBuffer copy, int at) {
        int next = at + (int) BatchLayout.sizeBytes(copy, at);
        long nextOffset = BatchLayout.baseOffset(copy, at) + SimBatches.count(copy, at);
        return next >= copy.limit() || BatchLayout.baseOffset(copy, next) == nextOffset;
    }

    /// Marks the records of a corrupt batch as unreadable. If the base offset, which the CRC does
    /// not cover, was corrupted upwards, the range that it claims is marked too. Otherwise the
    /// batch would be read again at that offset.
    private void skipCorruptBatch(long base, int count, long logEnd, PartitionLog log) {
        boolean isShiftedUp = base > end() && base < logEnd;
        long nextOffset = isShiftedUp ? Math.min(base + count, logEnd) : end() + 1;
        do {
            add(UNREADABLE, log.epochOf(end()).orElse(NO_EPOCH));
        } while (end() < nextOffset);
    }
}
