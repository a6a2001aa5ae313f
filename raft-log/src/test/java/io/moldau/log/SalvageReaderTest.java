package io.moldau.log;

import static io.moldau.log.batch.TestBatches.batchOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests replication from the only replica of a log, with five batches of three records, after a
/// bit has flipped.
class SalvageReaderTest {
    private static final int BATCH_BYTES = batchOf(3).remaining();
    private static final int RECORDS = 15;

    private final SimDisk disk = new SimDisk(1);
    private LogFixture source;
    private LogFixture copy;

    @BeforeEach
    void open() {
        source = new LogFixture(Path.of("/sim/last"), disk, LogConfig.defaults());
        source.append(5, 3);
        copy = new LogFixture(Path.of("/sim/copy"), disk, LogConfig.defaults());
    }

    @AfterEach
    void close() {
        source.close();
        copy.close();
    }

    private static ByteBuffer bytesOf(WholeBatches batches) {
        var bytes = ByteBuffer.allocate(batches.sizeBytes());
        batches.slice().readFully(bytes);
        batches.slice().release();
        return bytes.flip();
    }

    private void copyAll() {
        copy.log.truncateFullyAndStartAt(0);
        var reader = source.log.salvageReader();
        for (long next = 0; next < RECORDS; ) {
            var chunk = reader.read(next, 2 * BATCH_BYTES);
            var records = chunk.whole() == null ? chunk.substitute() : bytesOf(chunk.whole());
            assertThat(copy.log.append(records, AppendMode.REPLICA, LogFixture.EPOCH, 1))
                    .isInstanceOf(AppendResult.Appended.class);
            next = chunk.nextOffset();
            assertThat(copy.log.logEndOffset()).isEqualTo(next);
        }
    }

    /// Returns the number of empty batches in the copy, and asserts that all other batches are
    /// unchanged.
    private int countLostBatches(ByteBuffer written) {
        int lost = 0;
        var copied = bytesOf(copy.log.readWhole(0, 1 << 20));
        for (int at = 0; at < copied.limit(); at += (int) BatchLayout.sizeBytes(copied, at)) {
            if (BatchLayout.recordCount(copied, at) == 0) {
                lost++;
            } else {
                int position = (int) BatchLayout.baseOffset(copied, at) / 3 * BATCH_BYTES;
                assertThat(copied.slice(at, BATCH_BYTES))
                        .isEqualTo(written.slice(position, BATCH_BYTES));
            }
        }
        return lost;
    }

    @Test
    void copyLacksOnlyCorruptBatch() {
        var written = bytesOf(source.log.readWhole(0, 1 << 20));
        var segment =
                source.partitionDirectory().resolve(String.format(Locale.ROOT, "%020d.log", 0));
        for (int bit = 0; bit < 5 * BATCH_BYTES * 8; bit += 7) {
            disk.flip(segment, bit / 8, 1 << bit % 8);

            copyAll();

            assertThat(countLostBatches(written))
                    .as("bit %s of byte %s", bit % 8, bit / 8)
                    .isEqualTo(1);
            disk.flip(segment, bit / 8, 1 << bit % 8);
        }
    }
}
