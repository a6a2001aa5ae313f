package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.machine.MetadataMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that starts after an unclean shutdown, with four logs to recover.
class RecoveryTest {
    private static final Uuid ORDERS = new Uuid(5, 6);
    private static final int PARTITIONS = 4;

    @TempDir Path root;
    private final FaultyDisk disk = new FaultyDisk();
    private final Shards shards = Shards.start(2, "recovery-test", Clock.system());
    private ClusterImage image = ClusterImage.empty();
    private DataDir directory;
    private LogManager logManager;
    private ReplicaManager replicaManager;

    @BeforeEach
    void leaveLogsThatWereNotFlushed() {
        var killed = LogDirectory.open(root, Clock.system(), 64);
        for (int i = 0; i < PARTITIONS; i++) {
            killed.openLog(orders(i), ORDERS, LogConfig.defaults())
                    .append(
                            ReplicaManagerFixture.batch("one", "two"),
                            AppendMode.CLIENT,
                            0,
                            System.currentTimeMillis());
        }
        killed.abandon();
        apply(new MetadataCommand.SetClusterId("recovery-cluster-00001"));
        var endpoint = new NodeEndpoint("PLAINTEXT", "host", 9092, SecurityProtocol.PLAINTEXT);
        apply(
                MetadataCommand.RegisterNode.standalone(
                        1, Uuid.randomUuid(), new Uuid(0, 1), List.of(endpoint), null, 100_000));
        long nodeEpoch = Objects.requireNonNull(image.node(1)).nodeEpoch();
        apply(new MetadataCommand.UnfenceNode(1, nodeEpoch));
        apply(
                MetadataCommand.CreateTopic.withAutomaticPlacement(
                        "orders", ORDERS, PARTITIONS, 1, Map.of(), 7));
    }

    private static TopicPartition orders(int index) {
        return new TopicPartition("orders", index);
    }

    private void apply(MetadataCommand command) {
        var before = image;
        image = MetadataMachine.decide(command, image).image().at(before.appliedIndex() + 1);
        if (replicaManager != null) {
            replicaManager.onPublished(before, image);
        }
    }

    private void start() {
        directory =
                DataDir.of(
                        LogDirectory.open(root, disk, Clock.system(), 64),
                        disk,
                        DiskSpaceThresholds.NONE,
                        0);
        logManager = new LogManager(List.of(directory), AssignedReplicas.inMemory());
        replicaManager =
                new ReplicaManager(
                        1,
                        shards,
                        logManager,
                        Clock.system(),
                        _ -> LogConfig.defaults(),
                        (_, _) -> 1);
        replicaManager.setRecoveryThreads(2);
        replicaManager.start(image);
    }

    @AfterEach
    void close() {
        disk.unblockAllOpens();
        shards.close();
        if (directory != null) {
            logManager.close();
            directory.close();
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(assertion);
    }

    private long logEnd(int index) {
        var partition =
                ((PartitionLookup.Found) replicaManager.findLeader(orders(index), -1)).partition();
        return CompletableFuture.supplyAsync(
                        () -> partition.query(log -> log.logEndOffset(), -1L), partition.shard())
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }

    @Test
    void recoversEveryLogWithoutAnyRequest() {
        // when
        start();

        // then
        eventually(() -> assertThat(logManager.recovery().progressMessage()).isEmpty());
        assertThat(logManager.recovery().remainingLogs(directory)).isZero();
        var logs = Objects.requireNonNull(directory.logs());
        assertThat(IntStream.range(0, PARTITIONS).mapToLong(i -> logs.bytesToRecover(orders(i))))
                .containsOnly(0L);
        assertThat(logEnd(3)).isEqualTo(2);
    }

    @Test
    void reportsTheRemainingLogs() {
        // given
        disk.blockOpens(root.resolve("orders-2"));

        // when
        start();

        // then
        eventually(() -> assertThat(logManager.recovery().remainingLogs(directory)).isEqualTo(1));
        eventually(() ->
                assertThat(logManager.recovery().progressMessage())
                        .startsWith("Recovering logs after an unclean shutdown: 1 remaining, "));
        disk.unblockOpens(root.resolve("orders-2"));
        eventually(() -> assertThat(logManager.recovery().progressMessage()).isEmpty());
    }

    /// The log of a topic that is deleted during recovery must not be created again.
    @Test
    void leavesNoFilesOfATopicDeletedDuringRecovery() {
        // given
        IntStream.range(0, PARTITIONS).forEach(i -> disk.blockOpens(root.resolve("orders-" + i)));
        start();

        // when
        apply(new MetadataCommand.DeleteTopic(ORDERS));
        IntStream.range(0, PARTITIONS).forEach(i -> disk.unblockOpens(root.resolve("orders-" + i)));

        // then
        eventually(() -> assertThat(logManager.recovery().progressMessage()).isEmpty());
        eventually(
                () -> assertThat(Objects.requireNonNull(directory.logs()).partitions()).isEmpty());
    }

    /// A topic that is recreated with the same name does not wait for the old topic's recovery.
    @Test
    void aTopicRecreatedDuringRecoveryStartsEmpty() {
        // given
        disk.blockOpens(root.resolve("orders-1"));
        start();

        // when
        apply(new MetadataCommand.DeleteTopic(ORDERS));
        apply(
                MetadataCommand.CreateTopic.withAutomaticPlacement(
                        "orders", new Uuid(7, 8), PARTITIONS, 1, Map.of(), 7));
        disk.unblockOpens(root.resolve("orders-1"));

        // then
        eventually(() -> assertThat(logEnd(1)).isZero());
        assertThat(logManager.recovery().isPending(orders(1))).isFalse();
    }

    /// A follower resumes replication once its log is recovered.
    @Test
    void aReplicaFollowsOnceItsLogIsRecovered() {
        try (var cluster =
                new ReplicationTestCluster(root.resolve("rig"), ReplicationSettings.DEFAULT)) {
            // given
            cluster.start(1);
            cluster.start(2);
            cluster.createTopic(1, 2);
            assertThat(cluster.node(1).produce(true, "a", "b"))
                    .succeedsWithin(Duration.ofSeconds(20));
            var killed = cluster.diskImageOf(2);
            cluster.node(2).close();
            cluster.fence(2);
            killed.restore();
            var partitionDirectory =
                    cluster.directoryOf(2).resolve(ReplicationTestCluster.TOPIC + "-0");

            // when
            cluster.disk(2).blockOpens(partitionDirectory);
            cluster.start(2);
            assertThat(cluster.node(1).produce(false, "c")).succeedsWithin(Duration.ofSeconds(20));

            // then
            assertThat(cluster.node(2).recoveryStatus()).contains("1 remaining");
            assertThat(cluster.metadata().isr()).containsExactly(1);
            cluster.disk(2).unblockOpens(partitionDirectory);
            eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2));
            eventually(() -> assertThat(cluster.node(2).values()).containsExactly("a", "b", "c"));
        }
    }
}
