package io.moldau.broker.partition;

import static io.moldau.broker.partition.ReplicaManagerFixture.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.disk.FaultyDisk.DiskCall;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.fetch.FetchItem;
import io.moldau.broker.partition.fetch.FetchItems;
import io.moldau.broker.partition.fetch.FetchJob;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.broker.storage.DataDirs;
import io.moldau.broker.storage.LogDirMover;
import io.moldau.env.Clock;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.log.TimestampOffset;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.MetadataCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Blocks a rare disk operation of one partition, while another partition of its shard is served.
class BlockingOperationsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String TOPIC = ReplicationTestCluster.TOPIC;
    private static final String OTHER = "other";

    @TempDir Path root;
    private final FaultyDisk disk = new FaultyDisk();
    private final CompletableFuture<Void> reached = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private ReplicaManagerFixture start(String... directories) {
        var fixture =
                new ReplicaManagerFixture(
                        Stream.of(directories)
                                .map(root::resolve)
                                .map(path -> LogDirectory.open(path, disk, Clock.system(), 64))
                                .map(DataDirs::of)
                                .toList());
        fixture.createTopic(OTHER, 2);
        for (int index = 0; index < 2; index++) {
            assertAppendedAt(append(fixture.partition(OTHER, index)), 0);
        }
        return fixture;
    }

    private void block(FaultyDisk blocked, Predicate<DiskCall> calls) {
        blocked.observe(call -> {
            if (call.path().toString().contains(TOPIC + "-0") && calls.test(call)) {
                reached.complete(null);
                released.join();
            }
        });
    }

    /// Appends to a neighbor of `blocked` once the operation blocks, and then releases that.
    private void assertShardServes(ReplicaManager replicas, Partition blocked) {
        try {
            assertThat(reached).succeedsWithin(TIMEOUT);
            var neighbor =
                    replicas.all().stream()
                            .filter(each -> each.name().topic().equals(OTHER))
                            .filter(each -> each.shard().equals(blocked.shard()))
                            .findFirst()
                            .orElseThrow();
            assertAppendedAt(append(neighbor), 1);
        } finally {
            released.complete(null);
        }
    }

    private static CompletableFuture<AppendResult> append(Partition partition) {
        var result = new CompletableFuture<AppendResult>();
        var options = new AppendOptions(false, 60_000, false);
        partition.shard().execute(() -> partition.append(batch("a"), options, result::complete));
        return result;
    }

    private static void assertAppendedAt(CompletableFuture<AppendResult> result, long offset) {
        assertThat(result)
                .succeedsWithin(TIMEOUT)
                .isInstanceOfSatisfying(
                        AppendResult.Appended.class,
                        appended -> assertThat(appended.baseOffset()).isEqualTo(offset));
    }

    @Test
    void requestsWaitInOrderForALogThatIsBeingOpened() {
        try (var fixture = start("a")) {
            block(disk, _ -> true);
            // Without a sync, the fetch sees exactly the appends that precede it.
            fixture.createTopic(TOPIC, 1, LogConfig.defaults().with("write.caching", "true"));
            var partition = fixture.partition(TOPIC, 0);

            var first = append(partition);
            var item = new FetchItem(partition, 0, 1 << 20, -1);
            var fetched = new FetchJob(List.of(item), 0, 0, this, (_, _) -> () -> {}).start();
            var second = append(partition);

            assertShardServes(fixture.replicaManager(), partition);
            assertAppendedAt(first, 0);
            assertAppendedAt(second, 1);
            assertThat(fetched).succeedsWithin(TIMEOUT);
            assertThat(item.highWatermark()).isPositive();
            FetchItems.release(item);
        }
    }

    @Test
    void anOpenThatHangsStallsItsDirectory() {
        try (var fixture = start("a")) {
            block(disk, _ -> true);
            fixture.createTopic(TOPIC, 1);
            var _ = append(fixture.partition(TOPIC, 0));
            var progress =
                    fixture.replicaManager().logManager().directories().getFirst().progress();

            try {
                await().atMost(TIMEOUT)
                        .until(() -> {
                            progress.advance(10_000, 0);
                            return progress.stalledMs() > 0;
                        });
            } finally {
                released.complete(null);
            }
        }
    }

    @Test
    void aTimestampLookupDelaysNotEvenItsOwnPartition() {
        try (var fixture = start("a")) {
            fixture.createTopic(TOPIC, 1);
            var partition = fixture.partition(TOPIC, 0);
            assertAppendedAt(append(partition), 0);
            block(disk, call -> call.method().equals("read") && !reached.isDone());

            var found =
                    CompletableFuture.completedFuture(partition.tier())
                            .thenComposeAsync(
                                    tier -> tier.offsetForTimestamp(partition.log(), 0),
                                    partition.shard());

            try {
                assertThat(reached).succeedsWithin(TIMEOUT);
                assertAppendedAt(append(partition), 1);
            } finally {
                assertShardServes(fixture.replicaManager(), partition);
            }
            assertThat(found.thenApply(record -> record.map(TimestampOffset::offset)))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(Optional.of(0L));
        }
    }

    @Test
    void aRecreatedTopicWaitsForTheRenamingOfTheDeletedLog() {
        try (var fixture = start("a")) {
            var id = fixture.createTopic(TOPIC, 1);
            assertAppendedAt(append(fixture.partition(TOPIC, 0)), 0);
            block(disk, call -> call.method().equals("rename"));

            fixture.apply(new MetadataCommand.DeleteTopic(id));
            fixture.createTopic(TOPIC, 1);
            var appended = append(fixture.partition(TOPIC, 0));

            assertShardServes(fixture.replicaManager(), fixture.partition(TOPIC, 0));
            assertAppendedAt(appended, 0);
            assertThat(fixture.replicaManager().logManager().strayCount()).isZero();
        }
    }

    @Test
    void appendsWaitForTheLastRoundOfAMove() {
        try (var fixture = start("a", "b")) {
            fixture.createTopic(TOPIC, 1);
            var partition = fixture.partition(TOPIC, 0);
            assertAppendedAt(append(partition), 0);
            var replicas = fixture.replicaManager();
            var logs = replicas.logManager();
            var directories = logs.directories();
            var target =
                    directories.get(1 - directories.indexOf(logs.directoryOf(partition.name())));
            block(disk, call -> call.path().equals(target.root().resolve(TOPIC + "-0")));

            try (var mover =
                    new LogDirMover(
                            logs, replicas::partition, Clock.system(), () -> Long.MAX_VALUE)) {
                mover.move(partition.name(), target.root()).join();
                assertThat(reached).succeedsWithin(TIMEOUT);
                var appended = append(partition);

                assertShardServes(replicas, partition);
                assertAppendedAt(appended, 1);
                assertThat(logs.directoryOf(partition.name())).isEqualTo(target);
            }
        }
    }

    @Test
    void aDivergentFollowerRejoinsAfterItsTruncationIsSynced() {
        try (var cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT)) {
            // given
            cluster.setShardCount(1);
            cluster.start(1);
            cluster.start(2);
            cluster.createTopic(1, 2);
            cluster.apply(
                    new MetadataCommand.CreateTopic(
                            OTHER,
                            Uuid.randomUuid(),
                            1,
                            (short) 1,
                            List.of(List.of(1)),
                            Map.of(),
                            7));
            cluster.node(1).produce(true, "common").join();
            cluster.node(2).close();
            cluster.node(1).produce(false, "divergent").join();
            cluster.node(1).close();
            cluster.fence(1);
            cluster.fence(2);
            cluster.start(2);
            await().atMost(TIMEOUT).until(() -> cluster.metadata().leader() == 2);
            cluster.node(2).produce(true, "new").join();

            // when
            block(cluster.disk(1), call -> call.method().equals("syncDirectory"));
            var replicas = cluster.start(1).replicaManager();
            var other = replicas.partition(new TopicPartition(OTHER, 0));

            // then
            try {
                assertThat(reached).succeedsWithin(TIMEOUT);
                assertAppendedAt(append(other), 0);
                assertThat(cluster.metadata().isr()).containsExactly(2);
            } finally {
                released.complete(null);
            }
            await().atMost(TIMEOUT).until(() -> cluster.metadata().isr().contains(1));
            assertThat(cluster.node(1).values()).containsExactly("common", "new");
        }
    }
}
