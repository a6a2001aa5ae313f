package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.cluster;
import static io.moldau.metadata.Images.epoch;
import static io.moldau.metadata.Images.error;
import static io.moldau.metadata.Images.fence;
import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.isr;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.unfence;
import static io.moldau.metadata.PartitionImage.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.BeginControlledShutdown;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.SetObserverOnly;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.metadata.Outcome.ControlledShutdownStarted;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.testing.Allocations;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeDecisionsTest {
    /// Topic `t` has the replicas 1, 2 and 3 and the leader 1. Topic `alone` has only replica 1.
    private static ClusterImage threeNodes(int minIsr) {
        var configs = Map.of("min.insync.replicas", Integer.toString(minIsr));
        var image = cluster(3);
        image =
                after(
                        new CreateTopic(
                                "t", id(1), -1, (short) -1, List.of(List.of(1, 2, 3)), configs, 0),
                        image);
        return after(
                new CreateTopic("alone", id(2), -1, (short) -1, List.of(List.of(1)), Map.of(), 0),
                image);
    }

    private static PartitionImage t(ClusterImage image) {
        return image.partition("t", 0);
    }

    private static ClusterImage fenced(ClusterImage image, int... ids) {
        for (int id : ids) {
            image = after(fence(id, image), image);
        }
        return image;
    }

    @Test
    void movesLeadershipFromAFencedNodeToTheNextInSync() {
        var image = fenced(threeNodes(1), 1);

        assertThat(t(image).leader()).isEqualTo(2);
        assertThat(t(image).isr()).containsExactly(2, 3);
        assertThat(t(image).leaderEpoch()).isEqualTo(1);
        assertThat(t(image).partitionEpoch()).isEqualTo(1);
        assertThat(image.partition("alone", 0).leader()).isEqualTo(NO_LEADER);
        assertThat(image.partition("alone", 0).elr()).containsExactly(1);
    }

    @Test
    void keepsTheLeaderEpochWhenAFollowerIsFenced() {
        var image = fenced(threeNodes(1), 3);

        assertThat(t(image).leader()).isEqualTo(1);
        assertThat(t(image).isr()).containsExactly(1, 2);
        assertThat(t(image).leaderEpoch()).isZero();
        assertThat(t(image).partitionEpoch()).isEqualTo(1);
    }

    @Test
    void replicasThatLeaveBelowMinIsrJoinTheElr() {
        var image = fenced(threeNodes(3), 3);
        assertThat(t(image).isr()).containsExactly(1, 2);
        assertThat(t(image).elr()).containsExactly(3);

        image = fenced(image, 1, 2);

        assertThat(t(image).leader()).isEqualTo(NO_LEADER);
        assertThat(t(image).isr()).isEmpty();
        assertThat(t(image).elr()).containsExactly(1, 2, 3);
        assertThat(t(image).lastKnownElr()).containsExactly(2);
    }

    @Test
    void theLastFencedReplicaIsInTheElrAndTheLastKnownLeader() {
        var image = fenced(threeNodes(1), 1, 3, 2);

        assertThat(t(image).leader()).isEqualTo(NO_LEADER);
        assertThat(t(image).elr()).containsExactly(2);
        assertThat(t(image).lastKnownElr()).containsExactly(2);
    }

    @Test
    void onlyTheIntactReplicasOfANodeThatHasLostRecordsStayEligible() {
        var image = fenced(threeNodes(3), 1, 2, 3);
        var clean = node(1, 11, null);
        var command =
                new RegisterNode(
                        1,
                        clean.incarnation(),
                        clean.directoryId(),
                        List.of(),
                        null,
                        null,
                        FeatureLevel.NEWEST,
                        clean.knownEpoch(),
                        false,
                        Set.of(new PartitionId(id(1), 0)),
                        SyncedTopics.NONE);

        var raised = after(new RaiseFeatureLevel("", FeatureLevel.NEWEST), image);
        var registered = after(command, raised);

        assertThat(t(registered).elr()).containsExactly(1, 2, 3);
        assertThat(registered.partition("alone", 0).elr()).isEmpty();
        assertThat(t(after(command, image)).elr()).as("below level 13").containsExactly(2, 3);
    }

    @Test
    void theFirstEligibleReplicaToReturnLeads() {
        var image = fenced(threeNodes(3), 1, 2, 3);

        image = after(node(3, 33, null), image);
        assertThat(t(image).leader()).isEqualTo(NO_LEADER);
        image = after(unfence(3, image), image);

        assertThat(t(image).leader()).isEqualTo(3);
        assertThat(t(image).isr()).containsExactly(3);
        assertThat(t(image).elr()).containsExactly(1, 2);
        assertThat(t(image).lastKnownElr()).isEmpty();
    }

    /// Classic bug 8, fixed by KIP-966: the last in-sync replica crashes, loses the end of its log,
    /// and is elected again although another replica has all committed records.
    @Test
    void theLastIsrMemberIsNotElectedAfterACrashIfTheElrIsNotEmpty() {
        var image = fenced(threeNodes(2), 3, 2, 1);
        assertThat(t(image).elr()).containsExactly(1, 2);

        image = after(node(1, 11, null, false), image);
        image = after(unfence(1, image), image);
        assertThat(t(image).leader()).isEqualTo(NO_LEADER);
        assertThat(t(image).elr()).containsExactly(2);

        image = after(node(2, 22, null), image);
        image = after(unfence(2, image), image);
        assertThat(t(image).leader()).isEqualTo(2);
    }

    @Test
    void theLastKnownLeaderIsElectedIfTheElrIsEmpty() {
        var image = fenced(threeNodes(2), 3, 2, 1);
        image = after(node(2, 22, null, false), image);
        image = after(unfence(2, image), image);
        image = after(node(1, 11, null, false), image);
        assertThat(t(image).elr()).isEmpty();
        assertThat(t(image).leader()).isEqualTo(NO_LEADER);

        image = after(unfence(1, image), image);

        assertThat(t(image).leader()).isEqualTo(1);
    }

    @Test
    void aNodeThatLostItsDiskDoesNotLeadPartitionsWithOtherReplicas() {
        var image = withNewDisk(1, fenced(threeNodes(1), 3, 2, 1));

        assertThat(t(image).leader()).isEqualTo(NO_LEADER);
        assertThat(image.partition("alone", 0).leader()).isEqualTo(1);
        assertThat(image.node(1).directoryId()).isEqualTo(id(4711));
    }

    /// Nodes 1 and 2 fail together, and node 2 returns with a new disk. If node 1 registers while
    /// node 2 is not yet fenced, node 2 is alone in the ISR, which at a minimum of 1 could have
    /// acknowledged records.
    @ParameterizedTest
    @CsvSource({"1, true, 1", "1, false, -1", "2, true, 1", "2, false, 1"})
    void aRestartedReplicaLeadsUnlessALostOneCouldAcknowledgeAlone(
            int minIsr, boolean isFencedFirst, int leader) {
        var image = fenced(threeNodes(minIsr), 3);

        image = after(node(1, 11, null), isFencedFirst ? fenced(image, 2) : image);
        image = fenced(after(unfence(1, image), image), 2);
        image = withNewDisk(2, image);

        assertThat(t(image).leader()).isEqualTo(leader);
    }

    private static ClusterImage withNewDisk(int nodeId, ClusterImage image) {
        var same = node(nodeId, 12, null);
        var otherDisk =
                new RegisterNode(
                        nodeId,
                        same.incarnation(),
                        id(4711),
                        same.endpoints(),
                        same.clusterAddress(),
                        null,
                        same.featureLevel(),
                        same.knownEpoch(),
                        true);
        var registered = after(otherDisk, image);
        return after(unfence(nodeId, registered), registered);
    }

    @Test
    void rejectsADifferentDirectoryIdWhileTheNodeIsAlive() {
        var image = threeNodes(1);
        var same = node(1, 11, null);
        var otherDisk =
                new RegisterNode(
                        1,
                        id(11),
                        id(4711),
                        same.endpoints(),
                        null,
                        null,
                        same.featureLevel(),
                        same.knownEpoch(),
                        true);

        assertThat(error(otherDisk, image)).isEqualTo(Errors.DUPLICATE_BROKER_REGISTRATION);
    }

    @Test
    void aRestartedNodeRegistersImmediatelyWithANewEpoch() {
        var image = threeNodes(1);
        long previousEpoch = epoch(1, image);

        image = after(node(1, 11, null, false), image);

        assertThat(image.node(1).fenced()).isTrue();
        assertThat(epoch(1, image)).isGreaterThan(previousEpoch);
        assertThat(t(image).leader()).isEqualTo(2);
        assertThat(error(new FenceNode(1, previousEpoch), image))
                .isEqualTo(Errors.STALE_BROKER_EPOCH);
        assertThat(error(new UnfenceNode(1, previousEpoch), image))
                .isEqualTo(Errors.STALE_BROKER_EPOCH);
    }

    /// Classic bug 19: a registration sent before a crash arrives after the node's next incarnation
    /// has registered.
    @Test
    void rejectsADelayedRegistration() {
        var image = threeNodes(1);
        long known = epoch(1, image);
        var late = RegisterNode.standalone(1, id(11), id(1001), List.of(), null, known);
        image = after(RegisterNode.standalone(1, id(12), id(1001), List.of(), null, known), image);

        assertThat(error(late, image)).isEqualTo(Errors.STALE_BROKER_EPOCH);
    }

    @Test
    void fencingAndUnfencingTwiceChangesNothing() {
        var image = threeNodes(1);
        assertThat(after(unfence(1, image), image)).isSameAs(image);

        var fenced = fenced(image, 1);

        assertThat(after(fence(1, fenced), fenced)).isSameAs(fenced);
        assertThat(error(new FenceNode(9, 1), image)).isEqualTo(Errors.BROKER_ID_NOT_REGISTERED);
    }

    @Test
    void controlledShutdownTransfersLeadership() {
        var image = threeNodes(1);

        var decision =
                MetadataMachine.decide(new BeginControlledShutdown(1, epoch(1, image)), image);

        assertThat(decision.outcome()).isEqualTo(new ControlledShutdownStarted(0));
        assertThat(t(decision.image()).leader()).isEqualTo(2);
        assertThat(t(decision.image()).isr()).containsExactly(2, 3);
        assertThat(decision.image().partition("alone", 0).leader()).isEqualTo(1);
        assertThat(decision.image().node(1).shuttingDown()).isTrue();
    }

    @Test
    void controlledShutdownTransfersLeadershipToTheFirstReplicaToCatchUp() {
        var image = after(isr(id(1), 0, threeNodes(1), 1), threeNodes(1));
        var stopping =
                MetadataMachine.decide(new BeginControlledShutdown(1, epoch(1, image)), image);
        assertThat(stopping.outcome()).isEqualTo(new ControlledShutdownStarted(1));
        assertThat(t(stopping.image()).leader()).isEqualTo(1);

        image = after(isr(id(1), 0, stopping.image(), 1, 3), stopping.image());

        assertThat(t(image).leader()).isEqualTo(3);
        assertThat(t(image).isr()).containsExactly(3);
        assertThat(
                        MetadataMachine.decide(
                                        new BeginControlledShutdown(1, epoch(1, image)), image)
                                .outcome())
                .isEqualTo(new ControlledShutdownStarted(0));
    }

    @Test
    void unregistersANodeAndKeepsItsReplicas() {
        var image = after(new UnregisterNode(1), threeNodes(1));

        assertThat(image.node(1)).isNull();
        assertThat(t(image).leader()).isEqualTo(2);
        assertThat(t(image).replicas()).containsExactly(1, 2, 3);
        assertThat(error(new UnregisterNode(1), image)).isEqualTo(Errors.BROKER_ID_NOT_REGISTERED);
    }

    @Test
    void observerOnlyPersistsAcrossARestart() {
        var image = after(new SetObserverOnly(1, true), threeNodes(1));

        image = after(node(1, 21, null), image);
        assertThat(image.node(1).observerOnly()).isTrue();
        image = after(unfence(1, image), image);
        assertThat(image.node(1).observerOnly()).isTrue();
        assertThat(after(new SetObserverOnly(1, false), image).node(1).observerOnly()).isFalse();
        assertThat(error(new SetObserverOnly(4, true), image))
                .isEqualTo(Errors.BROKER_ID_NOT_REGISTERED);
    }

    @Test
    void enablingUncleanElectionElectsALeader() {
        var image = fenced(threeNodes(1), 2, 3, 1);
        image = after(unfence(3, image), image);
        assertThat(t(image).leader()).isEqualTo(NO_LEADER);

        var allow = ConfigChange.set("unclean.leader.election.enable", "true");
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
        image = after(new AlterConfigs(topic, List.of(allow), false), image);

        assertThat(t(image).leader()).isEqualTo(3);
        assertThat(t(image).isr()).containsExactly(3);
        assertThat(t(image).elr()).isEmpty();
        assertThat(t(image).lastKnownElr()).isEmpty();
    }

    /// Clients wait while a node with 10,000 partitions is being fenced. `FencingBenchmark`
    /// measures the time.
    @Test
    void fencesANodeWithLittleWorkPerPartition() {
        var image = cluster(3);
        for (int i = 0; i < 100; i++) {
            image = after(Images.topic("many" + i, 100 + i, 100, 3), image);
        }
        image = after(Images.topic("small", 1, 3, 3), image);
        long before = Allocations.ofThisThread();

        var after = fenced(image, 1);

        long bytesPerPartition = (Allocations.ofThisThread() - before) / 10_000;
        assertThat(after.partition("many7", 7).isr()).hasSize(2).doesNotContain(1);
        assertThat(bytesPerPartition).isLessThan(2_500);
    }
}
