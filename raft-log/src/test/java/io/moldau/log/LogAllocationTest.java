package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Allocations;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that the memory allocated by an append or a read does not grow with the number of
/// records.
class LogAllocationTest {
    private static final int ROUNDS = 400;
    private static final int FEW = 10;
    private static final int MANY = 1_000;

    /// Detects one byte per two records, but tolerates index growth and unrelated JVM allocations.
    private static final double BYTES_PER_RECORD_MAX = 0.5;

    @TempDir private Path root;

    @Test
    void appendDoesNotAllocatePerRecord() {
        double few = perAppend("few", batch(FEW), AppendMode.CLIENT);
        double many = perAppend("many", batch(MANY), AppendMode.CLIENT);

        assertThat((many - few) / (MANY - FEW)).isLessThan(BYTES_PER_RECORD_MAX);
    }

    @Test
    void followerAppendDoesNotAllocatePerRecord() {
        double few = perAppend("few", batch(FEW), AppendMode.REPLICA);
        double many = perAppend("many", batch(MANY), AppendMode.REPLICA);

        assertThat((many - few) / (MANY - FEW)).isLessThan(BYTES_PER_RECORD_MAX);
    }

    @Test
    void readDoesNotAllocatePerRecord() {
        double few = perRead("few", batch(FEW));
        double many = perRead("many", batch(MANY));

        assertThat((many - few) / (MANY - FEW)).isLessThan(BYTES_PER_RECORD_MAX);
    }

    /// An allocation per record occurs in both measurements, unlike one that the JVM makes once.
    private double perAppend(String name, ByteBuffer batch, AppendMode mode) {
        return Math.min(
                measureAppend(name + "-1", batch, mode), measureAppend(name + "-2", batch, mode));
    }

    private double measureAppend(String name, ByteBuffer batch, AppendMode mode) {
        try (var fixture = LogFixture.on(root.resolve(name))) {
            appendAll(fixture, batch, mode);
            long before = Allocations.ofThisThread();
            appendAll(fixture, batch, mode);
            return (Allocations.ofThisThread() - before) / (double) ROUNDS;
        }
    }

    private static void appendAll(LogFixture fixture, ByteBuffer batch, AppendMode mode) {
        for (int i = 0; i < ROUNDS; i++) {
            batch.putLong(0, fixture.log.logEndOffset());
            var result = fixture.log.append(batch, mode, 0, fixture.clock.wallMs());
            assertThat(result instanceof AppendResult.Appended).isTrue();
        }
    }

    private double perRead(String name, ByteBuffer batch) {
        try (var fixture = LogFixture.on(root.resolve(name))) {
            appendAll(fixture, batch, AppendMode.CLIENT);
            readAll(fixture);
            long before = Allocations.ofThisThread();
            readAll(fixture);
            return (Allocations.ofThisThread() - before) / (double) ROUNDS;
        }
    }

    private static void readAll(LogFixture fixture) {
        long end = fixture.log.logEndOffset();
        for (int i = 0; i < ROUNDS; i++) {
            var read = fixture.log.read(end * i / ROUNDS, end, 1 << 16, true);
            read.slice().release();
        }
    }

    private static ByteBuffer batch(int count) {
        var records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            records[i] = new SimpleRecord(1_700_000_000_000L, new byte[8]);
        }
        var heapBatch = MemoryRecords.withRecords(Compression.NONE, records).buffer();
        return ByteBuffer.allocateDirect(heapBatch.remaining()).put(heapBatch).flip();
    }
}
