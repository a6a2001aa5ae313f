package io.moldau.chaos.sim.judge;

import io.moldau.chaos.sim.disk.Batches;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.segment.DamagedLogException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.LongStream;

/// What is in a log, record by record, remembered for the judge, who asks often.
final class Shadow {
    /// Where a bit has flipped, and nobody knows what was there.
    static final long ILLEGIBLE = -1;

    private static final int NO_EPOCH = -1;
    private static final int READ_BYTES = 1_000 * Batches.BYTES;

    private long[] records = new long[64];
    private int[] epochs = new int[64];
    private long base;
    private int count;

    void restart(long offset) {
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

    /// What the log had from `end` on is gone. That may have been damage which made it illegible
    /// before, too: so much is read once more.
    void cut(long end) {
        int kept = Math.clamp(end - base, 0, count);
        count = 0;
        while (count < kept && records[count] != ILLEGIBLE) {
            count++;
        }
    }

    /// Reads once more what was illegible. The damage may have lain before it, and been deleted
    /// with old records.
    void readAgain(PartitionLog log) {
        long start = Math.max(base, log.logStartOffset());
        var illegible =
                LongStream.range(start, end()).filter(at -> record(at) == ILLEGIBLE).toArray();
        if (illegible.length > 0) {
            var fresh = new Shadow();
            fresh.restart(start);
            fresh.follow(log);
            for (long at : illegible) {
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

    /// Reads what the log has and this has not.
    void follow(PartitionLog log) {
        long end = log.logEndOffset();
        while (end() < end) {
            long at = end();
            int epoch = log.epochOf(at).orElse(NO_EPOCH);
            try {
                addAll(bytesOf(log, at), end, log);
            } catch (DamagedLogException damaged) {
                add(ILLEGIBLE, epoch);
            }
            if (end() == at) {
                add(ILLEGIBLE, epoch); // A batch whose own offset has rotted is passed over.
            }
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

    /// What was found, up to a batch that has rotted: nobody knows how many records that had.
    private void addAll(ByteBuffer copy, long logEnd, PartitionLog log) {
        for (int at = 0; at < copy.limit() && end() < logEnd; ) {
            int epoch = log.epochOf(end()).orElse(NO_EPOCH);
            long base = BatchLayout.baseOffset(copy, at);
            boolean isWhole =
                    Batches.isWhole(copy, at)
                            && follows(copy, at)
                            && BatchLayout.leaderEpoch(copy, at) == epoch;
            if (!isWhole) {
                passOver(base, Batches.count(copy, at), logEnd, log);
                return;
            }
            for (int i = (int) (end() - base); i < Batches.count(copy, at); i++) {
                add(Batches.record(copy, at, i), epoch);
            }
            at += (int) BatchLayout.sizeBytes(copy, at);
        }
    }

    /// Whether a batch begins where the one before ends: no checksum covers what it says. Where
    /// that one is illegible, or this is the first and begins before the log does, it has to end
    /// where the next one of its segment begins.
    private boolean follows(ByteBuffer copy, int at) {
        long first = BatchLayout.baseOffset(copy, at);
        if (count == 0 && first < end()) {
            return end() < first + Batches.count(copy, at) && isFollowed(copy, at);
        }
        boolean isBehindDamage = count > 0 && records[count - 1] == ILLEGIBLE;
        return first == end() && (!isBehindDamage || isFollowed(copy, at));
    }

    private static boolean isFollowed(ByteBuffer copy, int at) {
        int next = at + (int) BatchLayout.sizeBytes(copy, at);
        long behind = BatchLayout.baseOffset(copy, at) + Batches.count(copy, at);
        return next >= copy.limit() || BatchLayout.baseOffset(copy, next) == behind;
    }

    /// Something of a batch has rotted. If that is its first offset, which no checksum covers, then
    /// it would be met again where it says that it is.
    private void passOver(long base, int count, long logEnd, PartitionLog log) {
        boolean isMoved = base > end() && base < logEnd;
        long behind = isMoved ? Math.min(base + count, logEnd) : end() + 1;
        do {
            add(ILLEGIBLE, log.epochOf(end()).orElse(NO_EPOCH));
        } while (end() < behind);
    }
}
