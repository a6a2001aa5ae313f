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
    private ReplicationRig rig;

    @BeforeEach
    void open() {
        rig = new ReplicationRig(root, ReplicationSettings.DEFAULT);
        rig.start(1);
    }

    @AfterEach
    void close() {
        rig.close();
    }

    @Test
    void aReplicaNeverGoesBackToAnEarlierEpoch() {
        // given
        rig.start(2);
        rig.createTopic(1, 2);
        rig.fence(2);
        rig.fence(1);
        var partition = rig.node(1).partition();
        var epochs = new ArrayList<Integer>();
        Runnable look =
                () ->
                        partition
                                .shard()
                                .execute(() -> epochs.add(partition.replica().leaderEpoch()));
        var busy = new CountDownLatch(1);
        partition.shard().execute(() -> awaitIt(busy));
        partition.shard().execute(partition.replica()::tick);
        look.run();

        // when
        rig.unfence(1);
        look.run();
        rig.fence(1);
        look.run();
        rig.unfence(1);
        look.run();
        busy.countDown();

        // then
        List<Integer> seen = rig.node(1).ask(_ -> epochs);
        assertThat(seen).hasSize(4).isSorted().endsWith(rig.metadata().leaderEpoch());
    }

    private static void awaitIt(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
