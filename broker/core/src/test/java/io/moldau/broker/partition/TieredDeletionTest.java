package io.moldau.broker.partition;

import static io.moldau.broker.partition.AppendResponses.eventually;
import static io.moldau.broker.partition.ReplicationTestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.ReplicationTestCluster.Node;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.Outcome;
import io.moldau.proto.tiering.CommitSegment;
import io.moldau.proto.tiering.LogChange;
import io.moldau.proto.tiering.MoveStart;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieringChange;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a tiered partition whose leader has deleted its local copy of the offsets 0 to 3. The
/// follower keeps them, because it does not find their object.
class TieredDeletionTest {
    private static final RemoteSegment SEGMENT = RemoteSegment.newBuilder().setEndOffset(4).build();

    @TempDir Path root;
    private ReplicationTestCluster cluster;
    private Node leader;
    private Node follower;

    @BeforeEach
    void uploadAndDeleteOnTheLeader() {
        cluster =
                new ReplicationTestCluster(
                        root, ReplicationSettings.DEFAULT.withLagTimeMaxMs(3_600_000));
        leader = cluster.start(1);
        follower = cluster.start(2);
        commit(
                new MetadataCommand.RaiseFeatureLevel(
                        cluster.image().clusterId(), FeatureLevel.NEWEST));
        cluster.createTopic(1, 2);
        setTiered(true);
        cluster.fill(5);
        commit(LogChange.newBuilder().setCommit(CommitSegment.newBuilder().setSegment(SEGMENT)));
        leader.onShard(partition -> {
            partition.log().advanceLogStart(4);
            partition.replica().onLogStartAdvanced();
            return true;
        });
        cluster.fill(1); // The follower acknowledges it after it has learned the leader's start.
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aDeletionWaitsUntilTheFollowerHasDeletedItsOwnRecords() {
        follower.pauseMetadata();
        moveStart(2);

        var deleted = leader.deleteRecords(2, 200).join();

        assertThat(startOf(follower)).isZero();
        assertThat(deleted.error()).isEqualTo(Errors.REQUEST_TIMED_OUT);
    }

    @Test
    void deletedRecordsDoNotReappearAfterTieringIsDisabled() {
        follower.pauseMetadata();
        moveStart(2);
        var deleted = leader.deleteRecords(2, 20_000);
        follower.resumeMetadata();
        assertThat(deleted.join()).isEqualTo(new RecordDeletionResult(2, Errors.NONE));
        follower.disconnect();

        setTiered(false);
        cluster.fence(1);

        assertThat(cluster.metadata().leader()).isEqualTo(2);
        assertThat(startOf(follower)).isGreaterThanOrEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void disablingReportsNoDeletionThatTheNextLeaderWouldUndo(boolean isEnabledAgain) {
        follower.pauseMetadata();

        setTiered(false);
        setTiered(isEnabledAgain);

        assertThat(startOf(follower)).isZero();
        assertThat(leader.read(0).error()).isEqualTo(Errors.OFFSET_NOT_AVAILABLE);
        assertThat(leader.read(4).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void disablingDeletesTheRecordsOnEveryReplicaWithoutAFurtherWrite() {
        setTiered(false);

        eventually(() -> assertThat(leader.read(0).error()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE));
        assertThat(follower.<Long>onShard(partition -> partition.log().durableStartOffset()))
                .isEqualTo(4);
    }

    @Test
    void aFollowerJoinsTheIsrWithoutDeletedRecordsButWithUploadedOnes() {
        follower.close();
        cluster.fence(2);
        moveStart(2);

        var restarted = cluster.start(2);

        eventually(() -> assertThat(cluster.metadata().isr()).containsExactlyInAnyOrder(1, 2));
        assertThat(restarted.<Long>onShard(partition -> partition.log().durableStartOffset()))
                .isEqualTo(2);
    }

    private static long startOf(Node node) {
        return node.onShard(partition -> partition.log().logStartOffset());
    }

    private void setTiered(boolean isTiered) {
        commit(
                new MetadataCommand.AlterConfigs(
                        new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
                        List.of(
                                ConfigChange.set("remote.storage.enable", "" + isTiered),
                                ConfigChange.set("remote.log.delete.on.disable", "true")),
                        false));
    }

    private void moveStart(long offset) {
        commit(
                LogChange.newBuilder()
                        .setMoveStart(MoveStart.newBuilder().setOffset(offset).setOldest(SEGMENT)));
    }

    private void commit(LogChange.Builder change) {
        change.setTopicId(leader.partition().replica().view().tier().getTopicId())
                .setGeneration(1)
                .setLeaderEpoch(cluster.metadata().leaderEpoch());
        commit(
                new MetadataCommand.ChangeTiering(
                        TieringChange.newBuilder().setLog(change).build()));
    }

    private void commit(MetadataCommand command) {
        assertThat(cluster.apply(command)).isNotInstanceOf(Outcome.Rejected.class);
    }
}
