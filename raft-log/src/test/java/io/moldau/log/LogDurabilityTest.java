package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Disk;
import io.moldau.env.SystemError;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.TestBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests fsync failures, and the flushes that a log requests by itself.
class LogDurabilityTest {
    private static final Path ROOT = Path.of("/data");

    private boolean syncFails;
    private String syncError = "no medium";
    private final Disk disk = withSyncFailures(new SimDisk(1));

    /// Fails directory syncs, which are part of a log's first flush.
    private Disk withSyncFailures(Disk healthy) {
        return (Disk)
                Proxy.newProxyInstance(
                        Disk.class.getClassLoader(),
                        new Class<?>[] {Disk.class},
                        (_, method, arguments) -> {
                            if (syncFails && method.getName().equals("syncDirectory")) {
                                throw new UncheckedIOException(new IOException(syncError));
                            }
                            try {
                                return method.invoke(healthy, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        });
    }

    /// Returns a log with two records whose flush failed. The disk is healthy again.
    private LogFixture logWithFailedSync() {
        var fixture = new LogFixture(ROOT, disk, LogConfig.defaults());
        fixture.append(1, 2);
        syncFails = true;
        assertThatThrownBy(() -> TestLogs.flush(fixture.log))
                .isInstanceOf(UncheckedIOException.class);
        syncFails = false;
        return fixture;
    }

    @Test
    void rejectsAppendsAfterFailedSync() {
        // given
        var fixture = logWithFailedSync();

        // when, then
        assertThatThrownBy(() -> fixture.append(1, 1))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("failed to flush");
        assertThat(fixture.log.recoveryPoint()).isZero();
    }

    @Test
    void staysClosedAfterFailedSyncEvenIfDiskRecovers() {
        // given
        var fixture = logWithFailedSync();
        fixture.directory().abandonLog(fixture.log);

        // when, then
        assertThatThrownBy(() ->
                        fixture.directory()
                                .openLog(
                                        LogFixture.ORDERS,
                                        LogFixture.ORDERS_ID,
                                        LogConfig.defaults()))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("stays closed until the node restarts");
    }

    @Test
    void reopensAfterRestart() {
        // given
        var fixture = logWithFailedSync();
        fixture.directory().abandonLog(fixture.log);

        // when
        fixture.reopenAfterKill();

        // then
        assertThat(fixture.log.logEndOffset()).isEqualTo(2);
        assertThat(fixture.log.recoveryPoint()).as("flushed by the recovery").isEqualTo(2);
    }

    @Test
    void syncedRecordsAfterAGapSurviveAPowerFailure() {
        // given
        var disk = new SimDisk(1).mount(Path.of("/gap"));
        var fixture = new LogFixture(Path.of("/gap"), disk, LogConfig.defaults());
        for (long offset : new long[] {0, 5}) {
            var batch = TestBatches.batch().at(offset, 0).records(1).build();
            fixture.log.append(batch, AppendMode.REPLICA, 0, 0);
        }
        TestLogs.flush(fixture.log);

        // when
        disk.crash();
        fixture.open();

        // then
        assertThat(fixture.log.logEndOffset()).isEqualTo(6);
    }

    @Test
    void requestsFlushAndCheckpointToBoundRecoveryTime(@TempDir Path root) {
        // given
        var fixture = LogFixture.on(root);
        var batch = TestBatches.batch().record("x".repeat(1_000_000)).build();

        // when
        int megabytes = 0;
        while (megabytes < 100 && !fixture.log.flushDue()) {
            fixture.append(batch);
            megabytes++;
        }
        boolean dueBefore = fixture.directory().checkpointDue();
        TestLogs.flush(fixture.log);

        // then
        assertThat(megabytes).isBetween(60, 70);
        assertThat(fixture.log.flushDue()).isFalse();
        assertThat(dueBefore).isFalse();
        assertThat(fixture.directory().checkpointDue()).isTrue();
        fixture.directory().checkpoint();
        assertThat(fixture.directory().checkpointDue()).isFalse();
        fixture.close();
    }

    @Test
    void releasesTheLockIfTheDirectoryCannotBeOpened() {
        // given
        syncFails = true;
        assertThatThrownBy(() -> new LogFixture(ROOT, disk, LogConfig.defaults()))
                .hasMessageContaining("cannot be used");
        syncFails = false;

        // when, then
        try (var fixture = new LogFixture(ROOT, disk, LogConfig.defaults())) {
            assertThat(fixture.log.logEndOffset()).isZero();
        }
    }

    @Test
    void opensANewLogAfterTheFailedOneBecameAStray() {
        // given
        var fixture = logWithFailedSync();
        var directory = fixture.directory();
        directory.abandonLog(fixture.log);
        directory.markAsStray(LogFixture.ORDERS, "not assigned to this node");

        // when
        var log = directory.openLog(LogFixture.ORDERS, LogFixture.ORDERS_ID, LogConfig.defaults());

        // then
        assertThat(log.logEndOffset()).isZero();
    }

    @Test
    void theNextFlushCompletesOneThatFoundNoFileDescriptor() {
        syncError = SystemError.TOO_MANY_FILES.message();
        for (long seed = 0; seed < 20; seed++) {
            // given
            var sim = new SimDisk(seed);
            var fixture =
                    new LogFixture(
                            ROOT,
                            withSyncFailures(sim),
                            LogConfig.defaults().with("segment.bytes", "200"));
            fixture.append(1, 2);
            TestLogs.flush(fixture.log);
            fixture.append(5, 2);
            var values = fixture.values(0);
            var ticket = fixture.log.beginFlush();
            syncFails = true;
            assertThatThrownBy(ticket::sync).isInstanceOf(UncheckedIOException.class);
            syncFails = false;

            // when
            fixture.log.cancelFlush(ticket);
            assertThat(fixture.log.flushDue()).isTrue();
            TestLogs.flush(fixture.log);
            sim.crash();
            fixture.open();

            // then
            assertThat(fixture.values(0)).as("seed %s", seed).isEqualTo(values);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", "partition.metadata", "leader-epoch-checkpoint"})
    void aLateFlushOfADeletedLogDoesNotHideTheSyncFailureOfItsSuccessor(String file) {
        // given
        var sim = new SimDisk(1);
        var fixture = new LogFixture(ROOT, sim, LogConfig.defaults());
        fixture.append(1, 2);
        var late = fixture.log.beginFlush();
        fixture.directory().deleteLog(fixture.log);
        fixture.log =
                fixture.directory()
                        .openLog(LogFixture.ORDERS, new Uuid(7, 12), LogConfig.defaults());
        fixture.append(1, 2);
        var current = fixture.log.beginFlush();
        sim.failSyncs(1, file);

        // when
        late.sync();

        // then
        assertThatThrownBy(current::sync).hasMessageContainingAll("cannot flush", file);
    }

    @Test
    void aLogThatFailedToFlushInTheTrashIsRewrittenWhenItIsRestored() {
        for (long seed = 0; seed < 20; seed++) {
            // given: a failed fsync, after which the page cache has records that the disk lacks
            var sim = new SimDisk(seed);
            var fixture = new LogFixture(ROOT, sim, LogConfig.defaults());
            fixture.append(3, 2);
            var values = fixture.values(0);
            sim.failSyncs(1, ".log");
            fixture.directory().moveToTrash(LogFixture.ORDERS, LogFixture.ORDERS_ID);

            // when
            fixture.reopenCleanly();
            TestLogs.flush(fixture.log);
            sim.crash();
            fixture.open();

            // then
            assertThat(fixture.values(0)).as("seed %s", seed).isEqualTo(values);
        }
    }
}
