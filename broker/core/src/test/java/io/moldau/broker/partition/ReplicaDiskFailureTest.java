package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.errorOf;
import static io.moldau.broker.partition.AppendResponses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.disk.FaultyDisk;
import io.moldau.broker.partition.append.LeaderAppender;
import io.moldau.broker.replication.ReplicationSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three replicas, one of which has a failed or full disk.
class ReplicaDiskFailureTest {
    private static final DiskSpaceThresholds WATERMARKS =
            new DiskSpaceThresholds(1_000, 500, 1_250);

    @TempDir Path root;
    private ReplicationTestCluster cluster;

    @BeforeEach
    void open() {
        cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT);
        cluster.setDiskWatermarks(WATERMARKS);
        for (int id = 1; id <= 3; id++) {
            cluster.start(id);
        }
        cluster.createTopic(1, 2, 3);
        assertThat(errorOf(cluster.node(1).produce(true, "a"))).isEqualTo(Errors.NONE);
    }

    @AfterEach
    void close() {
        for (int id = 1; id <= 3; id++) {
            cluster.disk(id).clearError(cluster.directoryOf(id));
        }
        cluster.close();
    }

    @Test
    void aLeaderWithAFailedDiskIsReplacedAndRejoinsAsAFollower() {
        cluster.disk(1).injectError(cluster.directoryOf(1), FaultyDisk.IO_ERROR);
        assertThat(errorOf(cluster.node(1).produce(true, "rejected")))
                .isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        eventually(() -> assertThat(cluster.metadata().leader()).isEqualTo(2));
        assertThat(cluster.metadata().isr()).containsExactly(2, 3);
        eventually(() ->
                assertThat(errorOf(cluster.node(2).produce(true, "b"))).isEqualTo(Errors.NONE));

        cluster.disk(1).clearError(cluster.directoryOf(1));
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(cluster.node(1).values()).containsExactly("a", "b");
    }

    @Test
    void anErrorThrownByAnAppendFailsTheProduceAndThePartitionRecovers() {
        cluster.disk(1).injectError(cluster.directoryOf(1), FaultyDisk.MISSING_LIBRARY);

        assertThat(errorOf(cluster.node(1).produce(true, "rejected")))
                .isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        cluster.disk(1).clearError(cluster.directoryOf(1));
        eventually(() ->
                assertThat(errorOf(cluster.node(cluster.metadata().leader()).produce(true, "b")))
                        .isEqualTo(Errors.NONE));
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
    }

    @Test
    void delayedRequestsGetTheCauseWhenTheLeadersDiskFails() {
        var leader = cluster.node(1);
        leader.disconnect();
        var producer = leader.produce(true, "b");
        var deletion = leader.deleteRecords(1, 10_000);

        var _ =
                leader.onShard(partition -> {
                    partition
                            .replica()
                            .logHandle()
                            .fail(new UncheckedIOException("no such device", new IOException()));
                    return true;
                });

        assertThat(AppendResponses.of(producer))
                .isEqualTo(LeaderAppender.storageFailure("no such device"));
        assertThat(deletion.join().error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aFollowerWithAFailedDiskDoesNotBlockProducers() {
        cluster.disk(3).injectError(cluster.directoryOf(3), FaultyDisk.IO_ERROR);

        assertThat(errorOf(cluster.node(1).produce(true, "b"))).isEqualTo(Errors.NONE);

        assertThat(cluster.metadata().isr()).containsExactly(1, 2);
        assertThat(cluster.metadata().leader()).isEqualTo(1);
        cluster.disk(3).clearError(cluster.directoryOf(3));
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(cluster.node(3).values()).containsExactly("a", "b");
    }

    @Test
    void theLastInSyncReplicaResumesInANewEpochWhenItsDiskRecovers() {
        cluster.fence(2);
        cluster.fence(3);
        int epoch = cluster.metadata().leaderEpoch();
        cluster.disk(1).injectError(cluster.directoryOf(1), FaultyDisk.IO_ERROR);
        assertThat(errorOf(cluster.node(1).produce(true, "rejected")))
                .isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        eventually(() -> assertThat(cluster.metadata().leaderEpoch()).isEqualTo(epoch + 1));

        cluster.disk(1).clearError(cluster.directoryOf(1));

        eventually(() ->
                assertThat(errorOf(cluster.node(1).produce(true, "b"))).isEqualTo(Errors.NONE));
        assertThat(cluster.metadata().leader()).isEqualTo(1);
        assertThat(cluster.node(1).values()).containsExactly("a", "b");
    }

    /// Low disk space rejects producers only. A follower keeps replicating as long as it has any
    /// space.
    @Test
    void aFollowerOnADiskThatIsNearlyFullStaysInSync() {
        cluster.disk(3).setUsable(900);
        eventually(() -> assertThat(cluster.node(3).isLowOnDiskSpace()).isTrue());

        assertThat(errorOf(cluster.node(1).produce(true, "b"))).isEqualTo(Errors.NONE);

        assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3);
    }

    @Test
    void aFollowerOnAFullDiskLeavesTheIsrAndRejoinsAutomatically() {
        cluster.disk(3).setUsable(400);
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2));
        assertThat(errorOf(cluster.node(1).produce(true, "b"))).isEqualTo(Errors.NONE);

        cluster.disk(3).setUsable(5_000);

        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
        assertThat(cluster.node(3).values()).containsExactly("a", "b");
    }

    @Test
    void aLeaderOnAFullDiskResigns() {
        cluster.disk(1).setUsable(400);

        eventually(() -> assertThat(cluster.metadata().leader()).isEqualTo(2));
        eventually(() ->
                assertThat(errorOf(cluster.node(2).produce(true, "b"))).isEqualTo(Errors.NONE));
        assertThat(cluster.metadata().isr()).containsExactly(2, 3);
    }

    /// If all disks are full, the last ISR member keeps serving consumers, and leadership does not
    /// move back and forth.
    @Test
    void ifAllDisksAreFullTheLastReplicaStaysLeaderAndAllRejoinLater() {
        for (int id = 1; id <= 3; id++) {
            cluster.disk(id).setUsable(400);
        }
        eventually(() -> assertThat(cluster.metadata().isr()).hasSize(1));
        int last = cluster.metadata().leader();
        eventually(() -> assertThat(cluster.node(last).isLowOnDiskSpace()).isTrue());
        assertThat(errorOf(cluster.node(last).produce(true, "rejected")))
                .isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(cluster.node(last).values()).containsExactly("a");

        for (int id = 1; id <= 3; id++) {
            cluster.disk(id).setUsable(5_000);
        }

        eventually(() -> assertThat(cluster.metadata().isr()).containsExactly(1, 2, 3));
        eventually(() ->
                assertThat(errorOf(cluster.node(cluster.metadata().leader()).produce(true, "b")))
                        .isEqualTo(Errors.NONE));
    }
}
