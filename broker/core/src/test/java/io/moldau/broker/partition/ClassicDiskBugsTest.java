package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.log.AppendResult;
import io.moldau.log.AppendResult.Appended;
import io.moldau.log.AppendResult.Duplicate;
import io.moldau.log.AppendResult.Rejected;
import io.moldau.log.batch.TestBatches;
import io.moldau.metadata.PartitionImage;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reproduces, with real logs, known bugs of other systems in which disks and leaders failed
/// together: classic bugs 12, 17 and 18 in `docs/internals/bugs-of-other-systems.md`.
class ClassicDiskBugsTest {
    private static final String SEGMENT =
            ReplicationTestCluster.TOPIC + "-0/00000000000000000000.log";
    private static final long PRODUCER = 77;

    @TempDir Path root;
    private ReplicationTestCluster cluster;

    @BeforeEach
    void open() {
        cluster = new ReplicationTestCluster(root, ReplicationSettings.DEFAULT);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static void assertAcknowledged(CompletableFuture<AppendResult> response) {
        assertThat(AppendResponses.of(response)).isInstanceOf(Appended.class);
    }

    private static AppendResult send(
            ReplicationTestCluster.Node leader, int sequence, int records) {
        var batch = TestBatches.batch().producer(PRODUCER, 0, sequence).records(records).build();
        return AppendResponses.of(leader.produce(true, 10_000, batch));
    }

    private void awaitIsr(Integer... nodes) {
        eventually(() -> assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(nodes));
    }

    /// Classic bug 12: the produce response was lost when the leader failed. The next leader has
    /// the producer state from the records that it replicated as a follower.
    @Test
    void aRetryAtTheNextLeaderReturnsTheOriginalOffset() {
        // given
        var first = cluster.start(1);
        var second = cluster.start(2);
        cluster.createTopic(1, 2);
        send(first, 0, 3);
        send(first, 3, 2);
        cluster.fence(1);

        // when
        var oldest = send(second, 0, 3);
        var newest = send(second, 3, 2);

        // then
        assertThat(oldest).isEqualTo(new Duplicate(0, 2, -1));
        assertThat(newest).isEqualTo(new Duplicate(3, 4, -1));
        assertThat(second.logEndOffset()).isEqualTo(5);
        assertThat(((Rejected) send(second, 6, 1)).error())
                .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(send(second, 5, 1)).isInstanceOf(Appended.class);
    }

    /// Classic bug 12: a client has up to five batches in flight per node. It sent five more to the
    /// next leader before it learned that those sent to the previous leader must be retried.
    @Test
    void theOldestOfTenInFlightBatchesIsStillDeduplicated() {
        // given
        var first = cluster.start(1);
        var second = cluster.start(2);
        cluster.createTopic(1, 2);
        for (int i = 0; i < 5; i++) {
            send(first, i, 1);
        }
        cluster.fence(1);
        for (int i = 5; i < 10; i++) {
            send(second, i, 1);
        }

        // when
        var retries = IntStream.range(0, 5).mapToObj(i -> send(second, i, 1)).toList();

        // then
        assertThat(retries)
                .isEqualTo(IntStream.range(0, 5).mapToObj(i -> new Duplicate(i, i, -1)).toList());
    }

    /// Classic bug 12: the next leader has restarted in between. It rebuilds the producer state
    /// from a snapshot and the later records, or from the records alone.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRetryAtARestartedLeaderReturnsTheOriginalOffset(boolean cleanShutdown) {
        // given
        var first = cluster.start(1);
        var second = cluster.start(2);
        cluster.createTopic(1, 2);
        send(first, 0, 3);
        var killed = cluster.diskImageOf(2);
        second.close();
        cluster.fence(2);
        if (!cleanShutdown) {
            killed.restore();
        }
        var restarted = cluster.start(2);
        awaitIsr(1, 2);
        send(first, 3, 2);
        cluster.fence(1);

        // when
        var beforeTheRestart = send(restarted, 0, 3);
        var afterIt = send(restarted, 3, 2);

        // then
        assertThat(beforeTheRestart).isEqualTo(new Duplicate(0, 2, -1));
        assertThat(afterIt).isEqualTo(new Duplicate(3, 4, -1));
        assertThat(restarted.logEndOffset()).isEqualTo(5);
    }

    /// Classic bug 17: recovery after a kill finds a flipped bit in the middle of a minority's log.
    /// The corrupt node does not become the leader, even if it is the only live node, and
    /// replicates the lost records from its peers.
    @Test
    void aFlippedBitIsRepairedFromThePeers() {
        repairsFromItsPeers(disk -> {
            var bytes = disk.bytes(SEGMENT);
            bytes[bytes.length / 2] ^= 4;
            return disk.with(SEGMENT, bytes);
        });
    }

    /// Classic bug 17: the second half of the segment file is lost.
    @Test
    void aTruncatedSegmentIsRepairedFromThePeers() {
        repairsFromItsPeers(disk -> {
            var bytes = disk.bytes(SEGMENT);
            return disk.with(SEGMENT, Arrays.copyOf(bytes, bytes.length / 2));
        });
    }

    private void repairsFromItsPeers(UnaryOperator<DiskImage> corrupt) {
        // given
        cluster.setMinIsr(2);
        var first = cluster.start(1);
        cluster.start(2);
        var third = cluster.start(3);
        cluster.createTopic(3, 1, 2);
        var values = IntStream.range(0, 20).mapToObj(i -> "value-" + i).toList();
        values.forEach(value -> assertAcknowledged(third.produce(true, value)));
        var disk = cluster.diskImageOf(3);
        third.close();
        cluster.fence(3);
        corrupt.apply(disk).restore();

        // when
        var corruptNode = cluster.start(3, false);

        // then
        awaitIsr(1, 2, 3);
        assertThat(cluster.metadata().leader()).isEqualTo(1);
        assertThat(corruptNode.values()).isEqualTo(values);
        assertThat(cluster.diskImageOf(3).bytes(SEGMENT))
                .isEqualTo(cluster.diskImageOf(1).bytes(SEGMENT));
        assertThat(first.values()).isEqualTo(values);
    }

    /// Classic bug 17: the other replicas are down when the corrupt node restarts. It lacks
    /// committed records, so it does not become the leader, even though the partition stays
    /// offline.
    @Test
    void aCorruptNodeIsNotElectedEvenIfItIsTheOnlyLiveNode() {
        // given
        cluster.setMinIsr(2);
        var first = cluster.start(1);
        cluster.start(2);
        cluster.start(3).close();
        cluster.createTopic(1, 2);
        assertAcknowledged(first.produce(true, "a"));
        assertAcknowledged(first.produce(true, "b"));
        var disk = cluster.diskImageOf(1);
        cluster.fence(2);
        first.close();
        cluster.fence(1);
        var bytes = disk.bytes(SEGMENT);
        disk.with(SEGMENT, Arrays.copyOf(bytes, bytes.length - 1)).restore();

        // when
        var corruptNode = cluster.start(1, false);
        int leaderWithoutPeers = cluster.metadata().leader();
        cluster.unfence(2);

        // then
        assertThat(leaderWithoutPeers).isEqualTo(PartitionImage.NO_LEADER);
        assertThat(cluster.metadata().leader()).isEqualTo(2);
        awaitIsr(1, 2);
        assertThat(corruptNode.values()).containsExactly("a", "b");
    }

    /// Classic bug 17: the process was only killed, so the node registers without reporting data
    /// loss. However, its log ends below its checkpointed high watermark.
    @Test
    void aNodeThatLacksCommittedRecordsAfterAKillResigns() {
        // given
        cluster.setMinIsr(2);
        var first = cluster.start(1);
        cluster.start(2);
        cluster.createTopic(1, 2);
        assertAcknowledged(first.produce(true, "a"));
        assertAcknowledged(first.produce(true, "b"));
        var disk = cluster.diskImageOf(1);
        cluster.fence(2);
        first.close();
        cluster.fence(1);
        var bytes = disk.bytes(SEGMENT);
        disk.with(SEGMENT, Arrays.copyOf(bytes, bytes.length - 1)).restore();

        // when
        var corruptNode = cluster.start(1);
        eventually(
                () -> assertThat(cluster.metadata().leader()).isEqualTo(PartitionImage.NO_LEADER));
        cluster.unfence(2);

        // then
        eventually(() -> assertThat(cluster.metadata().leader()).isEqualTo(2));
        awaitIsr(1, 2);
        assertThat(corruptNode.values()).containsExactly("a", "b");
    }

    /// The log of a stopping node fails without a disk error, and the disk of the last in-sync
    /// replica is then rolled back. The first node has lost nothing, so the partition waits for it.
    @Test
    void aLogThatFailsWithoutADiskErrorStaysEligible() {
        // given
        cluster.setMinIsr(2);
        var first = cluster.start(1);
        var second = cluster.start(2);
        cluster.createTopic(1, 2);
        assertAcknowledged(first.produce(true, "a"));
        var olderDisk = cluster.diskImageOf(2);
        assertAcknowledged(first.produce(true, "b"));
        cluster.fence(1);
        eventually(() ->
                assertThat(first.<Boolean>onShard(each -> each.replica().isLeader())).isFalse());

        // when
        var _ =
                first.onShard(partition -> {
                    partition.fail(new RejectedExecutionException("the executor is closed"));
                    return true;
                });
        first.close();
        second.close();
        olderDisk.restore();
        var rolledBack = cluster.start(2, false);

        // then
        assertThat(cluster.metadata().leader()).isEqualTo(PartitionImage.NO_LEADER);
        cluster.start(1);
        awaitIsr(1, 2);
        assertThat(rolledBack.values()).containsExactly("a", "b");
    }

    /// Classic bug 18: one node is partitioned, one is paused, and the third loses power with
    /// records that no disk has synced. Only the paused node still has them. The partition has no
    /// leader until that node is back, and then no acknowledged record is missing.
    @Test
    void unsyncedLossTogetherWithAPauseLosesNothing() {
        // given
        cluster.setMinIsr(2);
        var first = cluster.start(1);
        var second = cluster.start(2);
        var third = cluster.start(3);
        cluster.createTopic(1, 2, 3);
        assertAcknowledged(first.produce(true, "a"));
        var synced = cluster.diskImageOf(2);
        third.disconnect();
        cluster.fence(3);
        assertAcknowledged(first.produce(true, "b", "c"));

        // when
        cluster.fence(1); // The node is paused and stops sending heartbeats.
        second.close();
        cluster.fence(2);
        synced.restore();
        var truncatedNode = cluster.start(2, false);
        third.close();
        var behind = cluster.start(3);
        int withoutThePaused = cluster.metadata().leader();
        cluster.unfence(1);

        // then
        assertThat(withoutThePaused).isEqualTo(PartitionImage.NO_LEADER);
        assertThat(cluster.metadata().leader()).isEqualTo(1);
        awaitIsr(1, 2, 3);
        for (var node : List.of(first, truncatedNode, behind)) {
            assertThat(node.values()).containsExactly("a", "b", "c");
        }
    }

    /// Classic bug 18: the leader's machine crashes and restarts before the failure is detected.
    /// Its log lacks acknowledged records, so another replica becomes the leader.
    @Test
    void aLeaderThatLostItsTailWhileAFollowerIsPartitionedIsReplaced() {
        // given
        cluster.setMinIsr(2);
        var first = cluster.start(1);
        cluster.start(2);
        var third = cluster.start(3);
        cluster.createTopic(1, 2, 3);
        assertAcknowledged(first.produce(true, "a"));
        var synced = cluster.diskImageOf(1);
        third.disconnect();
        cluster.fence(3);
        assertAcknowledged(first.produce(true, "b"));

        // when
        first.close();
        synced.restore();
        var restarted = cluster.start(1, false);

        // then
        assertThat(cluster.metadata().leader()).isEqualTo(2);
        awaitIsr(1, 2);
        assertThat(restarted.values()).containsExactly("a", "b");
    }
}
