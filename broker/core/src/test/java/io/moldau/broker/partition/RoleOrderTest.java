package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.ReplicationSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica applies metadata on its shard thread. On a busy shard, several updates are still
/// queued when the replica reads the latest one.
class RoleOrderTest {
    @TempDir Path root;
    private ReplicationTestCluster cluster;

    @BeforeEach
    void open() {
        cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT);
        cluster.start(1);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aReplicaNeverGoesBackToAnEarlierEpoch() {
        // given
        cluster.start(2);
        cluster.createTopic(1, 2);
        cluster.fence(2);
        cluster.fence(1);
        var partition = cluster.node(1).partition();
        var epochs = new ArrayList<Integer>();
        Runnable recordEpoch =
                () ->
                        partition
                                .shard()
                                .execute(() -> epochs.add(partition.replica().leaderEpoch()));
        var busy = new CountDownLatch(1);
        partition.shard().execute(() -> awaitLatch(busy));
        partition.shard().execute(partition.replica()::tick);
        recordEpoch.run();

        // when
        cluster.unfence(1);
        recordEpoch.run();
        cluster.fence(1);
        recordEpoch.run();
        cluster.unfence(1);
        recordEpoch.run();
        busy.countDown();

        // then
        List<Integer> seen = cluster.node(1).onShard(_ -> epochs);
        assertThat(seen).hasSize(4).isSorted().endsWith(cluster.metadata().leaderEpoch());
    }

    private static void awaitLatch(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
