package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.DataDirs;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.segment.LogCorruption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the effect of `flush.messages` and `flush.ms` on one replica's log, on a real disk.
class ReplicaLogHandleTest implements ReplicaLogHandle.Listener {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Uuid ORDERS_ID = new Uuid(7, 11);
    private static final int EPOCH = 0;
    private static final LogConfig CACHED = LogConfig.defaults().with("write.caching", "true");

    @TempDir private Path root;
    private Shards shards;
    private LogDirectory directory;
    private LogManager logManager;
    private ReplicaLogHandle logHandle;
    private volatile LogConfig config = LogConfig.defaults();
    private final List<Long> ackableOffsets = new ArrayList<>();
    private final CompletableFuture<Boolean> reportedLoss = new CompletableFuture<>();
    private int finishedAsyncOpens;

    @BeforeEach
    void start() {
        shards = Shards.start(1, "durability", Clock.system());
        directory = LogDirectory.open(root, Clock.system(), 16);
        logManager = new LogManager(List.of(DataDirs.of(directory)), AssignedReplicas.inMemory());
        logHandle = newLogHandle();
    }

    private ReplicaLogHandle newLogHandle() {
        return newLogHandle(logManager);
    }

    private ReplicaLogHandle newLogHandle(LogProvider logs) {
        var shard = shards.all().getFirst();
        var context =
                new ReplicaContext(
                        1, ORDERS, ORDERS_ID, shard, Clock.system(), () -> ReplicationPeers.NONE);
        return new ReplicaLogHandle(context, logs, () -> config, this);
    }

    @AfterEach
    void stop() {
        shards.close();
        logManager.close();
        directory.close();
    }

    @Override
    public void onAsyncOpenFinished() {
        finishedAsyncOpens++;
    }

    @Override
    public void onOpened(PartitionLog log) {
        ackableOffsets.clear();
    }

    @Override
    public void onLogStartStored() {}

    @Override
    public void onFlushed() {
        ackableOffsets.add(logHandle.ackableEndOffset());
    }

    @Override
    public void onCorrupted(LogCorruption corruption, boolean truncated) {
        throw new AssertionError(corruption.toString());
    }

    @Override
    public void onFailed(RuntimeException cause, boolean mayHaveLostRecords) {
        ackableOffsets.add(-1L);
        reportedLoss.complete(mayHaveLostRecords);
    }

    private <T> T onShard(Supplier<T> query) {
        return CompletableFuture.supplyAsync(query, shards.all().getFirst())
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }

    /// Appends a batch and returns the ackable end offset immediately afterwards.
    private long append(String... values) {
        return onShard(() -> {
            logHandle.log().append(batch(values), AppendMode.CLIENT, EPOCH, nowMs());
            logHandle.onAppended(0);
            return logHandle.ackableEndOffset();
        });
    }

    private static long nowMs() {
        return Clock.system().wallMs();
    }

    private static ByteBuffer batch(String... values) {
        var records = new SimpleRecord[values.length];
        for (int i = 0; i < values.length; i++) {
            records[i] = new SimpleRecord(nowMs(), values[i].getBytes(StandardCharsets.UTF_8));
        }
        return MemoryRecords.withRecords(Compression.NONE, records).buffer();
    }

    private long durableEnd() {
        return onShard(() -> logHandle.log().durableEndOffset());
    }

    @Test
    void recordsAreAckableOnlyOnDiskByDefault() {
        assertThat(append("a", "b")).isZero();
        await().until(() -> onShard(logHandle::ackableEndOffset) == 2);
        assertThat(durableEnd()).isEqualTo(2);
    }

    @Test
    void recordsAreAckableImmediatelyWithWriteCaching() {
        config = CACHED;

        assertThat(append("a", "b")).isEqualTo(2);
        assertThat(durableEnd()).isZero();
    }

    @Test
    void recordsAreAckableOnlyAfterARequiredFlush() {
        config = LogConfig.defaults().with("flush.messages", "1");

        long ackable = append("a", "b");

        assertThat(ackable).isZero();
        await().atMost(Duration.ofSeconds(20))
                .until(() -> onShard(logHandle::ackableEndOffset) == 2);
        assertThat(durableEnd()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedFlushReportsALossOnlyAfterAnIoError(boolean isIoError) {
        // given
        var disk = new FaultyDisk();
        disk.observe(call -> {
            if (call.thread().startsWith("sync-") && call.method().equals("syncDirectory")) {
                throw isIoError
                        ? new UncheckedIOException(new IOException(FaultyDisk.IO_ERROR))
                        : new IllegalStateException("a bug");
            }
        });
        try (var other = LogDirectory.open(root.resolve("other"), disk, Clock.system(), 16);
                var logs =
                        new LogManager(List.of(DataDirs.of(other)), AssignedReplicas.inMemory())) {
            logHandle = newLogHandle(logs);
            config = LogConfig.defaults().with("flush.messages", "1");

            // when
            append("a");

            // then
            assertThat(reportedLoss).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(isIoError);
        }
    }

    @Test
    void oneFlushCoversAllWaitingAppends() {
        config = LogConfig.defaults().with("flush.messages", "1");

        // when: the first append starts a flush, and the others arrive before the shard handles its
        // completion.
        onShard(() -> {
            for (int i = 0; i < 100; i++) {
                logHandle.log().append(batch("a"), AppendMode.CLIENT, EPOCH, nowMs());
                logHandle.onAppended(0);
            }
            return null;
        });

        // then
        await().atMost(Duration.ofSeconds(20))
                .until(() -> onShard(logHandle::ackableEndOffset) == 100);
        assertThat(onShard(() -> List.copyOf(ackableOffsets))).containsExactly(1L, 100L);
    }

    @Test
    void aSegmentThatIsRolledDuringAFlushIsFlushedWithoutAnotherAppend() {
        config = LogConfig.defaults().with("segment.bytes", "1048576");

        onShard(() -> {
            for (int i = 0; i < 4; i++) {
                logHandle
                        .log()
                        .append(batch("a".repeat(600_000)), AppendMode.CLIENT, EPOCH, nowMs());
                logHandle.onAppended(0);
            }
            return null;
        });

        await().atMost(Duration.ofSeconds(20)).until(() -> durableEnd() == 4);
    }

    @Test
    void theLastAppendIsFlushedWithinFlushMs() {
        config = CACHED.with("flush.ms", "50");
        append("a");
        await().atMost(Duration.ofSeconds(20)).until(() -> durableEnd() == 1);

        long ackable = append("b");

        assertThat(ackable).isEqualTo(2);
        await().atMost(Duration.ofSeconds(20)).until(() -> durableEnd() == 2);
    }

    @Test
    void settingFlushMsAlsoFlushesEarlierAppends() {
        append("a");

        config = CACHED.with("flush.ms", "50");
        onShard(() -> {
            logHandle.reconfigure();
            return null;
        });

        await().atMost(Duration.ofSeconds(20)).until(() -> durableEnd() == 1);
    }

    @Test
    void unflushedRecordsOfAnEarlierProcessAreFlushedBeforeTheyAreAckable() {
        // given
        config = CACHED;
        append("a", "b");
        assertThat(durableEnd()).isZero();
        onShard(() -> {
            logHandle.fail(new IllegalStateException("simulated process exit"));
            return null;
        });

        // when
        config = CACHED.with("flush.messages", "1");
        logHandle = newLogHandle();
        var found =
                onShard(() ->
                        List.of(
                                logHandle.log().logEndOffset(),
                                logHandle.log().recoveryPoint(),
                                logHandle.ackableEndOffset()));

        // then
        assertThat(found).containsExactly(2L, 2L, 2L);
    }

    /// The background task that creates the log directory runs after the deletion.
    @Test
    void aLogDeletedBeforeItsCreationIsNotCreatedAfterwards() {
        // given
        var pendingTasks = new ConcurrentLinkedQueue<Runnable>();
        var slow =
                newLogHandle(
                        new LogManager(
                                List.of(DataDirs.of(directory)),
                                AssignedReplicas.inMemory(),
                                _ -> pendingTasks::add));
        assertThat(onShard(slow::isOpeningAsync)).isTrue();

        // when
        onShard(() -> {
            var _ = slow.delete(new LogRemoval.Delete());
            return true;
        });
        while (!pendingTasks.isEmpty()) {
            pendingTasks.remove().run();
        }

        // then
        assertThat(onShard(() -> finishedAsyncOpens)).isOne();
        assertThat(directory.partitions()).isEmpty();
    }

    @Test
    void anAsynchronouslyOpenedLogUsesTheCurrentConfig() {
        // given
        var pendingTasks = new ConcurrentLinkedQueue<Runnable>();
        var slow =
                newLogHandle(
                        new LogManager(
                                List.of(DataDirs.of(directory)),
                                AssignedReplicas.inMemory(),
                                _ -> pendingTasks::add));
        assertThat(onShard(slow::isOpeningAsync)).isTrue();
        pendingTasks.remove().run();

        // when
        config = config.with("segment.bytes", "12345");

        // then
        assertThat(onShard(() -> slow.log().config().segmentBytes())).isEqualTo(12345);
    }

    /// After a start, thousands of other logs can be ahead in the queue. The metrics of
    /// transactions do not wait.
    @Test
    void aRequestDoesNotWaitForTheQueuedOpenOfALogThatIsAlreadyOpen() {
        var diskTasks = new ConcurrentLinkedQueue<Runnable>();
        logManager.close();
        logManager =
                new LogManager(
                        List.of(DataDirs.of(directory)),
                        AssignedReplicas.inMemory(),
                        _ -> diskTasks::add);
        logHandle = newLogHandle();
        assertThat(onShard(logHandle::isOpeningAsync)).isTrue();
        diskTasks.clear(); // The queued open does not get its turn.
        assertThat(onShard(logHandle::log)).isNotNull();
        var served = new CompletableFuture<Void>();

        var _ =
                onShard(() -> {
                    logHandle.whenReady(() -> served.complete(null));
                    return true;
                });
        diskTasks.forEach(Runnable::run);

        assertThat(served).succeedsWithin(Duration.ofSeconds(20));
    }
}
