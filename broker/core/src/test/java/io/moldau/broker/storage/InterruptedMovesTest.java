package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.env.Clock;
import io.moldau.env.sim.DiskFault;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.TestLogs;
import io.moldau.log.clean.IoThrottler;
import io.moldau.log.directory.FutureLog;
import io.moldau.log.directory.LogCopier;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.directory.LogName;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Stops a move before each of its disk operations, and checks what the next start finds.
class InterruptedMovesTest {
    private static final LogName ORDERS =
            new LogName(new TopicPartition("orders", 0), new Uuid(7, 11));
    private static final LogConfig CONFIG = LogConfig.defaults().with("segment.bytes", "300");
    private static final List<Path> ROOTS = List.of(Path.of("/source"), Path.of("/target"));
    private static final int SOURCE = 0;
    private static final int TARGET = 1;
    private static final int EPOCH = 3;
    private static final int START_OFFSET = 2;

    /// Two directories with one log, and the records that were appended to it. A crash loses the
    /// unsynced changes of each directory independently.
    private static final class Node {
        final SimDisk disk;
        final List<String> written = new ArrayList<>();
        List<DataDir> directories;
        PartitionLog log;
        int durableCount;
        int sequence;

        Node(long seed) {
            disk = new SimDisk(seed).with(DiskFault.SEPARATE_DIRECTORIES);
            ROOTS.forEach(disk::mount);
            open();
            log = logs(SOURCE).openLog(ORDERS.partition(), ORDERS.topicId(), CONFIG);
            append(10);
            log.advanceLogStart(START_OFFSET);
            TestLogs.flush(log);
            logs(SOURCE).checkpoint();
            durableCount = written.size();
        }

        void open() {
            directories =
                    ROOTS.stream()
                            .map(root ->
                                    DataDir.of(
                                            LogDirectory.open(root, disk, Clock.system(), 16),
                                            disk,
                                            DiskSpaceThresholds.NONE,
                                            0))
                            .toList();
        }

        LogDirectory logs(int index) {
            return directories.get(index).logs();
        }

        void append(int count) {
            for (int i = 0; i < count; i++) {
                var value = "value-" + sequence++;
                log.append(
                        LogsFixture.batch("key", value),
                        AppendMode.CLIENT,
                        EPOCH,
                        Clock.system().wallMs());
                written.add(value);
            }
        }

        /// Runs all steps up to the complete copy, with `change` between the rounds.
        FutureLog copy(Runnable change) {
            var future = FutureLog.create(logs(TARGET), ORDERS);
            var copier = new LogCopier(future, IoThrottler.UNLIMITED);
            copier.plan(log);
            copier.copy();
            change.run();
            copier.plan(log);
            copier.copy();
            append(2);
            copier.plan(log);
            assertThat(copier.isWithin(1_000)).isTrue();
            copier.complete();
            return future;
        }

        void move(Runnable change) {
            var future = copy(change);
            future.replace(logs(SOURCE), log);
            durableCount = written.size();
            log = future.open(log);
            append(1);
        }

        void restart(boolean powerFailure) {
            disk.failPowerAfter(Integer.MAX_VALUE);
            if (powerFailure) {
                disk.crash();
            } else {
                disk.kill();
            }
            open();
        }

        List<Integer> holders() {
            return IntStream.range(0, 2)
                    .filter(i -> !logs(i).partitions().isEmpty())
                    .boxed()
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exactlyOneReplicaRemainsAfterAStopAtAnyOperation(boolean powerFailure) {
        var outcomes = new HashSet<String>();
        boolean finished = false;
        for (int operations = 0; !finished; operations++) {
            var node = new Node(operations);
            node.disk.failPowerAfter(operations);
            try {
                node.move(() -> node.append(5));
                finished = true;
            } catch (UncheckedIOException e) {
                assertThat(node.disk.hasPowerFailed()).as("%s", e).isTrue();
            }
            node.restart(powerFailure);
            var holdersBefore = node.holders();

            var resumed = InterruptedMoves.resolve(node.directories);

            assertThat(node.holders()).as("after %s operations", operations).hasSize(1);
            var logs = node.logs(node.holders().getFirst());
            var log = logs.openLog(ORDERS.partition(), ORDERS.topicId(), CONFIG);
            int required = powerFailure ? node.durableCount : node.written.size();
            assertThat(log.logStartOffset()).isEqualTo(START_OFFSET);
            assertThat(log.logEndOffset()).isGreaterThanOrEqualTo(required);
            assertThat(valuesOf(log))
                    .isEqualTo(node.written.subList(START_OFFSET, (int) log.logEndOffset()));
            assertThat(log.recoveryLoss().truncated()).isNull();
            assertThat(node.logs(SOURCE).strayCount() + node.logs(TARGET).strayCount()).isZero();
            outcomes.add(
                    "%s -> %s, %s resumed"
                            .formatted(holdersBefore, node.holders(), resumed.size()));
        }
        assertThat(outcomes)
                .containsExactlyInAnyOrder(
                        "[0] -> [0], 0 resumed",
                        "[0] -> [0], 1 resumed",
                        "[] -> [1], 0 resumed",
                        "[1] -> [1], 0 resumed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLossThatIsNotReportedYetMovesWithTheLog(boolean isInterrupted) {
        // given
        var node = new Node(1);
        node.restart(false);
        var directory = ROOTS.get(SOURCE).resolve("orders-0");
        node.disk.list(directory).stream()
                .filter(file -> file.endsWith(".log"))
                .max(String::compareTo)
                .ifPresent(file -> node.disk.delete(directory.resolve(file)));
        node.log = node.logs(SOURCE).openLog(ORDERS.partition(), ORDERS.topicId(), CONFIG);
        assertThat(node.log.recoveryLoss().truncated()).isNotNull();

        // when
        var future = FutureLog.create(node.logs(TARGET), ORDERS);
        var copier = new LogCopier(future, IoThrottler.UNLIMITED);
        copier.plan(node.log);
        copier.copy();
        copier.complete();
        if (isInterrupted) {
            node.logs(SOURCE).deleteLog(node.log);
        } else {
            future.replace(node.logs(SOURCE), node.log);
            future.open(node.log);
            node.logs(TARGET).checkpoint();
        }
        node.restart(false);
        InterruptedMoves.resolve(node.directories);

        // then
        assertThat(node.holders()).containsExactly(TARGET);
        var moved = node.logs(TARGET).openLog(ORDERS.partition(), ORDERS.topicId(), CONFIG);
        assertThat(moved.recoveryLoss().truncated()).isNotNull();
    }

    @Test
    void segmentsThatChangeDuringTheCopyAreCopiedAgain() {
        var node = new Node(1);

        node.move(() -> {
            node.log.truncateTo(7);
            node.written.subList(7, node.written.size()).clear();
            node.append(6);
            node.log.advanceLogStart(5);
        });

        assertThat(valuesOf(node.log)).isEqualTo(node.written.subList(5, node.written.size()));
        assertThat(node.log.latestEpoch()).isEqualTo(EPOCH);
    }

    @Test
    void aCompleteCopyIsNotUsedWhileItsOriginalMayBeInAnOfflineDirectory() {
        var node = new Node(1);
        node.copy(() -> {});
        node.restart(false);

        InterruptedMoves.resolve(
                List.of(
                        DataDir.unusable(ROOTS.get(SOURCE), "not mounted"),
                        node.directories.get(TARGET)));

        assertThat(node.holders()).containsExactly(SOURCE);
        assertThat(FutureLog.load(node.logs(TARGET))).hasSize(1);
    }

    @Test
    void aCopyWhoseOriginalWasUsedAgainNeverBecomesTheReplica() {
        var node = new Node(1);
        node.copy(() -> {});
        node.restart(false);
        InterruptedMoves.resolve(node.directories);
        node.restart(true);

        InterruptedMoves.resolve(List.of(node.directories.get(TARGET)));

        assertThat(node.logs(TARGET).partitions()).isEmpty();
        assertThat(node.logs(TARGET).strayCount()).isEqualTo(1);
    }

    private static List<String> valuesOf(PartitionLog log) {
        var values = new ArrayList<String>();
        for (long offset = log.logStartOffset(); offset < log.logEndOffset(); offset++) {
            var slice = log.read(offset, offset + 1, 1 << 10, true).slice();
            var bytes = ByteBuffer.allocate(slice.length());
            slice.readFully(bytes);
            slice.release();
            values.add(
                    Utils.utf8(
                            MemoryRecords.readableRecords(bytes.flip())
                                    .records()
                                    .iterator()
                                    .next()
                                    .value()));
        }
        return values;
    }

    @Test
    void aMovedLogWhoseDirectoryHasDisappearedIsNotOpenedAsAnEmptyOne() {
        var node = new Node(1);
        node.move(() -> {});
        node.logs(TARGET).abandonLog(node.log);

        node.disk.rename(ROOTS.get(TARGET).resolve("orders-0"), ROOTS.get(TARGET).resolve("away"));

        assertThatThrownBy(() ->
                        node.logs(TARGET).openLog(ORDERS.partition(), ORDERS.topicId(), CONFIG))
                .hasMessageContaining("was removed while the node was running");
    }

    /// Copies the log, restarts, and returns the bytes that the move then copies again.
    private static long bytesAfterRestart(Node node, Runnable change) {
        var first =
                new LogCopier(FutureLog.create(node.logs(TARGET), ORDERS), IoThrottler.UNLIMITED);
        first.plan(node.log);
        first.copy();
        change.run();
        TestLogs.flush(node.log);
        node.restart(true);
        var future = InterruptedMoves.resolve(node.directories).getFirst().copy();
        node.log = node.logs(SOURCE).openLog(ORDERS.partition(), ORDERS.topicId(), CONFIG);
        var bytes = new AtomicLong();
        var second = new LogCopier(future, bytes::addAndGet);
        second.plan(node.log);
        second.copy();
        second.plan(node.log);
        second.complete();
        future.replace(node.logs(SOURCE), node.log);
        node.log = future.open(node.log);
        return bytes.get();
    }

    /// Appends records that each fill a segment.
    private static void appendLarge(Node node, String tag, int count) {
        for (int i = 0; i < count; i++) {
            var value = tag + "x".repeat(200);
            node.log.append(
                    LogsFixture.batch("key", value),
                    AppendMode.CLIENT,
                    EPOCH,
                    Clock.system().wallMs());
            node.written.add(value);
        }
    }

    @Test
    void aMoveKeepsItsClosedSegmentsAfterAPowerFailure() {
        var node = new Node(1);
        appendLarge(node, "a", 20);

        long copiedAgain = bytesAfterRestart(node, () -> {});

        assertThat(copiedAgain).isLessThan(node.log.sizeBytes() / 2);
        assertThat(valuesOf(node.log))
                .isEqualTo(node.written.subList(START_OFFSET, node.written.size()));
    }

    @Test
    void aResumedMoveCopiesRewrittenSegmentsOfTheSameSizeAgain() {
        var node = new Node(1);
        appendLarge(node, "a", 20);

        var _ =
                bytesAfterRestart(
                        node,
                        () -> {
                            node.log.truncateTo(20);
                            node.written.subList(20, node.written.size()).clear();
                            appendLarge(node, "b", 10);
                        });

        assertThat(valuesOf(node.log))
                .isEqualTo(node.written.subList(START_OFFSET, node.written.size()));
    }
}
