package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.epoch;
import static io.moldau.metadata.Images.error;
import static io.moldau.metadata.Images.fence;
import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.isr;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Impairment.Cause.DISK_LOW;
import static io.moldau.metadata.Impairment.Cause.DISK_STALLED;
import static io.moldau.metadata.Impairment.Cause.METADATA_STALLED;
import static io.moldau.metadata.Impairment.Cause.NODE_SLOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.Impairment;
import io.moldau.metadata.Impairment.Cause;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.ElectionType;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.SetImpairments;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.metadata.machine.MetadataState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ImpairmentDecisionsTest {
    private static final ElectLeaders ELECT_PREFERRED =
            new ElectLeaders(ElectionType.PREFERRED, null);

    private ClusterImage image =
            after(new RaiseFeatureLevel("", FeatureLevel.NEWEST), Images.cluster(3));

    /// Creates a topic with two partitions.
    private void create(String name, int minIsr, Integer... replicas) {
        var assignment = List.of(List.of(replicas), List.of(replicas));
        var configs = Map.of("min.insync.replicas", Integer.toString(minIsr));
        var topicId = id(image.topics().size() + 1);
        image =
                after(
                        new CreateTopic(name, topicId, -1, (short) -1, assignment, configs, 0),
                        image);
    }

    private void impair(int node, Cause... causes) {
        var impairments = Stream.of(causes).map(Impairment::ofNode).toList();
        image = after(new SetImpairments(node, epoch(node, image), impairments), image);
    }

    private void assertState(String topic, int leader, Integer... isr) {
        assertThat(image.partition(topic, 0).leader()).isEqualTo(leader);
        assertThat(image.partition(topic, 0).isr()).containsExactlyInAnyOrder(isr);
    }

    @ParameterizedTest
    @EnumSource(names = {"METADATA_STALLED", "DISK_STALLED", "NODE_SLOW", "DISK_SLOW"})
    void aDelayedLeaderHandsOverAndLeavesTheIsr(Cause cause) {
        create("t", 2, 1, 2, 3);

        impair(1, cause);

        assertState("t", 2, 2, 3);
        assertThat(image.partition("t", 0).leaderEpoch()).isEqualTo(1);
    }

    @Test
    void aLeaderWithALowDiskHandsOverAndStaysInTheIsr() {
        create("t", 2, 1, 2, 3);

        impair(1, DISK_LOW);

        assertState("t", 2, 1, 2, 3);
    }

    @Test
    void aDirectoryAffectsOnlyItsPartitions() {
        create("t", 2, 1, 2, 3);
        var stalled = new Impairment(DISK_STALLED, "/a", Set.of(new PartitionId(id(1), 1)));

        image = after(new SetImpairments(1, epoch(1, image), List.of(stalled)), image);

        assertState("t", 1, 1, 2, 3);
        assertThat(image.partition("t", 1).isr()).containsExactly(2, 3);
    }

    @ParameterizedTest
    @EnumSource
    void aSoleReplicaKeepsLeading(Cause cause) {
        create("t", 1, 1);
        var before = image.partition("t", 0);

        impair(1, cause);

        assertThat(image.partition("t", 0)).isSameAs(before);
    }

    @Test
    void aSlowReplicaStaysWhileMinIsrRequiresIt() {
        create("t", 3, 1, 2, 3);

        impair(1, NODE_SLOW);

        assertState("t", 2, 1, 2, 3);
    }

    @Test
    void aRequiredReplicaWithStalledMetadataKeepsItsLeaderEpoch() {
        create("leads", 3, 1, 2, 3);
        create("follows", 3, 2, 1, 3);
        create("__consumer_offsets", 3, 1, 2, 3);

        impair(1, METADATA_STALLED);
        impair(2, NODE_SLOW);

        assertThat(image.partition("leads", 0).leaderEpoch()).isZero();
        assertThat(image.partition("follows", 0).leaderEpoch()).isZero();
        assertState("__consumer_offsets", 3, 1, 2, 3);
    }

    @Test
    void leadershipStaysAmongEquallyImpairedReplicas() {
        create("t", 2, 1, 2, 3);
        impair(1, DISK_LOW);
        impair(2, DISK_LOW);

        impair(3, DISK_LOW);

        assertState("t", 3, 1, 2, 3);
    }

    @Test
    void failoverPrefersAHealthyReplica() {
        create("t", 2, 1, 2, 3);
        impair(2, DISK_LOW);

        image = after(fence(1, image), image);

        assertState("t", 3, 2, 3);
    }

    @Test
    void anImpairedReplicaLeadsIfNoOtherIsInSync() {
        create("t", 2, 1, 2);
        impair(2, NODE_SLOW);

        image = after(fence(1, image), image);

        assertState("t", 2, 2);
    }

    @Test
    void aSlowReplicaLeavesWhenAHealthyOneJoins() {
        create("t", 2, 1, 2, 3);
        image = after(isr(id(1), 0, image, 1, 2), image);
        impair(2, NODE_SLOW);
        assertState("t", 1, 1, 2);

        image = after(isr(id(1), 0, image, 1, 2, 3), image);

        assertState("t", 1, 1, 3);
    }

    @Test
    void aSlowReplicaLeavesWhenMinIsrIsLowered() {
        create("t", 3, 1, 2, 3);
        impair(2, NODE_SLOW);
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");

        image =
                after(
                        new AlterConfigs(
                                topic,
                                List.of(ConfigChange.set("min.insync.replicas", "2")),
                                false),
                        image);

        assertState("t", 1, 1, 3);
    }

    @Test
    void aNewTopicDoesNotDependOnAnImpairedNode() {
        impair(1, METADATA_STALLED);

        create("t", 2, 1, 2, 3);

        assertState("t", 2, 2, 3);
    }

    @Test
    void thePreferredReplicaLeadsOnlyAfterItsImpairmentHasEnded() {
        create("t", 2, 1, 2, 3);
        impair(1, DISK_LOW);
        var refused = MetadataMachine.decide(ELECT_PREFERRED, image);
        assertThat(refused.image()).isSameAs(image);
        assertThat(((Outcome.PartitionOutcomes) refused.outcome()).results())
                .isNotEmpty()
                .allMatch(result -> result.error() == Errors.PREFERRED_LEADER_NOT_AVAILABLE);

        impair(1);
        image = after(ELECT_PREFERRED, image);

        assertState("t", 1, 1, 2, 3);
    }

    @Test
    void aRegistrationClearsImpairmentsAndFencesLateOnes() {
        var command = new SetImpairments(1, epoch(1, image), List.of(Impairment.ofNode(NODE_SLOW)));
        image = after(command, image);

        image = after(node(1, 99, null), image);

        assertThat(image.hasImpairedNodes()).isFalse();
        assertThat(error(command, image)).isEqualTo(Errors.STALE_BROKER_EPOCH);
    }

    @Test
    void commandsAndSnapshotsKeepImpairments() throws IOException {
        var impairments =
                List.of(
                        Impairment.ofNode(METADATA_STALLED),
                        new Impairment(DISK_STALLED, "/a", Set.of(new PartitionId(id(1), 1))),
                        new Impairment(DISK_LOW, "/b", Set.of()),
                        new Impairment(Cause.DISK_SLOW, "/c", null),
                        Impairment.ofNode(NODE_SLOW));
        var state = new MetadataState();
        state.restoreImage(image);
        var command = new SetImpairments(1, epoch(1, image), impairments);
        state.apply(CommandCodec.decode(CommandCodec.encode(command)));
        var snapshot = new ByteArrayOutputStream();
        SnapshotCodec.write(state, snapshot);

        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(restored.image().nodes().get(1).impairments()).isEqualTo(impairments);
    }

    @Test
    void aSlowDiskStaysInTheIsrThatNeedsIt() {
        create("t", 3, 1, 2, 3);

        impair(1, Cause.DISK_SLOW);

        assertState("t", 2, 1, 2, 3);
    }

    @Test
    void aSlowDiskNeverLeavesOneInSyncReplica() {
        create("t", 1, 1, 2);

        impair(1, Cause.DISK_SLOW);

        assertState("t", 2, 1, 2);
    }

    @Test
    void aNodeWithASlowDiskIsReady() {
        impair(1, Cause.DISK_SLOW);

        assertThat(image.nodes().get(1).describeImpairments()).hasSize(1);
        assertThat(image.nodes().get(1).describeUnreadiness()).isEmpty();
    }

    @Test
    void aSlowDiskRequiresItsFeatureLevel() {
        var old =
                after(
                        new RaiseFeatureLevel("", FeatureLevel.SLOW_DISKS.number() - 1),
                        Images.cluster(3));
        var slow = List.of(new Impairment(Cause.DISK_SLOW, "/a", null));

        assertThat(error(new SetImpairments(1, epoch(1, old), slow), old))
                .isEqualTo(Errors.UNSUPPORTED_VERSION);
    }

    @Test
    void requiresItsFeatureLevel() {
        var old = Images.cluster(3);

        assertThat(error(new SetImpairments(1, epoch(1, old), List.of()), old))
                .isEqualTo(Errors.UNSUPPORTED_VERSION);
    }
}
