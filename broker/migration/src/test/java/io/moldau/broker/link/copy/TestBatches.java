package io.moldau.broker.link.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.partition.LinkedLog.Position;
import io.moldau.log.segment.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Builds batches for the tests of this package.
final class TestBatches {
    private TestBatches() {}

    static ByteBuffer batch(long offset, int epoch, String... values) {
        var records =
                Stream.of(values)
                        .map(value -> new SimpleRecord(5, value.getBytes(UTF_8)))
                        .toArray(SimpleRecord[]::new);
        return MemoryRecords.withRecords(offset, Compression.NONE, epoch, records).buffer();
    }

    static ByteBuffer concat(List<ByteBuffer> batches) {
        var all = ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(batch -> all.put(batch.duplicate()));
        return all.flip();
    }

    static LocalBatches local(ByteBuffer bytes, List<AbortedTransaction> aborted) {
        return new LocalBatches(new Position(0, 1_000, 1_000, 1_000, 0), bytes, aborted);
    }
}
