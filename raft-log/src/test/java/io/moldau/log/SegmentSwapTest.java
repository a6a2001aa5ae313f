package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.env.sim.DiskOperation;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.SegmentChecksums;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentSwapTest {
    private static final LogConfig CONFIG =
            LogConfig.defaults()
                    .with("cleanup.policy", "compact")
                    .with("segment.bytes", "400")
                    .with("index.interval.bytes", "100");

    private static final int STEPS_MAX = 60;

    private List<String> cleaned;

    /// Appends ten batches of the same five keys, so that compaction keeps only the last values in
    /// the closed segments.
    private static void fill(LogFixture fixture) {
        for (int i = 0; i < 10; i++) {
            fixture.append(1, 5);
        }
        TestLogs.flush(fixture.log);
        fixture.directory().checkpoint();
    }

    @BeforeEach
    void computeExpectedRecords() {
        var fixture = new LogFixture(Path.of("/sim/log"), new SimDisk(1), CONFIG);
        fill(fixture);
        CompactionTestUtils.clean(fixture);
        cleaned = CompactionTestUtils.texts(fixture.log);
        assertThat(cleaned.size()).isLessThan(40);
        fixture.close();
    }

    /// After a crash at any step, with any renames lost, the log is unchanged or partly compacted.
    /// All records that compaction keeps are present at their offsets, and the next compaction
    /// leaves exactly those.
    @Test
    void keepsLastValuesAfterCrashAtAnyStep() {
        int crashes = 0;
        for (int step = 0; step < STEPS_MAX; step++) {
            for (long seed = 0; seed < 8; seed++) {
                crashes += crashesAt(step, seed) ? 1 : 0;
            }
        }
        assertThat(crashes).isGreaterThan(80);
    }

    private boolean crashesAt(int step, long seed) {
        var sim = new SimDisk(seed);
        var disk = new FailingDisk(sim);
        var fixture = new LogFixture(Path.of("/sim/log"), disk, CONFIG);
        fill(fixture);
        var before = CompactionTestUtils.texts(fixture.log);

        disk.failAfter(step);
        var failure = catchThrowable(() -> CompactionTestUtils.clean(fixture));
        disk.stopFailing();
        sim.crash();
        fixture.open();

        var found = CompactionTestUtils.texts(fixture.log);
        assertThat(found).as("step %s, seed %s", step, seed).containsAll(cleaned);
        assertThat(before).containsSubsequence(found);
        assertThat(fixture.log.logEndOffset()).isEqualTo(50);
        CompactionTestUtils.clean(fixture);
        assertThat(CompactionTestUtils.texts(fixture.log)).isEqualTo(cleaned);
        assertThat(sim.list(fixture.partitionDirectory()))
                .filteredOn(name -> !name.equals(SegmentChecksums.MARKER))
                .noneMatch(name -> name.endsWith(".swap") || name.endsWith(".cleaned"));
        return failure != null;
    }

    /// Otherwise a crash could leave an original beside the segment that contains its records.
    @Test
    void originalsAreDurablyRenamedBeforeTheCleanedSegmentGetsItsName() {
        // given
        var disk = new SimDisk(1);
        var fixture = new LogFixture(Path.of("/sim/log"), disk, CONFIG);
        fill(fixture);
        var steps = new StringBuilder();
        disk.ignoring((operation, path) -> {
            if (operation == DiskOperation.SYNC_DIRECTORY) {
                steps.append("sync ");
            } else if (operation == DiskOperation.RENAME && path.toString().endsWith(".log")) {
                steps.append("final ");
            } else if (operation == DiskOperation.RENAME && path.toString().endsWith(".deleted")) {
                steps.append("deleted ");
            }
            return false;
        });

        // when
        CompactionTestUtils.clean(fixture);

        // then
        assertThat(steps).contains("deleted sync final").doesNotContain("deleted final");
        fixture.close();
    }

    @Test
    void skipsSwapIfLogWasTruncated() {
        // given
        var fixture = new LogFixture(Path.of("/sim/log"), new SimDisk(1), CONFIG);
        fill(fixture);
        var job = fixture.log.cleaning().begin(fixture.clock.wallMs(), 50, Long.MAX_VALUE);
        fixture.log.truncateTo(20);
        var before = CompactionTestUtils.texts(fixture.log);

        // when
        var thrown =
                catchThrowable(() ->
                        CompactionTestUtils.cleaner(
                                        fixture.log, job, CompactionTestUtils.AMPLE_MEMORY)
                                .clean());

        // then
        assertThat(thrown).hasMessage("the log changed during compaction");
        assertThat(CompactionTestUtils.texts(fixture.log)).isEqualTo(before);
        assertThat(fixture.log.cleaning().cleanedUpTo()).isZero();
        fixture.close();
    }

    @Test
    void readInProgressSurvivesSwap() {
        // given
        var fixture = new LogFixture(Path.of("/sim/log"), new SimDisk(1), CONFIG);
        fill(fixture);
        var read = fixture.log.read(0, Long.MAX_VALUE, 1 << 20, true);

        // when
        CompactionTestUtils.clean(fixture);
        fixture.clock.advance(120_000);
        fixture.directory().checkpoint();

        // then
        assertThat(TestBatches.values(LogFixture.bytes(read))).hasSizeGreaterThanOrEqualTo(5);
        fixture.close();
    }

    /// Leaves a copy of the first segment, with a corrupt second batch, as a swap file.
    private static LogFixture withCorruptSwap(Path root) throws IOException {
        var fixture = LogFixture.on(root, CONFIG);
        fill(fixture);
        fixture.close();
        byte[] bytes = Files.readAllBytes(firstSegment(fixture));
        bytes[(int) BatchLayout.sizeBytes(ByteBuffer.wrap(bytes), 0) + BatchLayout.HEADER_BYTES] ^=
                1;
        Files.write(Path.of(firstSegment(fixture) + ".swap"), bytes);
        return fixture;
    }

    private static Path firstSegment(LogFixture fixture) {
        return fixture.partitionDirectory().resolve("00000000000000000000.log");
    }

    @Test
    void keepsTheOriginalSegmentsIfTheSwapFileIsCorrupt(@TempDir Path root) throws IOException {
        try (var fixture = withCorruptSwap(root)) {
            fixture.open();

            assertThat(fixture.values(0)).hasSize(50);
            assertThat(fixture.files(".swap")).isEmpty();
        }
    }

    /// Without its corrupt batch, the log would look as if compaction had removed those records.
    @Test
    void aCorruptSwapFileThatIsTheOnlyCopyIsReportedAsCorruption(@TempDir Path root)
            throws IOException {
        try (var fixture = withCorruptSwap(root)) {
            Files.delete(firstSegment(fixture));

            fixture.open();

            assertThat(fixture.log.findCorruptionNear(0, 1 << 20))
                    .isNotNull()
                    .extracting(LogCorruption::fromOffset)
                    .isEqualTo(5L);
            assertThat(fixture.values(25)).hasSize(25);
            assertThat(fixture.files(".swap")).isEmpty();
        }
    }
}
