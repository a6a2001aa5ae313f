package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.eventually;
import static io.moldau.broker.partition.ReplicationTestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.log.AppendResult;
import io.moldau.metadata.BalancerCommand.Move;
import io.moldau.metadata.BalancerCommand.MoveReplicas;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MoveThrottleTest {
    private static final int BATCHES = 20;
    private static final int BATCH_BYTES = 50_000;
    private static final String VALUE = "x".repeat(BATCH_BYTES);

    @TempDir Path root;
    private ReplicationTestCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    /// Fills a partition with one replica, which is fewer than `min.insync.replicas`.
    private ReplicationTestCluster.Node fill(long bytesPerSecond) {
        cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT);
        cluster.setQuotas(
                new ReplicationQuotas(
                        _ -> Map.of(),
                        () -> Long.MAX_VALUE,
                        () -> Long.MAX_VALUE,
                        () -> bytesPerSecond));
        var leader = cluster.start(1);
        cluster.apply(
                new MetadataCommand.RaiseFeatureLevel(
                        cluster.image().clusterId(), FeatureLevel.NEWEST));
        // A follower that starts at a lower level reconnects at its next tick, and the throttle
        // exempts only the writes since the last connection.
        cluster.start(2);
        cluster.setMinIsr(2);
        cluster.createTopic(1);
        for (int i = 0; i < BATCHES; i++) {
            AppendResponses.of(leader.produce(true, VALUE));
        }
        return leader;
    }

    private void moveToSecondNode() {
        var id = new PartitionId(cluster.image().topic(TOPIC).id(), 0);
        var move = new Move(id, cluster.metadata().partitionEpoch(), List.of(2), MoveReason.DRAIN);
        cluster.apply(new MetadataCommand.ChangeBalancer(new MoveReplicas(List.of(move))));
    }

    @Test
    void anOperatorsReassignmentIsNotThrottled() {
        fill(1);

        cluster.apply(
                new AlterReassignments(List.of(new Reassignment(TOPIC, 0, List.of(2))), true));

        eventually(() -> assertThat(cluster.metadata().replicas()).containsExactly(2));
    }

    @Test
    void anAddedReplicaIsCopiedAtTheThrottledRate() {
        fill(2L * BATCHES * BATCH_BYTES);

        long startNanos = System.nanoTime();
        moveToSecondNode();
        eventually(() -> assertThat(cluster.metadata().replicas()).containsExactly(2));

        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
                .isGreaterThan(300);
    }

    @Test
    void aMovingPartitionAcceptsWritesAndItsNewReplicaKeepsPaceWithThem() {
        // given
        var leader = fill(1);
        moveToSecondNode();
        eventually(() -> assertThat(cluster.node(2).logEndOffset()).isOne());

        // when
        for (int i = 0; i < 10; i++) {
            assertThat(AppendResponses.of(leader.produce(true, VALUE)))
                    .isInstanceOf(AppendResult.Appended.class);
        }

        // then
        eventually(() -> assertThat(cluster.node(2).logEndOffset()).isEqualTo(11));
        assertThat(cluster.metadata().isr()).containsExactly(1);
    }
}
