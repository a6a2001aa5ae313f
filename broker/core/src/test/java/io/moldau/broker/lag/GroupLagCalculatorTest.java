package io.moldau.broker.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.lag.GroupLags.TopicLag;
import io.moldau.broker.lag.value.GroupLag;
import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.storage.DataDirs;
import io.moldau.env.Clock;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupLagCalculatorTest {
    private static final int PARTITIONS = 300;

    @TempDir Path directory;

    private static InMemoryMetadataStore committedTo(String topic) {
        var store = new InMemoryMetadataStore();
        var id = store.withTopic(topic, PARTITIONS);
        var commits =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> new PartitionCommit(partition, 0, -1, ""))
                        .toList();
        store.submit(
                        new CommitOffsets(
                                "g", 0, -1, List.of(new TopicCommits(id, topic, commits)), -1))
                .join();
        return store;
    }

    private static GroupLags read(GroupLagCalculator lags) {
        return lags.read(lookups -> lookups.orTimeout(10, TimeUnit.SECONDS).join());
    }

    @Test
    void sumsTheGroupsBeyondTheLookupLimit() {
        try (var node = new ReplicaManagerFixture(directory)) {
            node.createTopic("t", 2);
            var partition = node.partition("t", 0);
            var appended = new CompletableFuture<AppendResult>();
            var batch = ReplicaManagerFixture.batch("x", "y", "z");
            partition
                    .shard()
                    .execute(() ->
                            partition.append(
                                    batch,
                                    new AppendOptions(true, 1_000, false),
                                    appended::complete));
            appended.orTimeout(10, TimeUnit.SECONDS).join();
            var store = new InMemoryMetadataStore();
            var id = store.withTopic("t", 3); // This node does not lead the third partition.
            var commits =
                    List.of(
                            new PartitionCommit(0, 1, -1, ""),
                            new PartitionCommit(1, 7, -1, ""),
                            new PartitionCommit(2, 100, -1, ""));
            for (var group : List.of("a", "b", "c")) {
                store.apply(
                        new CommitOffsets(
                                group, 0, -1, List.of(new TopicCommits(id, "t", commits)), -1));
            }

            var lags =
                    read(
                            new GroupLagCalculator(
                                    node.replicaManager(),
                                    store::offsets,
                                    List::of,
                                    10_000,
                                    2,
                                    false));

            assertThat(lags.partitions()).hasSize(2);
            assertThat(lags.omittedPartitions()).isEqualTo(4);
            assertThat(lags.sums())
                    .containsExactlyInAnyOrder(
                            new TopicLag("a", "t", 2, 8, 2),
                            new TopicLag("b", "t", 2, 8, 2),
                            new TopicLag("c", "t", 2, 8, 2));
        }
    }

    @Test
    void theOffsetsOfATopicThatIsNotNeededAreNotVisited() {
        var visited = new ArrayList<String>();
        var visitor =
                new CommittedOffsets.OffsetVisitor() {
                    @Override
                    public boolean needs(String topic) {
                        return topic.equals("local");
                    }

                    @Override
                    public void visit(String topic, int partition, long offset) {
                        visited.add(topic);
                    }
                };

        committedTo("local").offsets().forEach("g", visitor);
        committedTo("remote").offsets().forEach("g", visitor);

        assertThat(visited).hasSize(PARTITIONS).containsOnly("local");
    }

    @Test
    void readsTheOffsetsThatASnapshotHasInstalled() {
        try (var node = new ReplicaManagerFixture(directory)) {
            node.createTopic("t", 1);
            var table = new AtomicReference<>(new InMemoryMetadataStore().offsets());
            var lags = new GroupLagCalculator(node.replicaManager(), table::get, List::of);

            table.set(committedTo("t").offsets());

            assertThat(read(lags).partitions()).hasSize(1);
        }
    }

    /// After a restart, the first lookup in a log has to open it.
    @Test
    void repeatedCallsCoverAllPartitionsWithoutATimeBudget() {
        try (var node = new ReplicaManagerFixture(directory)) {
            node.createTopic("t", PARTITIONS);
            var lags =
                    new GroupLagCalculator(
                            node.replicaManager(),
                            committedTo("t")::offsets,
                            List::of,
                            0,
                            PARTITIONS,
                            false);

            var resultSizes = new ArrayList<Integer>();
            for (int i = 0; i < 6; i++) {
                resultSizes.add(read(lags).partitions().size());
            }

            assertThat(resultSizes).isSorted().doesNotContain(0).endsWith(PARTITIONS);
            assertThat(resultSizes.getFirst()).isLessThan(PARTITIONS);
        }
    }

    /// After a restart, the logs are opened on another thread before their shards use them.
    @Test
    void estimatesTheLagOfLogsThatWereOpenedInTheBackground() {
        var logs = LogDirectory.open(directory, Clock.system(), 64);
        var stopped = new ReplicaManagerFixture(List.of(DataDirs.of(logs)));
        Uuid id;
        try (logs;
                stopped) {
            id = stopped.createTopic("t", PARTITIONS);
            openLogs(stopped, id);
        }
        try (var node = new ReplicaManagerFixture(directory, stopped)) {
            openLogs(node, id);
            var lags =
                    new GroupLagCalculator(
                            node.replicaManager(),
                            committedTo("t")::offsets,
                            List::of,
                            0,
                            PARTITIONS,
                            true);

            assertThat(read(lags).partitions()).hasSize(PARTITIONS).anyMatch(GroupLag::isOffsetLag);
        }
    }

    private static void openLogs(ReplicaManagerFixture node, Uuid id) {
        for (int i = 0; i < PARTITIONS; i++) {
            var opened = new CompletableFuture<Void>();
            node.replicaManager()
                    .logManager()
                    .openAsync(
                            new TopicPartition("t", i),
                            id,
                            LogConfig.defaults(),
                            false,
                            () -> true,
                            () -> opened.complete(null));
            opened.orTimeout(10, TimeUnit.SECONDS).join();
        }
    }
}
