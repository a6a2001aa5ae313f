package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.disk.FaultyDisk.DiskCall;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests background log maintenance and the threads on which it runs.
class MaintenanceSchedulerTest {
    private static final int SHORT_INTERVAL_MS = 10;
    private static final long LARGE_BYTES = 50L << 20;

    @TempDir Path root;
    private final FaultyDisk disk = new FaultyDisk();
    private final Queue<DiskCall> calls = new ConcurrentLinkedQueue<>();
    private DataDir directory;
    private LogsFixture fixture;

    private void open() {
        var logs = LogDirectory.open(root, disk, Clock.system(), 64);
        directory = DataDir.of(logs, disk, DiskSpaceThresholds.NONE, 0);
        fixture = new LogsFixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
        directory.close();
    }

    private MaintenanceScheduler maintenance() {
        disk.observe(calls::add);
        return MaintenanceScheduler.start(
                fixture.logs(),
                fixture.logManager,
                fixture.shards,
                fixture.clock,
                SHORT_INTERVAL_MS,
                SHORT_INTERVAL_MS);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(20)).pollInterval(Duration.ofMillis(5)).until(condition);
    }

    /// A blocked shard thread delays all its partitions. Deleting a 1 GB segment takes half a
    /// second to evict it from the page cache, and an fsync may take as long.
    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void shardThreadsOnlyReadWriteAndRollSegments(String policy) {
        // given
        open();
        var config =
                LogConfig.defaults()
                        .with("cleanup.policy", policy)
                        .with("segment.bytes", "200")
                        .with("retention.bytes", "1000")
                        .with("file.delete.delay.ms", "0");
        var log = fixture.create("orders", 1, config).getFirst();
        log.append(LogsFixture.batch("key", "the first append opens all files"));

        // when
        try (var _ = maintenance();
                var cleaner = cleaner()) {
            cleaner.start();
            for (int i = 0; i < 20; i++) {
                log.append(LogsFixture.batch("key", "x".repeat(100)));
            }
            log.flushOffShard();
            until(() -> hasRemoved(".log.deleted"));
            until(() -> calls.stream().anyMatch(call -> isCheckpoint(call.path())));
        }

        // then
        assertThat(calls)
                .filteredOn(call -> call.thread().startsWith("logs-"))
                .filteredOn(call -> !isAllowedOnShard(call))
                .isEmpty();
    }

    private static boolean isAllowedOnShard(DiskCall call) {
        var name = call.path().getFileName().toString();
        return switch (call.method()) {
            case "read", "write" -> true;
            // A roll creates the next segment's files and deletes leftovers of the same names, of
            // which there are none.
            case "open", "create", "exists", "size", "delete" ->
                    name.endsWith(".log") || name.endsWith("index");
            default -> false;
        };
    }

    private LogCleanerManager cleaner() {
        var limits =
                new CleanerLimits(
                        1, 5, 24 * 64, 8192, 0.9, Double.MAX_VALUE, MemoryAccount.unlimited());
        return new LogCleanerManager(
                fixture.logs(), fixture.logManager, fixture.shards, fixture.clock, () -> limits);
    }

    private boolean hasRemoved(String suffix) {
        return calls.stream()
                .anyMatch(call ->
                        call.method().equals("delete") && call.path().toString().endsWith(suffix));
    }

    private boolean isCheckpoint(Path path) {
        return path.startsWith(root) && path.getFileName().toString().contains("-checkpoint.tmp");
    }

    @Test
    void aLogThatDoesNotOpenDelaysTheOthersOnlyBriefly() {
        // given
        open();
        var logs = fixture.create("orders", 6, LogConfig.defaults().with("retention.bytes", "0"));
        logs.forEach(log -> log.append(LogsFixture.batch("key", "value")));
        var opening = new CompletableFuture<Void>();
        logs.getFirst().opening = opening;
        long longIntervalMs = Duration.ofMinutes(5).toMillis();

        // when
        try (var _ =
                MaintenanceScheduler.start(
                        logs,
                        fixture.logManager,
                        fixture.shards,
                        fixture.clock,
                        longIntervalMs,
                        longIntervalMs)) {
            // then
            until(() -> fixture.deletions.size() == logs.size() - 1);
            opening.complete(null);
            until(() -> fixture.deletions.size() == logs.size());
        }
    }

    @Test
    void pausesBetweenLogsWhoseSegmentsExpireTogether() {
        // given
        open();
        var logs = fixture.create("orders", 8, LogConfig.defaults().with("retention.bytes", "0"));
        logs.forEach(log -> log.append(LogsFixture.batch("key", "value")));
        long longIntervalMs = Duration.ofMinutes(5).toMillis();

        // when
        try (var _ =
                MaintenanceScheduler.start(
                        logs,
                        fixture.logManager,
                        fixture.shards,
                        fixture.clock,
                        longIntervalMs,
                        longIntervalMs)) {
            until(() -> fixture.deletions.size() == logs.size());
        }

        // then
        var shard = logs.getFirst().shard();
        var pauses =
                fixture.deletions.stream()
                        .filter(deletion -> deletion.shard().equals(shard))
                        .map(LogsFixture.Deletion::atNanos)
                        .gather(Gatherers.windowSliding(2))
                        .map(pair -> Duration.ofNanos(pair.getLast() - pair.getFirst()));
        assertThat(pauses).isNotEmpty().allMatch(pause -> pause.toMillis() >= 50);
    }

    @Test
    void deletesALargeFileInChunks() throws Exception {
        // given
        var deletedDirectory =
                Files.createDirectory(root.resolve("orders-0.7fJcCQUdQxGGR1lxN6lqMg-delete"));
        var segment = deletedDirectory.resolve("00000000000000000000.log");
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.setLength(LARGE_BYTES);
        }

        // when
        open();
        try (var _ = maintenance()) {
            until(() -> !Files.exists(deletedDirectory));
        }

        // then
        assertThat(calls)
                .filteredOn(call -> call.path().equals(segment))
                .extracting(DiskCall::method)
                .containsSubsequence("truncate", "truncate", "truncate", "delete");
    }
}
