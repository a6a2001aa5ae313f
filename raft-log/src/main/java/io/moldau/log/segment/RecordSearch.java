package io.moldau.log.segment;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.RecordReader;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Finds a record by timestamp within one batch.
final class RecordSearch {
    /// Receives each record in turn. Returns true to continue.
    private interface Visitor {
        boolean visit(long timestampMs, long offset);
    }

    private RecordSearch() {}

    /// Returns the first record at or after `fromOffset` whose timestamp is at least `timestampMs`.
    ///
    /// @param batch a scanner that is positioned on the batch
    static Optional<TimestampAndOffset> firstAtOrAfter(
            PooledFile file, BatchScanner batch, long timestampMs, long fromOffset) {
        if (batch.lastOffset() < fromOffset) {
            return Optional.empty();
        }
        if (hasUniformTimestamp(batch)) {
            return Optional.of(firstFrom(batch, fromOffset));
        }
        var found = new Match(batch);
        forEachRecord(
                read(file, batch),
                (timestamp, offset) -> {
                    if (timestamp < timestampMs || offset < fromOffset) {
                        return true;
                    }
                    found.set(timestamp, offset);
                    return false;
                });
        return found.result();
    }

    /// Returns the first record with the largest timestamp among those at or after `fromOffset`.
    ///
    /// @param batch a scanner that is positioned on the batch that contains the offset
    static Optional<TimestampAndOffset> withMaxTimestamp(
            PooledFile file, BatchScanner batch, long fromOffset) {
        if (hasUniformTimestamp(batch)) {
            return Optional.of(firstFrom(batch, fromOffset));
        }
        var found = new Match(batch);
        forEachRecord(
                read(file, batch),
                (timestamp, offset) -> {
                    if (offset >= fromOffset && timestamp > found.timestampMs) {
                        found.set(timestamp, offset);
                    }
                    return true;
                });
        return found.result();
    }

    private static final class Match {
        final int leaderEpoch;
        long timestampMs = Long.MIN_VALUE;
        long offset;

        Match(BatchScanner batch) {
            leaderEpoch = BatchLayout.leaderEpoch(batch.header(), batch.headerAt());
        }

        void set(long newTimestampMs, long newOffset) {
            timestampMs = newTimestampMs;
            offset = newOffset;
        }

        Optional<TimestampAndOffset> result() {
            return timestampMs == Long.MIN_VALUE
                    ? Optional.empty()
                    : Optional.of(new TimestampAndOffset(timestampMs, offset, leaderEpoch));
        }
    }

    /// Returns true if all records share the log append time and compaction has removed none of
    /// them.
    private static boolean hasUniformTimestamp(BatchScanner batch) {
        var header = batch.header();
        int at = batch.headerAt();
        return BatchLayout.hasAppendTime(header, at)
                && BatchLayout.recordCount(header, at)
                        == BatchLayout.lastOffsetDelta(header, at) + 1;
    }

    private static TimestampAndOffset firstFrom(BatchScanner batch, long fromOffset) {
        int epoch = BatchLayout.leaderEpoch(batch.header(), batch.headerAt());
        long offset = Math.max(batch.baseOffset(), fromOffset);
        return new TimestampAndOffset(batch.maxTimestamp(), offset, epoch);
    }

    private static ByteBuffer read(PooledFile file, BatchScanner batch) {
        var bytes = ByteBuffer.allocate(batch.sizeBytes());
        file.read(bytes, batch.position());
        bytes.flip();
        if (bytes.remaining() < batch.sizeBytes()
                || BatchLayout.computeCrc(bytes, 0, bytes.limit()) != BatchLayout.crc(bytes, 0)) {
            throw new CorruptLogException(
                    new LogCorruption(
                            file.path(),
                            batch.position(),
                            batch.baseOffset(),
                            batch.lastOffset() + 1,
                            "CRC mismatch"));
        }
        return bytes;
    }

    private static void forEachRecord(ByteBuffer batch, Visitor visitor) {
        boolean hasAppendTime = BatchLayout.hasAppendTime(batch, 0);
        var reader = new RecordReader();
        reader.open(batch, 0, batch.remaining());
        try {
            boolean proceed = true;
            for (int i = BatchLayout.recordCount(batch, 0); proceed && i > 0; i--) {
                reader.next();
                long timestamp =
                        hasAppendTime
                                ? BatchLayout.maxTimestamp(batch, 0)
                                : BatchLayout.baseTimestamp(batch, 0) + reader.timestampDelta();
                proceed =
                        visitor.visit(
                                timestamp, BatchLayout.baseOffset(batch, 0) + reader.offsetDelta());
            }
        } finally {
            reader.close();
        }
    }
}
