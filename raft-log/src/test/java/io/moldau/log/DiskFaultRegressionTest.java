package io.moldau.log;

import static io.moldau.log.batch.TestBatches.batchOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.SystemError;
import io.moldau.env.sim.DiskFault;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.AppendResult.Appended;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.layout.OffsetCheckpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Regression tests for bugs that [DiskHistoriesTest], or code review for it, found.
class DiskFaultRegressionTest {
    private static final Path ROOT = Path.of("/sim/log");
    private static final int BATCH_BYTES = batchOf(3).remaining();
    private static final int SEEDS = 30;

    private static SimDisk disk(long seed) {
        long spread = seed * 0x9E3779B97F4A7C15L; // Small seeds share their first random values.
        return new SimDisk(spread).with(DiskFault.SEPARATE_DIRECTORIES).mount(ROOT);
    }

    private static LogFixture fixture(SimDisk disk) {
        var config = LogConfig.defaults().with("segment.bytes", Integer.toString(2 * BATCH_BYTES));
        return new LogFixture(ROOT, disk, config);
    }

    private static void write(SimDisk disk, Path file, String text) throws IOException {
        try (var channel = disk.create(file)) {
            channel.truncate(0);
            channel.write(StandardCharsets.UTF_8.encode(text), 0);
        }
    }

    /// A crash restored the names of deleted segments without their records, and recovery ended the
    /// log there.
    @Test
    void deletedUnflushedSegmentsLeaveNoGapAfterCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            // Tasks never run.
            fixture.directory().setBackgroundExecutor(new ArrayDeque<Runnable>()::add);
            fixture.append(2, 3);
            TestLogs.flush(fixture.log);
            fixture.append(6, 3);
            fixture.log.advanceLogStart(18);
            TestLogs.flush(fixture.log);

            // when
            disk.crash();
            fixture.open();

            // then
            assertThat(fixture.log.logEndOffset()).as("seed %d", seed).isEqualTo(24);
        }
    }

    /// The last number of "orders 0 15" was read as 1, and all later records were ignored.
    @Test
    void ignoresCheckpointTornInsideLastNumber() throws Exception {
        // given
        var disk = disk(1);
        var fixture = fixture(disk);
        fixture.append(5, 3);
        fixture.directory().close();

        // when
        write(disk, ROOT.resolve(OffsetCheckpoint.RECOVERY_POINTS), "0\n1\norders 0 1");
        fixture.open();

        // then
        assertThat(fixture.log.logEndOffset()).isEqualTo(15);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 13, 14, 16, 1000})
    void ignoresCheckpointThatDoesNotMatchRecords(int checkpointedOffset) throws Exception {
        // given
        var disk = disk(1);
        var fixture = fixture(disk);
        fixture.append(5, 3);
        fixture.directory().close();

        // when
        write(
                disk,
                ROOT.resolve(OffsetCheckpoint.RECOVERY_POINTS),
                "0\n1\norders 0 " + checkpointedOffset + "\n");
        fixture.open();

        // then
        assertThat(fixture.log.logEndOffset()).isEqualTo(15);
        assertThat(fixture.values(0)).hasSize(15);
    }

    /// The page cache still serves data that a failed fsync may have dropped, even to the next
    /// process.
    @Test
    void rewritesDataAfterFailedSync() {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            fixture.append(1, 3);
            disk.failSyncs(1);
            assertThatThrownBy(() -> TestLogs.flush(fixture.log))
                    .isInstanceOf(UncheckedIOException.class);
            disk.kill();
            fixture.open();

            // when
            TestLogs.flush(fixture.log);
            disk.crash();
            fixture.open();

            // then
            assertThat(fixture.log.logEndOffset()).as("seed %s", seed).isEqualTo(3);
        }
    }

    /// Simulation seed 3000617: the disk went offline during the flush.
    @Test
    void rewritesDataAfterFailedSyncOfAbandonedLog() {
        assertRecordsSurviveFailedSync((fixture, disk) -> {
            var flush = fixture.log.beginFlush();
            disk.failSyncs(1, ".log");
            disk.ignoring((_, _) -> { // Runs when the fsync begins.
                disk.ignoring((_, _) -> false);
                fixture.directory().abandonLog(fixture.log);
                return false;
            });
            flush.sync();
            assertThat(disk.exists(fixture.partitionDirectory().resolve(SyncFailure.FILE)))
                    .isTrue();
        });
    }

    @Test
    void rewritesDataAfterFailedSyncOfTruncation() {
        assertRecordsSurviveFailedSync((fixture, disk) -> {
            fixture.append(1, 3);
            disk.failSyncs(1, ".log");
            assertThatThrownBy(() -> fixture.log.truncateTo(3))
                    .isInstanceOf(UncheckedIOException.class);
        });
    }

    /// Appends three records, lets `failSync` fail their first sync, and checks that the next
    /// process makes them durable.
    private static void assertRecordsSurviveFailedSync(BiConsumer<LogFixture, SimDisk> failSync) {
        for (int seed = 0; seed < SEEDS; seed++) {
            var disk = disk(seed);
            var fixture = fixture(disk);
            fixture.append(1, 3);
            failSync.accept(fixture, disk);
            disk.kill();
            fixture.open();

            TestLogs.flush(fixture.log);
            disk.crash();
            fixture.open();

            assertThat(fixture.values(0)).as("seed %s", seed).startsWith("0=v0", "1=v1", "2=v2");
        }
    }

    /// Simulation seeds 50103872 and 900059105: the marker could not be written to a full disk, so
    /// the next process trusted the page cache.
    @Test
    void marksFailedSyncOnFullDisk() {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            fixture.append(1, 3);
            var flush = fixture.log.beginFlush();
            disk.setFreeBytes(Integer.MIN_VALUE); // Still full after the flush frees space.
            disk.failSyncs(1);
            assertThatThrownBy(flush::sync).isInstanceOf(UncheckedIOException.class);
            disk.kill();
            disk.resetFreeBytes();
            fixture.open();

            // when
            TestLogs.flush(fixture.log);
            disk.crash();
            fixture.open();

            // then
            assertThat(fixture.values(0)).as("seed %s", seed).hasSize(3);
        }
    }

    /// Covers the directory entries of the partition and its segment, and the leader epoch
    /// checkpoint.
    @Test
    void flushSyncsFilesOfKilledProcess() {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            fixture.append(3, 3);
            disk.kill();
            fixture.open();

            // when
            TestLogs.flush(fixture.log);
            disk.crash();
            fixture.open();

            // then
            assertThat(fixture.log.logEndOffset()).as("seed %s", seed).isEqualTo(9);
            assertThat(fixture.log.epochOf(0)).hasValue(LogFixture.EPOCH);
        }
    }

    /// After a process kill, the time index of a rolled segment lacked its last entry and was never
    /// rebuilt.
    @Test
    void findsMaxTimestampOfRecoveredSegment() {
        // given
        var disk = disk(1);
        var fixture = fixture(disk);
        fixture.append(TestBatches.batch().timestamps(9_000).records(3).build());
        fixture.append(TestBatches.batch().timestamps(1_000).records(3).build());
        fixture.append(TestBatches.batch().timestamps(2_000).records(3).build());

        // when
        disk.kill();
        fixture.open();
        fixture.reopenCleanly();

        // then
        assertThat(TestLogs.maxTimestamp(fixture.log))
                .hasValueSatisfying(found -> assertThat(found.offset()).isEqualTo(2));
        assertThat(fixture.log.offsetForTimestamp(8_000))
                .hasValueSatisfying(found -> assertThat(found.offset()).isZero());
    }

    /// A record below the log start offset may have a larger timestamp, and must be ignored.
    @Test
    void maxTimestampIgnoresRecordsBelowLogStart() {
        // given
        var fixture = fixture(disk(1));
        fixture.append(TestBatches.batch().timestamps(9_000).records(3).build());
        fixture.append(TestBatches.batch().timestamps(1_000).records(3).build());

        // when
        fixture.log.advanceLogStart(3);

        // then
        assertThat(TestLogs.maxTimestamp(fixture.log))
                .hasValueSatisfying(found -> assertThat(found.offset()).isEqualTo(5));
    }

    /// A crash restored the snapshot of truncated records after the log had grown past that offset
    /// with other records.
    @Test
    void producerStateIgnoresTruncatedRecordsAfterCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            IntStream.range(0, 5).forEach(i -> fixture.append(producerBatch(i)));
            TestLogs.flush(fixture.log);
            fixture.directory().checkpoint();

            // when
            fixture.log.truncateTo(1);
            IntStream.range(0, 5).forEach(_ -> fixture.append(batchOf(1)));
            TestLogs.flush(fixture.log);
            disk.crash();
            fixture.open();

            // then
            assertThat(fixture.append(producerBatch(1)))
                    .as("seed %s", seed)
                    .isInstanceOf(Appended.class);
        }
    }

    private static ByteBuffer producerBatch(int sequence) {
        return TestBatches.batch().producer(5, 0, sequence).records(1).build();
    }

    /// The batch was already in the segment when the index write failed, so the next batch got the
    /// same offsets.
    @Test
    void failedIndexWriteLeavesLogUnchanged() {
        for (int freeBytes = 0; freeBytes < 4_000; freeBytes += 50) {
            // given
            var disk = disk(1);
            var config = LogConfig.defaults().with("index.interval.bytes", "1");
            var fixture = new LogFixture(ROOT, disk, config);
            disk.setFreeBytes(freeBytes + 128L * BATCH_BYTES);
            long end = appendUntilDiskFull(fixture);

            // when
            disk.resetFreeBytes();
            fixture.append(1, 3);

            // then
            assertThat(fixture.log.logEndOffset()).isEqualTo(end + 3);
            assertThat(fixture.values(0)).hasSize((int) end + 3);
            fixture.reopenAfterKill();
            assertThat(fixture.values(0)).as("%s free bytes", freeBytes).hasSize((int) end + 3);
        }
    }

    private static long appendUntilDiskFull(LogFixture fixture) {
        while (true) {
            try {
                fixture.append(1, 3);
            } catch (UncheckedIOException full) {
                assertThat(full).rootCause().hasMessage(SystemError.NO_SPACE.message());
                return fixture.log.logEndOffset();
            }
        }
    }

    /// The partial batch of a failed append was truncated only when the segment was rolled, after
    /// its flush.
    @Test
    void neverServesPartialBatchOfFailedAppend() {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            fixture.append(1, 3);
            disk.setFreeBytes(12);
            assertThatThrownBy(() -> fixture.append(1, 3)).isInstanceOf(UncheckedIOException.class);
            disk.resetFreeBytes();
            TestLogs.flush(fixture.log);
            fixture.log.reconfigure(LogConfig.defaults().with("segment.bytes", "100"));
            fixture.append(1, 3);
            fixture.directory().close();

            // when
            disk.crash();
            fixture.open();

            // then
            assertThat(fixture.log.read(0, Long.MAX_VALUE, 1 << 20, true).sizeBytes())
                    .as("seed %s", seed)
                    .isEqualTo(BATCH_BYTES);
        }
    }

    /// A killed process had truncated the partial batch without a sync. Recovery found nothing to
    /// truncate, so no flush synced the file, and a crash restored the partial batch.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void truncationOfKilledProcessSurvivesCrash(boolean rollsBeforeKill) {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = withDurablePartialBatch(disk);
            if (rollsBeforeKill) {
                fixture.log.roll();
            } else {
                disk.setFreeBytes(Integer.MIN_VALUE); // The next append only truncates.
                assertThatThrownBy(() -> fixture.append(1, 3))
                        .isInstanceOf(UncheckedIOException.class);
                disk.resetFreeBytes();
            }
            disk.kill();
            fixture.open();
            fixture.log.roll();
            fixture.append(1, 3);
            TestLogs.flush(fixture.log);
            fixture.directory().checkpoint();

            // when
            disk.crash();
            fixture.open();

            // then
            assertThat(fixture.log.sizeBytes()).as("seed %s", seed).isEqualTo(2L * BATCH_BYTES);
            assertThat(fixture.values(0)).hasSize(6);
        }
    }

    private static LogFixture withDurablePartialBatch(SimDisk disk) {
        var fixture = fixture(disk);
        fixture.append(1, 3);
        disk.setFreeBytes(12);
        assertThatThrownBy(() -> fixture.append(1, 3)).isInstanceOf(UncheckedIOException.class);
        disk.resetFreeBytes();
        TestLogs.flush(fixture.log);
        fixture.directory().checkpoint();
        return fixture;
    }

    @Test
    void fullTruncationSurvivesCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            fixture.append(5, 3);
            TestLogs.flush(fixture.log);
            fixture.directory().checkpoint();

            // when
            fixture.log.truncateFullyAndStartAt(4);
            disk.crash();
            fixture.open();

            // then
            assertThat(fixture.log.logStartOffset()).as("seed %s", seed).isEqualTo(4);
            assertThat(fixture.log.logEndOffset()).isEqualTo(4);
        }
    }

    /// A process may be killed between two steps of a truncation (disk history 10111004).
    @Test
    void crashDoesNotRestorePartlyDeletedSegment() {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            fixture.append(2, 3);
            TestLogs.flush(fixture.log);
            fixture.directory().checkpoint();
            fixture.directory().abandon();
            var records = fixture.partitionDirectory().resolve("00000000000000000000.log");
            disk.rename(records, Path.of(records + ".deleted"));
            fixture.open();
            fixture.append(1, 1);

            // when
            disk.crash();
            fixture.open();

            // then
            assertThat(fixture.log.logEndOffset()).as("seed %s", seed).isLessThanOrEqualTo(1);
        }
    }

    /// When the log ended before its start offset, a crash restored the old producer state,
    /// including the expected sequence numbers (disk history 30023585).
    @Test
    void discardsProducerStateIfLogEndsBeforeLogStart() {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            fixture.append(producerBatch(0));
            fixture.directory().close();
            fixture.open();
            IntStream.rangeClosed(1, 3).forEach(i -> fixture.append(producerBatch(i)));
            fixture.log.advanceLogStart(3);
            fixture.directory().checkpoint();
            disk.crash();
            fixture.open();

            // when
            disk.crash();
            fixture.open();

            // then
            assertThat(fixture.log.activeProducers())
                    .as("seed %s", seed)
                    .allMatch(producer -> producer.lastSequence() >= 2);
        }
    }
}
