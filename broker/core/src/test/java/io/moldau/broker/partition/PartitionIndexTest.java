package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.log.LogConfig;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionIndexTest {
    @TempDir Path root;

    private static void onShard(Partition partition, Consumer<Partition> task) {
        CompletableFuture.runAsync(() -> task.accept(partition), partition::execute).join();
    }

    private static void awaitQueuedTasks(ReplicaManager replicas) {
        replicas.shards()
                .all()
                .forEach(shard -> CompletableFuture.runAsync(() -> {}, shard).join());
    }

    @Test
    void listsTheCompactedPartitionsThatAScanFinds() {
        var random = new Random(1);
        try (var fixture = new ReplicaManagerFixture(root)) {
            var replicas = fixture.replicaManager();
            for (int step = 0; step < 100; step++) {
                var name = "topic-" + random.nextInt(5);
                var config =
                        LogConfig.defaults()
                                .with(
                                        "cleanup.policy",
                                        random.nextBoolean() ? "compact" : "delete");
                var topic = replicas.image().topic(name);
                if (topic == null) {
                    fixture.createTopic(name, 2, config);
                } else if (random.nextBoolean()) {
                    fixture.reconfigure(name, config);
                } else {
                    fixture.apply(new DeleteTopic(topic.id()));
                }
                replicas.all().forEach(partition -> onShard(partition, Partition::log));
                awaitQueuedTasks(replicas);

                assertThat(replicas.index().compacted())
                        .containsExactlyInAnyOrderElementsOf(
                                replicas.all().stream()
                                        .filter(partition ->
                                                CompletableFuture.supplyAsync(
                                                                () ->
                                                                        partition
                                                                                .log()
                                                                                .config()
                                                                                .compacts(),
                                                                partition.shard())
                                                        .join())
                                        .toList());
            }
        }
    }

    @Test
    void checksTheTransactionsOfALeaderAgainOnlyAfterItsProducerStateMayHaveChanged() {
        try (var fixture = new ReplicaManagerFixture(root)) {
            var unchecked = fixture.replicaManager().index().withUncheckedTransactions();
            fixture.createTopic("orders", 1);
            var partition = fixture.partition("orders", 0);
            onShard(partition, Partition::log);
            onShard(partition, Partition::endOrphanedTransactions);
            assertThat(unchecked).isEmpty();

            onShard(partition, each -> each.log().activeProducers());
            awaitQueuedTasks(fixture.replicaManager());
            assertThat(unchecked).containsExactly(partition);

            onShard(partition, Partition::endOrphanedTransactions);
            assertThat(unchecked).isEmpty();

            var options = new AppendOptions(false, 1_000, false);
            onShard(
                    partition,
                    each -> each.append(ReplicaManagerFixture.batch("a"), options, _ -> {}));
            assertThat(unchecked).containsExactly(partition);
        }
    }
}
