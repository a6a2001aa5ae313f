package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.errorOf;
import static io.moldau.broker.partition.AppendResponses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.FaultyDisk.DiskCall;
import io.moldau.broker.replication.ReplicationSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks which thread blocks on the disk when a log is opened. A blocked shard thread would delay
/// all partitions of the shard.
class AsyncLogOpenerTest {
    @TempDir Path root;
    private final Queue<DiskCall> diskOperations = new ConcurrentLinkedQueue<>();
    private ReplicationTestCluster cluster;

    @BeforeEach
    void open() {
        cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private List<DiskCall> operationsOnShardThreads(int node) {
        return diskOperations.stream()
                .filter(operation -> operation.thread().startsWith("node-" + node))
                .toList();
    }

    @Test
    void aNewPartitionDirectoryIsCreatedOffTheShardThread() {
        // given
        cluster.start(1);
        cluster.disk(1).observe(diskOperations::add);

        // when
        cluster.createTopic(1);

        // then
        var directory = cluster.directoryOf(1).resolve(ReplicationTestCluster.TOPIC + "-0");
        eventually(() -> assertThat(directory.resolve("partition.metadata")).exists());
        eventually(() ->
                assertThat(cluster.node(1).<Long>onShard(Partition::logStartOffset)).isZero());
        assertThat(operationsOnShardThreads(1)).isEmpty();
    }

    @Test
    void aNewLeadersLogIsCreatedOffTheShardThread() {
        cluster.start(1);
        cluster.start(2);
        cluster.disk(1).observe(diskOperations::add);

        cluster.createTopic(1, 2);

        eventually(() ->
                assertThat(cluster.node(1).<Long>onShard(Partition::logStartOffset)).isZero());
        assertThat(operationsOnShardThreads(1))
                .filteredOn(operation -> operation.method().equals("list"))
                .isEmpty();
    }

    @Test
    void periodicChecksDoNotCreateANewLeadersLog() {
        cluster.start(1);
        cluster.start(2);
        cluster.disk(1).observe(diskOperations::add);
        var created = new CompletableFuture<Partition>();
        for (var shard : cluster.node(1).shards().all()) {
            shard.execute(() -> {
                var partition = created.join();
                if (partition.shard().equals(shard)) {
                    partition.replica().tick();
                    partition.endOrphanedTransactions();
                }
            });
        }

        cluster.createTopic(1, 2);
        created.complete(cluster.node(1).partition());

        eventually(() ->
                assertThat(cluster.node(1).<Long>onShard(Partition::logStartOffset)).isZero());
        assertThat(operationsOnShardThreads(1))
                .filteredOn(operation -> operation.method().equals("list"))
                .isEmpty();
    }

    @Test
    void aRequestFindsTheLeaderOfANewPartitionBeforeItsLogExists() {
        cluster.start(1);
        cluster.start(2);
        var released = new CompletableFuture<Void>();
        cluster.node(1).shards().all().forEach(shard -> shard.execute(released::join));
        cluster.createTopic(1, 2);
        var partition = cluster.node(1).partition();

        var isLeader =
                CompletableFuture.supplyAsync(partition.replica()::isLeader, partition.shard());
        released.complete(null);

        assertThat(isLeader.join()).isTrue();
    }

    @Test
    void aFollowersLogIsOpenedOffTheShardThread() {
        // given
        cluster.start(1);
        cluster.start(2);
        cluster.createTopic(1, 2);
        assertThat(errorOf(cluster.node(1).produce(true, "a"))).isEqualTo(Errors.NONE);
        cluster.node(2).close();
        cluster.fence(2);
        cluster.disk(2).observe(diskOperations::add);

        // when
        cluster.start(2);

        // then
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2));
        assertThat(operationsOnShardThreads(2))
                .filteredOn(operation -> operation.method().equals("list"))
                .isEmpty();
    }
}
