package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.TestLogs;
import io.moldau.log.segment.LogCorruption;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// The logs of one node with their shards. All appended records count as committed.
final class LogsFixture implements AutoCloseable {
    private static final Uuid TOPIC = new Uuid(7, 11);
    private static final int EPOCH = 0;

    /// Records that retention deleted segments of a log.
    record Deletion(Shard shard, long atNanos) {}

    final Clock clock = Clock.system();
    final Shards shards = Shards.start(2, "logs", clock);
    final LogManager logManager;
    final Collection<Deletion> deletions = new ConcurrentLinkedQueue<>();
    private final Collection<Log> logs = new ConcurrentLinkedQueue<>();

    LogsFixture(DataDir directory) {
        logManager = new LogManager(List.of(directory), AssignedReplicas.inMemory());
    }

    Collection<Log> logs() {
        return logs;
    }

    /// Opens the logs of a new topic.
    List<Log> create(String topic, int partitions, LogConfig config) {
        var created = new ArrayList<Log>();
        for (int i = 0; i < partitions; i++) {
            created.add(new Log(new TopicPartition(topic, i), config));
        }
        logs.addAll(created);
        return created;
    }

    static ByteBuffer batch(String key, String value) {
        var record = new SimpleRecord(Clock.system().wallMs(), utf8(key), utf8(value));
        return MemoryRecords.withRecords(Compression.NONE, record).buffer();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    final class Log implements ManagedLog {
        private final TopicPartition name;
        private final PartitionLog open;

        /// If set, the log counts as closed until this completes.
        volatile @Nullable CompletableFuture<Void> opening;

        Log(TopicPartition name, LogConfig config) {
            this.name = name;
            this.open = query(_ -> logManager.open(name, TOPIC, config));
        }

        <T> T query(Function<PartitionLog, T> function) {
            return CompletableFuture.supplyAsync(() -> function.apply(open), shard())
                    .orTimeout(20, TimeUnit.SECONDS)
                    .join();
        }

        void append(ByteBuffer batch) {
            query(log -> log.append(batch, AppendMode.CLIENT, EPOCH, clock.wallMs()));
        }

        void flush() {
            query(log -> {
                TestLogs.flush(log);
                return true;
            });
        }

        /// Flushes like a replica does: the fsync runs outside the shard thread.
        void flushOffShard() {
            var ticket = query(PartitionLog::beginFlush);
            ticket.sync();
            query(log -> log.completeFlush(ticket));
        }

        @Override
        public TopicPartition name() {
            return name;
        }

        @Override
        public long replicatedEndOffset() {
            return Long.MAX_VALUE;
        }

        @Override
        public Uuid topicId() {
            return TOPIC;
        }

        @Override
        public Shard shard() {
            return shards.of(name);
        }

        @Override
        public @Nullable PartitionLog openLog() {
            return open;
        }

        @Override
        public boolean openAsync(Runnable onOpened) {
            var pending = opening;
            if (pending == null || pending.isDone()) {
                return false;
            }
            var _ = pending.thenRunAsync(onOpened, shard());
            return true;
        }

        @Override
        public long highWatermark() {
            return open.logEndOffset();
        }

        @Override
        public boolean maintain() {
            long nowNanos = clock.monotonicNanos();
            boolean deleted = open.maintain(clock.wallMs(), highWatermark());
            if (deleted) {
                deletions.add(new Deletion(shard(), nowNanos));
            }
            return deleted;
        }

        @Override
        public <T extends @Nullable Object> T query(
                Function<PartitionLog, T> function, T fallback) {
            return function.apply(open);
        }

        @Override
        public void onCorruption(LogCorruption corruption) {
            throw new AssertionError(corruption.toString());
        }

        @Override
        public void fail(RuntimeException cause) {
            throw new AssertionError(cause);
        }

        @Override
        public void onRecovered() {
            maintain();
        }
    }

    @Override
    public void close() {
        shards.close();
        logManager.close();
    }
}
