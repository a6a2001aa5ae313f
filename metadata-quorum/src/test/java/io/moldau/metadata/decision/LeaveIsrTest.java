package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.cluster;
import static io.moldau.metadata.Images.epoch;
import static io.moldau.metadata.Images.error;
import static io.moldau.metadata.Images.fence;
import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.isr;
import static io.moldau.metadata.Images.unfence;
import static io.moldau.metadata.PartitionImage.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.LeaveIsr;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class LeaveIsrTest {
    private static final boolean LOST = true;

    private ClusterImage image = cluster(3);

    private void topic(int minIsr, Integer... replicas) {
        var configs = Map.of("min.insync.replicas", Integer.toString(minIsr));
        image =
                after(
                        new CreateTopic(
                                "t",
                                id(99),
                                -1,
                                (short) -1,
                                List.of(List.of(replicas)),
                                configs,
                                0),
                        image);
    }

    private PartitionImage partition() {
        return Objects.requireNonNull(image.partition("t", 0));
    }

    private LeaveIsr leaveIsrCommand(int node, boolean lost) {
        return new LeaveIsr(node, epoch(node, image), id(99), 0, partition().leaderEpoch(), lost);
    }

    private void leaveIsr(int node, boolean lost) {
        image = after(leaveIsrCommand(node, lost), image);
    }

    @Test
    void aLeaderWithAFailedDiskIsReplacedImmediatelyFromTheIsr() {
        topic(1, 1, 2, 3);

        leaveIsr(1, LOST);

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(partition().leaderEpoch()).isEqualTo(1);
        assertThat(partition().isr()).containsExactly(2, 3);
    }

    @Test
    void aFollowerWithAFailedDiskOnlyLeavesTheIsr() {
        topic(1, 1, 2, 3);

        leaveIsr(3, !LOST);

        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().leaderEpoch()).isZero();
        assertThat(partition().isr()).containsExactly(1, 2);
        assertThat(partition().partitionEpoch()).isEqualTo(1);
    }

    /// Otherwise the leader would keep adding the follower back to the ISR, based on its
    /// acknowledgements of the lost records.
    @Test
    void aFollowerThatLostRecordsBumpsTheLeaderEpoch() {
        topic(1, 1, 2, 3);
        var leaderProposal = isr(id(99), 0, image, 1, 2, 3);

        leaveIsr(3, LOST);

        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().leaderEpoch()).isEqualTo(1);
        assertThat(partition().isr()).containsExactly(1, 2);
        assertThat(error(leaderProposal, image)).isEqualTo(Errors.FENCED_LEADER_EPOCH);
    }

    @Test
    void theOnlyReplicaKeepsLeadingInANewEpoch() {
        topic(1, 1);

        leaveIsr(1, LOST);

        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().isr()).containsExactly(1);
        assertThat(partition().leaderEpoch()).isEqualTo(1);
    }

    /// A full disk loses no records, so the remaining replica has all acknowledged records.
    @Test
    void theLastIsrMemberKeepsLeadingIfItLostNoRecords() {
        topic(2, 1, 2);
        image = after(fence(2, image), image);

        leaveIsr(1, !LOST);

        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().elr()).containsExactly(2);
        assertThat(partition().leaderEpoch()).isEqualTo(1);
    }

    @Test
    void theLastIsrMemberThatLostRecordsWaitsForAnElrMember() {
        topic(2, 1, 2);
        image = after(fence(2, image), image);

        leaveIsr(1, LOST);

        assertThat(partition().leader()).isEqualTo(NO_LEADER);
        assertThat(partition().elr()).containsExactly(2);
        image = after(unfence(2, image), image);
        assertThat(partition().leader()).isEqualTo(2);
    }

    /// Node 2 is in the ELR but was fenced when the leader failed. It takes over when the leader
    /// repeats the command.
    @Test
    void anElrMemberThatReturnsTakesOverWhenTheCommandIsRepeated() {
        topic(2, 1, 2);
        image = after(fence(2, image), image);
        leaveIsr(1, !LOST);
        image = after(unfence(2, image), image);
        assertThat(partition().leader()).isEqualTo(1);

        leaveIsr(1, !LOST);

        assertThat(partition().leader()).isEqualTo(2);
    }

    @Test
    void anElrMemberThatLostRecordsLeavesTheElr() {
        topic(2, 1, 2);
        image = after(fence(2, image), image);
        assertThat(partition().elr()).containsExactly(2);

        leaveIsr(2, !LOST);
        assertThat(partition().elr()).containsExactly(2);
        leaveIsr(2, LOST);

        assertThat(partition().elr()).isEmpty();
        assertThat(partition().leader()).isEqualTo(1);
    }

    @Test
    void hasNoEffectOnAnIntactReplicaOutsideTheIsr() {
        topic(1, 1, 2);
        image = after(fence(2, image), image);
        image = after(unfence(2, image), image);

        var decision = MetadataMachine.decide(leaveIsrCommand(2, !LOST), image);

        assertThat(decision.image()).isSameAs(image);
        assertThat(decision.outcome()).isEqualTo(new Outcome.IsrChanged(partition()));
    }

    @Test
    void rejectsStaleEpochsAndUnknownPartitions() {
        topic(1, 1, 2);
        var stale = leaveIsrCommand(1, LOST);
        leaveIsr(1, LOST);

        assertThat(error(stale, image)).isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(error(new LeaveIsr(2, 77, id(99), 0, 1, LOST), image))
                .isEqualTo(Errors.STALE_BROKER_EPOCH);
        assertThat(error(new LeaveIsr(2, epoch(2, image), id(98), 0, 1, LOST), image))
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
        assertThat(error(new LeaveIsr(2, epoch(2, image), id(99), 5, 1, LOST), image))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    /// Node 1 led alone, and has registered again after a loss. The other replicas are out of sync.
    private void restartLastLeader(int featureLevel) {
        image = after(new RaiseFeatureLevel("", featureLevel), image);
        topic(1, 1, 2, 3);
        image = after(isr(id(99), 0, image, 1), image);
        image = after(fence(2, image), image);
        image = after(fence(1, image), image);
        image = after(Images.node(1, 11, null, false), image);
    }

    private LeaveIsr lostLog(int node) {
        return new LeaveIsr(
                node, epoch(node, image), id(99), 0, partition().leaderEpoch(), true, true);
    }

    @Test
    void aLastLeaderWithoutItsLogWaitsForTheNextReplica() {
        restartLastLeader(FeatureLevel.REPLICA_REPAIRS.number());

        image = after(lostLog(1), image);
        image = after(unfence(1, image), image);

        assertThat(partition().leader()).isEqualTo(NO_LEADER);
        assertThat(after(unfence(2, image), image).partition("t", 0).leader()).isEqualTo(2);
    }

    @Test
    void aLastLeaderWithoutItsLogDoesNotWaitForARemovedNode() {
        restartLastLeader(FeatureLevel.REPLICA_REPAIRS.number());
        image = after(new UnregisterNode(2), image);

        image = after(lostLog(1), image);

        assertThat(partition().leader()).isEqualTo(3);
    }

    @Test
    void theReportOfALostLogIsRejectedBelowItsFeatureLevel() {
        restartLastLeader(12);

        assertThat(error(lostLog(1), image)).isEqualTo(Errors.UNSUPPORTED_VERSION);
    }
}
