package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.segment.DamagedLogException;
import io.moldau.log.segment.LogDamage;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a log in which a batch has a corrupt base offset. The CRC does not cover that field, and a
/// consumer would adopt it as its position.
class RottenOffsetTest {
    private static final int BATCH_BYTES = TestBatches.batchOf(3).remaining();
    private static final int BATCHES = 200;
    private static final int ROTTEN = 90;

    private final SimDisk disk = new SimDisk(1);
    private LogFixture fixture;

    @BeforeEach
    void open() {
        fixture = new LogFixture(Path.of("/sim"), disk, LogConfig.defaults());
        fixture.append(1, 3);
        fixture.clock.advance(-3_600_000); // The first producer's clock was wrong.
        fixture.append(BATCHES - 1, 3);
        fixture.log.flush();
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void rot(int bit) {
        rot(ROTTEN, bit);
    }

    private Path segment() {
        return fixture.folder().resolve(String.format(Locale.ROOT, "%020d.log", 0));
    }

    private void rot(int batch, int bit) {
        disk.flip(segment(), batch * BATCH_BYTES + 7 - bit / 8, 1 << bit % 8);
    }

    private void rotWhileAway(int bit) {
        fixture.directory().close();
        rot(bit);
        fixture.open();
    }

    private ByteBuffer read(long offset, int maxBytes) {
        return LogFixture.bytes(fixture.log.read(offset, Long.MAX_VALUE, maxBytes, true));
    }

    private static void assertGoesOnFrom(long offset, ByteBuffer read) {
        long next = offset - offset % 3;
        for (int at = 0; at + BATCH_BYTES <= read.limit(); at += BATCH_BYTES) {
            assertThat(BatchLayout.baseOffset(read, at)).isEqualTo(next);
            next += 3;
        }
    }

    @Test
    void aConsumerIsGivenWhatItAskedForOrNothing() {
        for (int bit = 0; bit < Long.SIZE; bit++) {
            rotWhileAway(bit);
            int refused = 0;
            for (long offset = 0; offset < 3 * BATCHES; offset++) {
                try {
                    assertGoesOnFrom(offset, read(offset, 3 * BATCH_BYTES));
                } catch (DamagedLogException e) {
                    refused++;
                    assertThat(e.damage().fromOffset())
                            .as("bit %s, offset %s: %s", bit, offset, e.damage())
                            .isLessThanOrEqualTo(3 * ROTTEN);
                }
            }
            assertThat(refused).as("bit %s", bit).isPositive();
            rotWhileAway(bit);
        }
    }

    @Test
    void whatLiesBeforeTheRottenBatchIsStillGiven() {
        // given
        rotWhileAway(52);

        // when
        var first = read(0, 1 << 20);

        // then
        assertThat(first.limit()).isEqualTo(ROTTEN * BATCH_BYTES);
        assertThatThrownBy(() -> read(3 * ROTTEN, 1 << 20)).isInstanceOf(DamagedLogException.class);
    }

    /// Simulation seed 84043892: a node never validated batches that it had written itself.
    @Test
    void whatRotsWhileItsNodeRunsIsNotGivenEither() {
        // given
        rot(52);

        // when
        var read = read(3 * ROTTEN - 6, 3 * BATCH_BYTES);

        // then
        assertThat(read.limit()).isEqualTo(2 * BATCH_BYTES);
    }

    /// Simulation seed 95022500.
    @Test
    void aSearchForWhatIsNotFlushedDoesNotEndAtARottenBatchBeforeIt() {
        // given
        fixture.append(2, 3);
        rot(BATCHES - 1, 52);

        // when, then
        assertThatThrownBy(() -> read(3 * BATCHES + 1, BATCH_BYTES))
                .isInstanceOf(DamagedLogException.class);
    }

    /// The corrupt batch still contains the fetch offset, but at a different record.
    @Test
    void aBatchThatIsReadAloneIsHeldAgainstTheNextOne() {
        // given
        rotWhileAway(1); // From 270 to 268.

        // when, then
        assertThatThrownBy(() -> read(3 * ROTTEN, BATCH_BYTES))
                .isInstanceOf(DamagedLogException.class);
    }

    @Test
    void theLastBatchIsHeldAgainstTheEndOfTheLog() {
        // given
        rot(BATCHES - 1, 0); // From 597 to 596.

        // when, then
        assertThatThrownBy(() -> read(3 * BATCHES - 3, BATCH_BYTES))
                .isInstanceOf(DamagedLogException.class);
    }

    /// A corrupt offset misled the truncation, which then removed committed records.
    @Test
    void aCutTakesAwayWhatIsBehindItAndNothingElse() {
        for (int bit = 0; bit < Long.SIZE; bit++) {
            for (int cut : List.of(ROTTEN, ROTTEN + 1, ROTTEN + 40)) {
                // given
                fixture.close();
                fixture =
                        new LogFixture(
                                Path.of("/sim-%s-%s".formatted(bit, cut)),
                                disk,
                                LogConfig.defaults());
                fixture.append(BATCHES, 3);
                fixture.log.flush();
                rotWhileAway(bit);

                // when
                long left = cut;
                try {
                    fixture.log.truncateTo(3L * cut);
                } catch (DamagedLogException found) {
                    assertThat(fixture.log.logEndOffset()).isEqualTo(3 * BATCHES);
                    assertThat(found.damage().fromOffset()).isLessThanOrEqualTo(3 * ROTTEN);
                    fixture.log.truncateTo(found.damage().fromOffset());
                    left = found.damage().fromOffset() / 3;
                }

                // then
                assertThat(fixture.log.sizeBytes())
                        .as("bit %s, truncated at batch %s", bit, cut)
                        .isEqualTo(left * BATCH_BYTES);
            }
        }
    }

    /// The producer state was complete up to the log end offset, so a repair had nothing to
    /// truncate and the corruption was reported repeatedly.
    @Test
    void aLogWhoseLastBatchHasRottenTakesMore() {
        // given
        fixture.reopenCleanly();
        var segment = fixture.folder().resolve(String.format(Locale.ROOT, "%020d.log", 0));
        disk.flip(segment, (BATCHES - 1) * BATCH_BYTES + 5, 1);

        // when
        fixture.append(1, 3);

        // then
        assertThat(fixture.log.logEndOffset()).isEqualTo(3 * BATCHES + 3);
    }

    /// The record with the largest timestamp was an early one, so the truncation rebuilt the index,
    /// but only up to the corrupt batch. Lookups of later offsets then returned its last entry.
    @Test
    void aTruncationLeavesNoIndexThatEndsAtTheRottenBatch() {
        // given
        rotWhileAway(52);

        // when
        fixture.log.truncateTo(3 * BATCHES - 3);

        // then
        for (long offset = 3 * ROTTEN + 3; offset < fixture.log.logEndOffset(); offset++) {
            long asked = offset;
            assertThatThrownBy(() -> read(asked, 1))
                    .isInstanceOfSatisfying(
                            DamagedLogException.class,
                            e -> assertThat(e.damage().fromOffset()).isEqualTo(3 * ROTTEN));
        }
    }

    /// In a compacted log, an offset that is too high looks like a gap, unless it is too high for
    /// any segment.
    @Test
    void aCompactedLogIsOpenedAndReadWhicheverBitHasRotten() {
        var config =
                LogConfig.defaults()
                        .with("cleanup.policy", "compact")
                        .with("index.interval.bytes", "0");
        for (int bit = 0; bit < Long.SIZE; bit++) {
            var rotten = new LogFixture(Path.of("/sim/compacted-" + bit), disk, config);
            rotten.append(6, 3);
            rotten.log.flush();
            rotten.directory().abandon();
            var segment = rotten.folder().resolve(String.format(Locale.ROOT, "%020d.log", 0));
            disk.flip(segment, 3 * BATCH_BYTES + 7 - bit / 8, 1 << bit % 8);
            disk.delete(rotten.folder().resolve(String.format(Locale.ROOT, "%020d.index", 0)));

            rotten.open();

            assertThat(LogFixture.bytes(rotten.log.read(0, 9, 1 << 20, true)).limit())
                    .as("bit %s", bit)
                    .isGreaterThanOrEqualTo(3 * BATCH_BYTES);
            rotten.close();
        }
    }

    @Test
    void damageThatShowsOneBatchLateIsCutWhereItLies() {
        // given
        rot(6);

        // when
        long end = fixture.log.soundEndBefore(damageAt(ROTTEN + 1, 3 * (ROTTEN + 1) + 64));

        // then
        assertThat(end).isEqualTo(3 * ROTTEN);
    }

    @Test
    void aSoundBatchBeforeDamageIsKept() {
        // given
        rot(6);

        // when
        long end = fixture.log.soundEndBefore(damageAt(ROTTEN, 3 * ROTTEN));

        // then
        assertThat(end).isEqualTo(3 * ROTTEN);
    }

    private LogDamage damageAt(int batch, long offset) {
        return new LogDamage(
                segment(), (long) batch * BATCH_BYTES, offset, -1, "offsets out of order");
    }
}
