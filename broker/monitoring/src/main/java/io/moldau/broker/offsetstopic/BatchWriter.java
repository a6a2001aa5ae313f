package io.moldau.broker.offsetstopic;

import io.moldau.env.Clock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Collects records into batches and appends them at a limited rate.
final class BatchWriter {
    private static final long BYTES_PER_SECOND = 8 << 20;

    /// The most bytes that a record without headers needs besides its key and value.
    private static final int RECORD_OVERHEAD = 32;

    private final LeaderLog log;
    private final LeaderLog.State state;
    private final Clock clock;
    private final List<SimpleRecord> records = new ArrayList<>();
    private int sizeBytes;

    BatchWriter(LeaderLog log, LeaderLog.State state, Clock clock) {
        this.log = log;
        this.state = state;
        this.clock = clock;
    }

    /// Returns the limit for the key and the value of one record.
    int recordBytesMax() {
        return state.batchBytesMax() - DefaultRecordBatch.RECORD_BATCH_OVERHEAD - RECORD_OVERHEAD;
    }

    /// @param value null for a tombstone
    /// @throws IllegalArgumentException if the record is too large
    void add(RecordKey key, @Nullable ByteBuffer value) {
        var encodedKey = key.encode();
        int bytes = encodedKey.remaining() + (value == null ? 0 : value.remaining());
        if (bytes > recordBytesMax()) {
            throw new IllegalArgumentException(
                    "a record of %s bytes is too large; raise the topic's max.message.bytes"
                            .formatted(bytes));
        }
        if (sizeBytes + bytes > Math.min(recordBytesMax(), LeaderLog.CHUNK_BYTES)) {
            flush();
        }
        records.add(new SimpleRecord(clock.wallMs(), encodedKey, value));
        sizeBytes += bytes + RECORD_OVERHEAD;
    }

    void flush() {
        if (records.isEmpty()) {
            return;
        }
        var batch =
                MemoryRecords.withRecords(Compression.NONE, records.toArray(SimpleRecord[]::new));
        records.clear();
        sizeBytes = 0;
        log.append(state, batch);
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) * batch.sizeInBytes() / BYTES_PER_SECOND);
    }
}
