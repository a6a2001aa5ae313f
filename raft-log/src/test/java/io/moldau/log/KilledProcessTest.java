package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.AtomicFile;
import io.moldau.env.sim.DiskOperation;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.segment.SegmentNames;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a log does not rely on what a killed process has left unwritten or unsynced.
class KilledProcessTest {
    private static final Path ROOT = Path.of("/sim/log");
    private static final int SEEDS = 30;
    private static final long ANNA = 100;

    private static SimDisk disk(long seed) {
        long spread = seed * 0x9E3779B97F4A7C15L; // Small seeds share their first random values.
        return new SimDisk(spread).mount(ROOT);
    }

    private static LogFixture fixture(SimDisk disk) {
        return new LogFixture(ROOT, disk, LogConfig.defaults());
    }

    private static void flush(LogFixture fixture) {
        TestLogs.flush(fixture.log);
        fixture.directory().checkpoint();
    }

    /// The leader does not send the state again to a log that has records.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void installedProducerStateIsAsDurableAsTheRecordsAfterIt(boolean powerFails) {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            fixture.append(1, 1);
            flush(fixture); // A crash can lose the whole directory of a log that was never flushed.
            fixture.directory().setBackgroundExecutor(new ArrayDeque<Runnable>()::add);
            fixture.log.truncateFullyAndStartAt(2);
            install(fixture);
            fixture.append(1, 3);

            // when
            if (powerFails) {
                disk.crash();
            } else {
                disk.kill();
            }
            fixture.open();

            // then
            assertThat(fixture.log.activeProducers()).as("seed %s", seed).hasSize(1);
        }
    }

    @Test
    void snapshotOfAnEarlierShutdownDoesNotReplaceTheInstalledState() {
        // given
        var disk = disk(1);
        var fixture = fixture(disk);
        fixture.log.truncateFullyAndStartAt(2);
        fixture.close();
        fixture.open();
        fixture.directory().setBackgroundExecutor(new ArrayDeque<Runnable>()::add);
        install(fixture);
        fixture.append(1, 3);

        // when
        disk.kill();
        fixture.open();

        // then
        assertThat(fixture.log.activeProducers()).hasSize(1);
    }

    /// An empty log receives the state from every new leader.
    @Test
    void installingProducerStateAgainDoesNotWaitForTheDisk() {
        var disk = disk(1);
        var fixture = fixture(disk);
        fixture.directory().setBackgroundExecutor(new ArrayDeque<Runnable>()::add);
        fixture.log.truncateFullyAndStartAt(2);
        install(fixture);
        var operations = operationsOn(disk);

        install(fixture);

        assertThat(operations).isEmpty();
    }

    /// Installs the state of a log in which one producer has written two records.
    private static void install(LogFixture fixture) {
        long nowMs = fixture.clock.wallMs();
        ByteBuffer state;
        try (var leader = fixture(disk(1))) {
            leader.append(
                    TestBatches.batch().timestamps(nowMs).producer(ANNA, 0, 0).records(2).build());
            state = new LogTiering(leader.log).producerStateBelow(2, nowMs);
        }
        new LogTiering(fixture.log).installProducerState(2, List.of(state), nowMs);
    }

    @Test
    void installingProducerStateAfterARestartDoesNotWaitForASync() {
        var disk = disk(1);
        var fixture = fixture(disk);
        fixture.log.truncateFullyAndStartAt(2);
        install(fixture);
        fixture.close();
        fixture.open();
        fixture.directory().setBackgroundExecutor(new ArrayDeque<Runnable>()::add);
        var operations = operationsOn(disk);

        install(fixture);

        assertThat(operations).noneMatch(each -> each.matches("(FORCE|SYNC_DIRECTORY) .*"));
    }

    @Test
    void truncatedAbortDoesNotReturnAfterCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            // given
            var disk = disk(seed);
            var fixture = fixture(disk);
            appendTransaction(fixture, false);
            flush(fixture);
            disk.ignoring((operation, path) ->
                    operation == DiskOperation.FORCE
                            && path.toString().endsWith(SegmentNames.TRANSACTION_INDEX));
            fixture.log.truncateTo(0);
            disk.kill();
            disk.ignoring((_, _) -> false);
            fixture.open();
            appendTransaction(fixture, true);
            fixture.log.roll();
            fixture.append(1, 3);
            flush(fixture);

            // when
            disk.crash();
            fixture.open();

            // then
            var read = fixture.log.read(0, 3, 1 << 20, true);
            assertThat(fixture.log.transactions().abortedIn(read, 3)).as("seed %s", seed).isEmpty();
            read.slice().release();
        }
    }

    private static void appendTransaction(LogFixture fixture, boolean commits) {
        long nowMs = fixture.clock.wallMs();
        var batch = TestBatches.batch().timestamps(nowMs).producer(ANNA, 0, 0).transactional();
        fixture.log.append(
                batch.records(2).build(), AppendMode.TRANSACTION, LogFixture.EPOCH, nowMs);
        fixture.log.appendMarker(
                new TxnEndMarker(ANNA, (short) 0, 1, commits), LogFixture.EPOCH, nowMs);
    }

    /// A file system may persist a change of a directory, but not an earlier one.
    @Test
    void eachStepOfARecoveredSwapIsDurableBeforeTheNext() {
        // given
        var disk = disk(1);
        var fixture = fixture(disk);
        fixture.append(2, 3);
        fixture.log.roll();
        fixture.append(1, 3);
        flush(fixture);
        var name = SegmentNames.of(0, SegmentNames.LOG);
        var directory = fixture.partitionDirectory();
        AtomicFile.copy(
                disk,
                directory.resolve(name),
                directory.resolve(name + SegmentNames.SWAP),
                Long.MAX_VALUE);
        disk.kill();
        var operations = operationsOn(disk);

        // when
        fixture.open();

        // then
        assertThat(operations)
                .filteredOn(List.of("SYNC_DIRECTORY orders-0", "DELETE " + name)::contains)
                .startsWith("SYNC_DIRECTORY orders-0");
        assertThat(operations)
                .containsSubsequence(
                        "SYNC_DIRECTORY orders-0",
                        "DELETE " + name,
                        "SYNC_DIRECTORY orders-0",
                        "RENAME " + name);
        assertThat(fixture.values(0)).hasSize(9);
    }

    /// Returns a list that receives each further operation, with the name of its file.
    private static List<String> operationsOn(SimDisk disk) {
        var operations = new ArrayList<String>();
        disk.ignoring((operation, path) -> {
            operations.add(operation + " " + path.getFileName());
            return false;
        });
        return operations;
    }
}
