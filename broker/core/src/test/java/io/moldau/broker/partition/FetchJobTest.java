package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.partition.fetch.FetchItem;
import io.moldau.broker.partition.fetch.FetchItems;
import io.moldau.broker.partition.fetch.FetchJob;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.broker.shard.ResponseMemory;
import io.moldau.env.MemoryAccount;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FetchJobTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int HOUR_MS = 3_600_000;
    private static final DelayedRequest.Scheduler NEVER = (_, _) -> () -> {};

    @TempDir Path root;
    private ReplicationTestCluster cluster;

    private record LimitedMemory(MemoryAccount account) implements ResponseMemory {
        @Override
        public boolean tryReserve(long bytes) {
            return account.tryReserve(bytes);
        }

        @Override
        public void reserve(long bytes) {
            account.reserve(bytes);
        }

        @Override
        public void release(long bytes) {
            account.release(bytes);
        }
    }

    @BeforeEach
    void open() {
        cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT);
        cluster.start(1);
        cluster.createTopic(1);
        await().until(() -> cluster.node(1).onShard(partition -> partition.replica().isLeader()));
        cluster.node(1).produce(true, "x".repeat(1_000)).join();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private List<FetchItem> items(int count, long offset) {
        var partition = cluster.node(1).partition();
        return Stream.generate(() -> new FetchItem(partition, offset, 1 << 20, -1))
                .limit(count)
                .toList();
    }

    /// The timer runs on the connection's thread, which need not be the partition's.
    @Test
    void completesIfItsTimerFiresBeforeItIsParked() {
        DelayedRequest.Scheduler atOnce =
                (_, task) -> {
                    task.run();
                    return () -> {};
                };

        assertThat(new FetchJob(items(1, 1), 1, 1, this, atOnce).start()).succeedsWithin(TIMEOUT);
    }

    @Test
    void completesIfTheClientDisconnectsBeforeItIsParked() {
        var job = new FetchJob(items(1, 1), 1, HOUR_MS, this, NEVER);

        job.cancel();

        assertThat(job.start()).succeedsWithin(TIMEOUT);
    }

    @Test
    void returnsFewerPartitionsAtOnceIfMemoryIsScarce() {
        var items = items(1_000, 0);
        var account = new MemoryAccount(100_000);

        var result =
                new FetchJob(items, 1 << 20, HOUR_MS, this, NEVER)
                        .withMemory(new LimitedMemory(account))
                        .start();

        assertThat(result).succeedsWithin(TIMEOUT);
        long bytes = items.stream().mapToLong(FetchItems::sizeBytes).sum();
        assertThat(bytes).isBetween(98_000L, 100_000L).isEqualTo(account.usedBytes());
        assertThat(items).allMatch(item -> item.highWatermark() == 1);
        items.forEach(FetchItems::release);
        assertThat(account.usedBytes()).isZero();
    }

    @Test
    void returnsOnePartitionWithoutAnyMemory() {
        var items = items(100, 0);
        var memory = new LimitedMemory(new MemoryAccount(0));

        new FetchJob(items, 1, HOUR_MS, this, NEVER).withMemory(memory).start().join();

        assertThat(items)
                .filteredOn(item -> FetchItems.sizeBytes(item) > 0)
                .containsOnly(items.getFirst());
    }

    @Test
    void copiesNoMoreThanTheResponseCanHold() {
        var items = items(1_000, 0);

        new FetchJob(items, 1, HOUR_MS, this, NEVER).withResponseBytesMax(10_000).start().join();

        assertThat(items.stream().mapToLong(FetchItems::sizeBytes).sum())
                .isBetween(10_000L, 11_500L);
    }
}
