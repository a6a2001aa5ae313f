package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.env.sim.SimDisk;
import io.moldau.log.AppendResult.Appended;
import io.moldau.log.AppendResult.Duplicate;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.producer.ProducerView;
import io.moldau.log.segment.CorruptLogException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Flips bits in batch headers below the recovery point, which recovery does not read. Producer
/// state rebuilt from those headers must neither accept a retry as a new batch nor reject a new
/// batch as out of order.
///
/// Simulation seed 71062620 found the first failure, and 830062026 the second.
class CorruptProducerHeaderTest {
    private static final int HEADER_BITS = 8 * BatchLayout.HEADER_BYTES;

    /// Enough batches that the indexes are written and let recovery skip the producers' batches.
    private static final int FILLERS = 150;

    /// Batches of two interleaved producers, one of which bumps its epoch.
    private static final List<ByteBuffer> SENT =
            List.of(
                    batch(7, 0, 0, 1),
                    batch(8, 0, 0, 2),
                    batch(7, 0, 2, 3),
                    batch(7, 0, 4, 4),
                    batch(8, 1, 0, 5),
                    batch(8, 1, 2, 6));

    private SimDisk disk;
    private LogFixture fixture;

    private static ByteBuffer batch(long producer, int epoch, int sequence, int second) {
        return TestBatches.batch()
                .producer(producer, epoch, sequence)
                .timestamps(1_000L * second)
                .records(2)
                .build();
    }

    @BeforeEach
    void killAfterAFlush() {
        disk = new SimDisk(1);
        var config = LogConfig.defaults().with("index.interval.bytes", "1");
        fixture = new LogFixture(Path.of("/sim/log"), disk, config);
        SENT.forEach(batch -> fixture.append(batch.duplicate()));
        for (int i = 0; i < FILLERS; i++) {
            fixture.append(TestBatches.batch().timestamps(7_000L + i).records(1).build());
        }
        TestLogs.flush(fixture.log);
        fixture.directory().checkpoint();
        fixture.directory().abandon();
    }

    @AfterEach
    void end() {
        fixture.directory().abandon();
    }

    @Test
    void retryResultIsUnchangedForAnyFlippedBit() {
        for (int i = 0; i < SENT.size(); i++) {
            var sent = SENT.get(i);
            fixture.open();
            var expected = fixture.append(sent.duplicate());
            fixture.directory().abandon();
            assertThat(expected).isNotInstanceOf(Appended.class);
            afterEachFlip(
                    i, () -> assertThat(fixture.append(sent.duplicate())).isEqualTo(expected));
        }
    }

    @Test
    void lastSequencesAreCorrectForAnyFlippedBit() {
        for (int i = 0; i < SENT.size(); i++) {
            afterEachFlip(
                    i,
                    () ->
                            assertThat(fixture.log.activeProducers())
                                    .extracting(
                                            ProducerView::producerId,
                                            ProducerView::producerEpoch,
                                            ProducerView::lastSequence)
                                    .containsExactlyInAnyOrder(
                                            tuple(7L, (short) 0, 5), tuple(8L, (short) 1, 3)));
        }
    }

    /// For each bit in the header of batch `index`: flips it while the log is closed, opens the
    /// log, and expects that `step` succeeds or that corruption is reported at or before that
    /// batch.
    private void afterEachFlip(int index, Runnable step) {
        for (int bit = 0; bit < HEADER_BITS; bit++) {
            int at = index * SENT.get(index).remaining() + bit / 8;
            disk.flip(
                    fixture.partitionDirectory()
                            .resolve(String.format(Locale.ROOT, "%020d.log", 0)),
                    at,
                    1 << bit % 8);
            fixture.open();
            var corruption = fixture.log.recoveryLoss().truncated();
            boolean isTruncated = corruption != null;
            try {
                if (!isTruncated) {
                    step.run();
                }
            } catch (CorruptLogException found) {
                corruption = found.corruption();
            } catch (AssertionError | IllegalStateException e) {
                throw new AssertionError("bit %s of batch %s".formatted(bit, index), e);
            }
            if (corruption != null) {
                assertThat(corruption.fromOffset())
                        .as("bit %s of batch %s", bit, index)
                        .isLessThanOrEqualTo(2L * index);
            }
            fixture.directory().abandon();
            if (isTruncated) {
                killAfterAFlush();
            } else {
                disk.flip(
                        fixture.partitionDirectory()
                                .resolve(String.format(Locale.ROOT, "%020d.log", 0)),
                        at,
                        1 << bit % 8);
            }
        }
    }

    @Test
    void validLogRestoresProducerState() {
        // when
        fixture.open();
        var retries =
                SENT.stream().skip(2).map(batch -> fixture.append(batch.duplicate())).toList();
        var next = fixture.append(batch(8, 1, 4, 8));

        // then
        assertThat(retries).hasOnlyElementsOfType(Duplicate.class);
        assertThat(next).isInstanceOf(Appended.class);
    }
}
