package io.moldau.log.directory;

import static io.moldau.log.batch.TestBatches.batchOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.AppendResult.Appended;
import io.moldau.log.DeferredFileOps;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.TestLogs;
import io.moldau.log.layout.OffsetCheckpoint;
import io.moldau.log.layout.PartitionMetadata;
import io.moldau.testing.LiveHeap;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongConsumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogDirectoryTest {
    private static final Uuid ID = new Uuid(1, 2);
    private static final LogConfig CONFIG = LogConfig.defaults();

    @TempDir Path root;

    private LogDirectory directory(int maxOpenFiles) {
        return LogDirectory.open(root, Clock.system(), maxOpenFiles);
    }

    private static TopicPartition partition(int number) {
        return new TopicPartition("many", number);
    }

    private static AppendResult append(PartitionLog log, int records) {
        return log.append(batchOf(records), AppendMode.CLIENT, 0, System.currentTimeMillis());
    }

    private List<String> names() throws Exception {
        try (var files = Files.list(root)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /// Checks nothing on a system that does not show the file of a descriptor.
    private void assertOpenDescriptors(LongConsumer assertion) throws Exception {
        if (OS.LINUX.isCurrentOs()) {
            assertion.accept(openDescriptors());
        }
    }

    private long openDescriptors() throws Exception {
        long count = 0;
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (var descriptor : descriptors) {
                if (Files.exists(descriptor)
                        && Files.readSymbolicLink(descriptor).startsWith(root)) {
                    count++;
                }
            }
        }
        return count;
    }

    @Test
    void aLogThatWasDeletedDuringAFileOperationIsNotKept() {
        try (var directory = directory(10)) {
            var operations = deleteDuringFileOperation(directory);

            directory.deleteLog(directory.openLog(partition(1), ID, CONFIG));

            assertThat(LiveHeap.contains(operations)).isFalse();
        }
    }

    private static WeakReference<DeferredFileOps> deleteDuringFileOperation(
            LogDirectory directory) {
        var log = directory.openLog(partition(0), ID, CONFIG);
        log.deferredOps().add(() -> directory.deleteLog(log));
        log.deferredOps().runPending();
        return new WeakReference<>(log.deferredOps());
    }

    @Test
    void aTruncationWritesTheCheckpointsOnlyIfItRemovesRecordsThatTheyCover() {
        try (var directory = directory(10)) {
            var log = directory.openLog(partition(0), ID, CONFIG);
            var other = directory.openLog(partition(1), ID, CONFIG);
            append(log, 2);
            append(log, 2);
            TestLogs.flush(log);
            directory.checkpoint();
            append(log, 2);
            append(other, 1);
            TestLogs.flush(other);
            var file = root.resolve(OffsetCheckpoint.RECOVERY_POINTS);

            log.truncateTo(4);
            var aboveCheckpoint = OffsetCheckpoint.read(Disk.system(), file);
            log.truncateTo(2);

            assertThat(aboveCheckpoint).isEqualTo(Map.of(partition(0), 4L, partition(1), 0L));
            assertThat(OffsetCheckpoint.read(Disk.system(), file))
                    .isEqualTo(Map.of(partition(0), 2L, partition(1), 1L));
        }
    }

    @Test
    void listsEachOfManyPartitionsWithItsTopicId() throws Exception {
        var expected = new ArrayList<LogName>();
        for (int i = 0; i < 1_100; i++) {
            expected.add(new LogName(partition(i), new Uuid(1, i)));
            PartitionMetadata.write(
                    Disk.system(),
                    Files.createDirectory(root.resolve("many-" + i)),
                    new Uuid(1, i));
        }
        Files.createFile(root.resolve("file-0"));

        try (var directory = directory(10)) {
            assertThat(directory.partitions()).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    @Test
    void rejectsDirectoryInUse() {
        try (var _ = directory(10)) {
            assertThatThrownBy(() -> directory(10))
                    .isInstanceOf(DirectoryInUseException.class)
                    .hasMessageContaining(root.toString());
        }
    }

    @Test
    void reportsWhyDirectoryIsUnusable() throws Exception {
        // given
        var file = Files.createFile(root.resolve("file"));

        // then
        assertThatThrownBy(() -> LogDirectory.open(file.resolve("x"), Clock.system(), 10))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("cannot be used");
    }

    @Test
    void writesManyPartitionsWithFewOpenFiles() throws Exception {
        // given
        int partitions = 500;
        try (var directory = directory(16)) {
            var logs = new ArrayList<PartitionLog>();
            for (int i = 0; i < partitions; i++) {
                logs.add(directory.openLog(partition(i), ID, CONFIG));
            }

            // when
            for (int round = 0; round < 3; round++) {
                for (var log : logs) {
                    assertThat(append(log, 2)).isInstanceOf(Appended.class);
                }
            }

            // then
            // Plus the lock file.
            assertOpenDescriptors(count -> assertThat(count).isLessThanOrEqualTo(16 + 2));
            for (var log : logs) {
                var read = log.read(0, Long.MAX_VALUE, 1 << 20, true);
                assertThat(LogFixture.bytes(read).remaining()).isEqualTo(3 * 83);
            }
        }
    }

    @Test
    void opensNothingForIdlePartitionsAtARestart() throws Exception {
        // given
        try (var directory = directory(16)) {
            for (int i = 0; i < 50; i++) {
                append(directory.openLog(partition(i), ID, CONFIG), 2);
            }
        }

        // when
        try (var directory = directory(16)) {
            for (int i = 0; i < 50; i++) {
                assertThat(directory.openLog(partition(i), ID, CONFIG).logEndOffset()).isEqualTo(2);
            }

            // then
            assertOpenDescriptors(count -> assertThat(count).isEqualTo(1)); // The lock file.
        }
    }

    @Test
    void keepsASliceReadableWhenItsFileIsEvicted() {
        // given
        try (var directory = directory(2)) {
            var first = directory.openLog(partition(0), ID, CONFIG);
            append(first, 5);
            var read = first.read(0, Long.MAX_VALUE, 1 << 20, true);

            // when
            for (int i = 1; i < 30; i++) {
                append(directory.openLog(partition(i), ID, CONFIG), 5);
            }

            // then
            assertThat(LogFixture.bytes(read).getLong(0)).isZero();
        }
    }

    /// Otherwise the reader that closes the deleted file would block on the disk.
    @Test
    void deletedLogStaysReadableUntilLastReaderFinishes() throws Exception {
        // given
        try (var directory = directory(10)) {
            var log = directory.openLog(partition(0), ID, CONFIG.with("file.delete.delay.ms", "0"));
            append(log, 5);
            var read = log.read(0, Long.MAX_VALUE, 1 << 20, true);

            // when
            directory.deleteLog(log);
            directory.sweep();

            // then
            assertThat(names()).anyMatch(name -> name.endsWith("-delete"));
            assertThat(LogFixture.bytes(read).getLong(0)).isZero();
            directory.sweep();
            assertThat(names()).noneMatch(name -> name.startsWith("many"));
            assertOpenDescriptors(count -> assertThat(count).isEqualTo(1));
        }
    }

    @Test
    void recreatedTopicStartsEmpty() {
        try (var directory = directory(10)) {
            // given
            var log = directory.openLog(partition(0), ID, CONFIG);
            append(log, 5);

            // when
            directory.deleteLog(log);
            var again = directory.openLog(partition(0), new Uuid(3, 4), CONFIG);

            // then
            assertThat(again.logEndOffset()).isZero();
        }
    }

    @Test
    void marksDirectoryOfAnotherTopicAsStray() throws Exception {
        // given
        try (var directory = directory(10)) {
            append(directory.openLog(partition(0), ID, CONFIG), 5);
        }

        // when
        try (var directory = directory(10)) {
            var log = directory.openLog(partition(0), new Uuid(3, 4), CONFIG);

            // then
            assertThat(log.logEndOffset()).isZero();
            assertThat(names()).anyMatch(name -> name.endsWith("-stray"));
        }
    }

    @Test
    void listsPartitionsOnDisk() {
        // given
        try (var directory = directory(10)) {
            directory.openLog(new TopicPartition("with-dash", 12), ID, CONFIG);
            directory.openLog(new TopicPartition("dotted.name_", 0), new Uuid(3, 4), CONFIG);
        }

        // when
        try (var directory = directory(10)) {
            // then
            assertThat(directory.partitions())
                    .containsExactlyInAnyOrder(
                            new LogName(new TopicPartition("with-dash", 12), ID),
                            new LogName(new TopicPartition("dotted.name_", 0), new Uuid(3, 4)));
        }
    }

    @Test
    void isNotCleanAfterAKill() {
        // given
        try (var directory = directory(10)) {
            append(directory.openLog(partition(0), ID, CONFIG), 5);
        }
        var killed = directory(10);
        assertThat(killed.cleanShutdown()).isTrue();

        // when
        killed.abandon();

        // then
        try (var directory = directory(10)) {
            assertThat(directory.cleanShutdown()).isFalse();
        }
    }

    @Test
    void staysUncleanUntilAllLogsAreRecovered() {
        // given
        try (var directory = directory(10)) {
            append(directory.openLog(partition(0), ID, CONFIG), 5);
        }
        directory(10).abandon();

        // when
        directory(10).close(); // The log was never opened.

        // then
        try (var directory = directory(10)) {
            assertThat(directory.cleanShutdown()).isFalse();
        }
    }

    @Test
    void recoversAbandonedLog() {
        try (var directory = directory(10)) {
            // given
            var log = directory.openLog(partition(0), ID, CONFIG);
            append(log, 5);

            // when
            directory.abandonLog(log);
            var again = directory.openLog(partition(0), ID, CONFIG);

            // then
            assertThat(again).isNotSameAs(log);
            assertThat(again.logEndOffset()).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aShutdownAfterAFailedLogIsCleanOnlyIfTheLogWasRecovered(boolean isRecovered) {
        // given
        try (var directory = directory(10)) {
            var log = directory.openLog(partition(0), ID, CONFIG);
            append(log, 5);
            directory.abandonLog(log);
            if (isRecovered) {
                directory.openLog(partition(0), ID, CONFIG);
            }
        }

        // then
        try (var directory = directory(10)) {
            assertThat(directory.cleanShutdown()).isEqualTo(isRecovered);
        }
    }

    @Test
    void writesCheckpointsInKafkaFormat() throws Exception {
        // given
        try (var directory = directory(10)) {
            var log = directory.openLog(partition(0), ID, CONFIG);
            append(log, 5);
            log.advanceLogStart(3);
        }

        // then
        assertThat(root.resolve("recovery-point-offset-checkpoint")).hasContent("0\n1\nmany 0 5");
        assertThat(root.resolve("log-start-offset-checkpoint")).hasContent("0\n1\nmany 0 3");
        assertThat(root.resolve("many-0/leader-epoch-checkpoint")).hasContent("0\n1\n0 0");
        assertThat(root.resolve("many-0/partition.metadata"))
                .hasContent("version: 0\ntopic_id: AAAAAAAAAAEAAAAAAAAAAg");
    }

    @Test
    void periodicCheckpointsStoreEveryChangeAndThenHaveNothingToDo() {
        var random = new Random(1);
        try (var directory = directory(10)) {
            var log = directory.openLog(partition(0), ID, CONFIG);
            for (int step = 0; step < 100; step++) {
                switch (random.nextInt(5)) {
                    case 0 -> append(log, 3);
                    case 1 -> log.updateHighWatermark(log.logEndOffset());
                    case 2 -> TestLogs.flush(log);
                    case 3 -> log.advanceLogStart(log.highWatermark());
                    default ->
                            log.truncateTo(Math.max(log.highWatermark(), log.logEndOffset() - 3));
                }

                directory.checkpointHighWatermarks();
                assertThat(stored(OffsetCheckpoint.HIGH_WATERMARKS)).isEqualTo(log.highWatermark());
                directory.checkpointIfChanged();
                assertThat(stored(OffsetCheckpoint.RECOVERY_POINTS)).isEqualTo(log.recoveryPoint());
                assertThat(stored(OffsetCheckpoint.LOG_STARTS)).isEqualTo(log.logStartOffset());
                assertThat(directory.context.offsetChanges().anySinceCheckpoint()).isFalse();
            }
        }
    }

    private long stored(String checkpoint) {
        return OffsetCheckpoint.read(Disk.system(), root.resolve(checkpoint))
                .getOrDefault(partition(0), 0L);
    }

    @Test
    void doesNotWriteToTheOpenFilesOfADirectoryThatHasDisappeared() throws Exception {
        try (var directory = directory(10)) {
            var log = directory.openLog(partition(0), ID, CONFIG);
            append(log, 1);
            Utils.delete(directory.pathOf(partition(0)).toFile());

            directory.closeIdleFiles();

            assertThatThrownBy(() -> append(log, 1)).isInstanceOf(UncheckedIOException.class);
            directory.abandonLog(log);
        }
    }

    @Test
    void ignoresNegativeCheckpointOffset() throws Exception {
        // given
        directory(10).close();
        Files.writeString(root.resolve("log-start-offset-checkpoint"), "0\n1\nmany 0 -3");

        // when
        try (var directory = directory(10)) {
            var log = directory.openLog(partition(0), ID, CONFIG);

            // then
            assertThat(log.logStartOffset()).isZero();
        }
    }

    @Test
    void durableLogStartSurvivesMachineCrash() {
        // given
        var disk = new SimDisk(1);
        var directory = LogDirectory.open(root, disk, Clock.system(), 10);
        var log = directory.openLog(partition(0), ID, CONFIG);
        append(log, 5);
        TestLogs.flush(log);
        log.advanceLogStart(4);
        long before = log.durableStartOffset();

        // when
        directory.checkpointLogStarts();
        long after = log.durableStartOffset();
        disk.crash();
        var again = LogDirectory.open(root, disk, Clock.system(), 10);

        // then
        assertThat(before).isZero();
        assertThat(after).isEqualTo(4);
        assertThat(again.openLog(partition(0), ID, CONFIG).logStartOffset()).isEqualTo(4);
    }

    @Test
    void durableLogStartOfALogThatWasNeverFlushedSurvivesMachineCrash() {
        for (long seed = 1; seed <= 20; seed++) {
            // given
            var disk = new SimDisk(seed);
            var directory = LogDirectory.open(root, disk, Clock.system(), 10);
            var log = directory.openLog(partition(0), ID, CONFIG);
            append(log, 5);
            log.advanceLogStart(4);

            // when
            directory.checkpointLogStarts();
            disk.crash();
            var again = LogDirectory.open(root, disk, Clock.system(), 10);

            // then
            assertThat(again.openLog(partition(0), ID, CONFIG).logStartOffset())
                    .as("seed %s", seed)
                    .isEqualTo(4);
        }
    }

    /// Covers a partition that was reassigned away and back, and a topic recreated with the same
    /// name.
    @ParameterizedTest
    @ValueSource(longs = {7, 8})
    void recreatedLogInheritsNoCheckpointsAfterCrash(long newTopic) {
        // given
        var disk = new SimDisk(1);
        var directory = LogDirectory.open(root, disk, Clock.system(), 10);
        var former = directory.openLog(partition(0), new Uuid(0, 7), CONFIG);
        append(former, 5);
        TestLogs.flush(former);
        former.updateHighWatermark(5);
        former.advanceLogStart(4);
        directory.checkpoint();
        directory.deleteLog(former);

        // when
        var recreated = directory.openLog(partition(0), new Uuid(0, newTopic), CONFIG);
        append(recreated, 3);
        TestLogs.flush(recreated);
        disk.crash();
        var reopened =
                LogDirectory.open(root, disk, Clock.system(), 10)
                        .openLog(partition(0), new Uuid(0, newTopic), CONFIG);

        // then
        assertThat(recreated.logStartOffset()).isZero();
        assertThat(reopened.logStartOffset()).isZero();
        assertThat(reopened.logEndOffset()).isEqualTo(3);
        assertThat(reopened.highWatermark()).isZero();
    }

    /// The log start offset was checkpointed, but the segment never reached the disk.
    @Test
    void logThatLostAllSegmentsNeedsNoFlush() {
        // given
        var disk = new SimDisk(1);
        var directory = LogDirectory.open(root, disk, Clock.system(), 10);
        var log = directory.openLog(partition(0), ID, CONFIG);
        append(log, 5);
        log.advanceLogStart(5);
        directory.checkpoint();
        disk.list(root.resolve("many-0")).stream()
                .filter(name -> name.endsWith(".log"))
                .forEach(name -> disk.delete(root.resolve("many-0").resolve(name)));
        disk.kill();

        // when
        var reopened =
                LogDirectory.open(root, disk, Clock.system(), 10).openLog(partition(0), ID, CONFIG);

        // then
        assertThat(reopened.logEndOffset()).isEqualTo(5);
        assertThat(reopened.flushDue()).isFalse();
    }

    /// The disk lost flushed records, and the records that replaced them were never flushed.
    @Test
    void lowersRecoveryPointAfterFlushedRecordsAreLost() throws Exception {
        // given
        var disk = new SimDisk(1);
        var directory = LogDirectory.open(root, disk, Clock.system(), 10);
        var log = directory.openLog(partition(0), ID, CONFIG);
        for (int i = 0; i < 50; i++) {
            append(log, 2);
        }
        TestLogs.flush(log);
        directory.checkpoint();
        disk.kill();
        var file = root.resolve("many-0").resolve("00000000000000000000.log");
        disk.open(file).truncate(0);
        var shortened =
                LogDirectory.open(root, disk, Clock.system(), 10).openLog(partition(0), ID, CONFIG);
        for (int i = 0; i < 50; i++) {
            append(shortened, 2);
        }

        // when
        disk.kill();

        // then
        var points = OffsetCheckpoint.read(disk, root.resolve(OffsetCheckpoint.RECOVERY_POINTS));
        assertThat(points.get(partition(0))).isZero();
    }

    /// A killed process created the files, and the next process flushed them.
    @Property(tries = 50)
    void flushMakesFilesOfKilledProcessDurable(@ForAll long diskSeed) {
        // given
        var disk = new SimDisk(diskSeed);
        var path = Path.of("/sim/log");
        append(
                LogDirectory.open(path, disk, Clock.system(), 10).openLog(partition(0), ID, CONFIG),
                5);
        disk.kill();
        TestLogs.flush(
                LogDirectory.open(path, disk, Clock.system(), 10)
                        .openLog(partition(0), ID, CONFIG));

        // when
        disk.crash();
        var found =
                LogDirectory.open(path, disk, Clock.system(), 10).openLog(partition(0), ID, CONFIG);

        // then
        assertThat(found.logEndOffset()).isEqualTo(5);
    }
}
