package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Disk;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.clean.CleaningStoppedException;
import io.moldau.log.clean.IoThrottler;
import io.moldau.log.clean.LogCleaner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which segments the cleaner writes, and their syncs on another thread.
class CleanerWritesTest {
    private static final Path SIM_ROOT = Path.of("/sim/log");
    private static final LogConfig CONFIG =
            LogConfig.defaults().with("cleanup.policy", "compact").with("segment.bytes", "20000");
    private static final LogCleaner.Memory MEMORY = new LogCleaner.Memory(1 << 20, 4096, 0.9);
    private static final int BATCHES = 100;

    @TempDir Path root;

    /// Fills several segments. Every 30th batch is larger than the cleaner's buffers.
    private static LogFixture filled(Path root, Disk disk, int sharedKeysFrom) {
        var fixture = new LogFixture(root, disk, CONFIG);
        for (int i = 0; i < BATCHES; i++) {
            fixture.append(
                    TestBatches.batch()
                            .record(i, "own-" + i, "v".repeat(i % 30 == 0 ? 5000 : 500))
                            .record(i, i < sharedKeysFrom ? "other-" + i : "shared", "v" + i)
                            .build());
        }
        fixture.log.roll();
        TestLogs.flush(fixture.log);
        return fixture;
    }

    private static LogCleaner.Result clean(
            PartitionLog log, IoThrottler throttler, Executor executor) {
        var job = log.cleaning().begin(0, log.logEndOffset(), Long.MAX_VALUE);
        LogCleaner.Swap swap = (group, cleaned) -> log.cleaning().replace(job, group, cleaned);
        return new LogCleaner(job, MEMORY, 42, throttler, swap, executor).clean();
    }

    private static void cleanWithThreads(PartitionLog log, IoThrottler throttler) {
        try (var syncer = Executors.newSingleThreadExecutor()) {
            clean(log, throttler, syncer);
        }
    }

    private static List<Long> offsetsOf(PartitionLog log) {
        return CompactionTestUtils.records(log).stream()
                .map(CompactionTestUtils.ReadRecord::offset)
                .toList();
    }

    private static List<Long> latestOffsets(int sharedKeysFrom) {
        return IntStream.range(0, 2 * BATCHES)
                .filter(i -> i % 2 == 0 || i / 2 < sharedKeysFrom || i == 2 * BATCHES - 1)
                .mapToObj(i -> (long) i)
                .toList();
    }

    @Test
    void segmentsWithoutObsoleteRecordsAreOnlyRead() {
        try (var fixture = filled(SIM_ROOT, new SimDisk(1), BATCHES)) {
            var ioBytes = new AtomicLong();

            var result = clean(fixture.log, ioBytes::addAndGet, Runnable::run);

            assertThat(ioBytes).hasValue(2 * fixture.log.sizeBytes());
            assertThat(result.bytesAfter()).isEqualTo(result.bytesBefore());
        }
    }

    @Test
    void theBatchesBeforeTheFirstChangeOfASegmentAreRetained() {
        try (var fixture = filled(root, Disk.system(), 10)) {
            cleanWithThreads(fixture.log, IoThrottler.UNLIMITED);

            fixture.reopenAfterKill();
            assertThat(offsetsOf(fixture.log)).isEqualTo(latestOffsets(10));
        }
    }

    @Test
    void aStoppedCompactionLeavesNoFilesOfItsWrites() throws IOException {
        try (var fixture = filled(root, Disk.system(), 0)) {
            long stopAt = fixture.log.sizeBytes() * 7 / 4;
            var ioBytes = new AtomicLong();
            IoThrottler stopping =
                    bytes -> {
                        if (ioBytes.addAndGet(bytes) > stopAt) {
                            throw new CleaningStoppedException("stopped");
                        }
                    };

            assertThatThrownBy(() -> cleanWithThreads(fixture.log, stopping))
                    .isInstanceOf(CleaningStoppedException.class);

            assertThat(fixture.files(".cleaned")).allMatch(name -> name.contains("checksums"));
            assertThat(offsetsOf(fixture.log)).containsAll(latestOffsets(0));
        }
    }

    @Test
    void aSegmentWhoseSyncHasFailedReplacesNothing() {
        var disk = new SimDisk(1);
        try (var fixture = filled(SIM_ROOT, disk, 0)) {
            disk.failSyncs(1, ".log.cleaned");

            assertThatThrownBy(() -> clean(fixture.log, IoThrottler.UNLIMITED, Runnable::run))
                    .isInstanceOf(UncheckedIOException.class);

            assertThat(offsetsOf(fixture.log)).hasSize(2 * BATCHES);
        }
    }

    @Test
    void theObsoleteOffsetsFitIntoTheMemoryBudgetWithTheMap() {
        var memory = new LogCleaner.Memory(LogCleaner.Memory.mapBytesWithin(900_000), 4096, 0.9);

        assertThat(memory.reservedBytes()).isEqualTo(900_000);
    }

    /// Kafka accepts such a batch, so an imported log can have one.
    @Test
    void aRecordIsRetainedIfAnObsoleteOneHasTheSameOffsetDelta() {
        var batch =
                TestBatches.batch()
                        .at(0, LogFixture.EPOCH)
                        .record(0, "a", "1")
                        .record(0, "b", "2")
                        .build();
        int secondRecordAt = (BatchLayout.HEADER_BYTES + batch.limit()) / 2;
        batch.put(secondRecordAt + 3, (byte) 0); // After the length, attributes and timestamp.
        BatchLayout.updateCrc(batch, 0, batch.limit());
        try (var fixture = new LogFixture(SIM_ROOT, new SimDisk(1), CONFIG)) {
            fixture.log.append(batch, AppendMode.REPLICA, LogFixture.EPOCH, 0);
            fixture.append(TestBatches.batch().record(0, "a", "3").build());
            fixture.log.roll();

            CompactionTestUtils.clean(fixture);

            assertThat(CompactionTestUtils.texts(fixture.log)).containsExactly("0:b=2", "2:a=3");
        }
    }
}
