package io.moldau.metadata.balancer.command;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.rejection;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.BalancerCommand.CancelDrain;
import io.moldau.metadata.BalancerCommand.Move;
import io.moldau.metadata.BalancerCommand.MoveReplicas;
import io.moldau.metadata.BalancerCommand.SetPaused;
import io.moldau.metadata.BalancerCommand.SetPinned;
import io.moldau.metadata.BalancerCommand.SetReplicationFactor;
import io.moldau.metadata.BalancerCommand.StartDrain;
import io.moldau.metadata.BalancerImage;
import io.moldau.metadata.BalancerImage.Drain;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.decision.ReplicaLoadCounter;
import io.moldau.metadata.decision.TopicPlacement;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.machine.MetadataState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class BalancerDecisionsTest {
    private static final PartitionId FIRST = new PartitionId(id(1), 0);

    private static ClusterImage registered() {
        var image = after(new MetadataCommand.SetClusterId("c"), ClusterImage.empty());
        for (int node = 1; node <= 4; node++) {
            image = after(Images.node(node, node, null), image);
            image = after(Images.unfence(node, image), image);
        }
        return image;
    }

    private static ClusterImage finalized(ClusterImage image) {
        return after(new RaiseFeatureLevel("c", FeatureLevel.NEWEST), image);
    }

    private static CreateTopic orders(boolean manual, Integer... replicas) {
        return new CreateTopic(
                "orders",
                id(1),
                -1,
                (short) -1,
                List.of(List.of(replicas)),
                Map.of("min.insync.replicas", "2"),
                1,
                manual);
    }

    private static ChangeBalancer change(BalancerCommand command) {
        return new ChangeBalancer(command);
    }

    private static ChangeBalancer move(int epoch, Integer... target) {
        return change(
                new MoveReplicas(
                        List.of(new Move(FIRST, epoch, List.of(target), MoveReason.BYTES))));
    }

    @Test
    void isEnabledByDefaultOnlyInAClusterThatWasNotUpgraded() {
        var restart = Images.node(2, 99, null);

        assertThat(finalized(registered()).balancer().enabledByDefault()).isTrue();
        assertThat(finalized(after(restart, registered())).balancer().enabledByDefault()).isFalse();
    }

    @Test
    void keepsNoStateBelowItsFeatureLevel() {
        var image = after(orders(true, 1, 2), registered());

        assertThat(image.balancer()).isEqualTo(BalancerImage.EMPTY);
        assertThat(rejection(change(new SetPaused(true)), image).error())
                .isEqualTo(Errors.UNSUPPORTED_VERSION);
    }

    @Test
    void aDrainingNodeGetsNoReplicasByAnyPath() {
        var image = after(orders(false, 1, 2), finalized(registered()));
        var placedEarlier =
                TopicPlacement.withAssignment(
                        Images.topic("early", 2, 8, 3), image, new ReplicaLoadCounter());
        image = after(change(new StartDrain(Drain.of(4))), image);

        image = after(placedEarlier, image);
        image = after(Images.topic("unplaced", 3, 8, 3), image);
        image = after(new CreatePartitions("orders", 9, List.of(), 1), image);
        image =
                after(
                        new AlterReassignments(
                                List.of(new Reassignment("orders", 0, List.of(4))), true),
                        image);
        image = after(move(0, 1, 4), image);

        assertThat(image.topics().stream().flatMap(topic -> topic.partitions().stream()))
                .hasSize(25)
                .noneMatch(partition -> partition.replicas().contains(4));
        assertThat(
                        rejection(
                                        new CreatePartitions(
                                                "orders", 10, List.of(List.of(1, 4)), 1, true),
                                        image)
                                .message())
                .contains("node 4, which is being drained");
        assertThat(rejection(Images.topic("wide", 4, 1, 4), image).message())
                .contains("Node 4 does not count because it is being drained.");
    }

    @Test
    void aDrainIsRejectedIfATopicNeedsTheNode() {
        var image = after(orders(false, 1, 2, 3, 4), finalized(registered()));

        assertThat(rejection(change(new StartDrain(Drain.of(4))), image).message())
                .contains("only 3 would remain for the topic orders");
    }

    @Test
    void aReplicationFactorBelowMinIsrOrAboveTheBrokersIsRejected() {
        var image = after(orders(false, 1, 2), finalized(registered()));

        assertThat(rejection(change(new SetReplicationFactor(id(1), 1)), image).message())
                .contains("below min.insync.replicas=2");
        assertThat(rejection(change(new SetReplicationFactor(id(1), 5)), image).message())
                .contains("between 1 and 4");
    }

    @Test
    void aStaleMoveOrOneThatAPauseOrAPinPrecedesIsSkipped() {
        var image = after(orders(false, 1, 2), finalized(registered()));
        var paused = after(change(new SetPaused(true)), image);
        var pinned = after(change(new SetPinned(id(1), List.of(0), true)), image);

        assertThat(after(move(0, 1, 3), image).partition("orders", 0).addingReplicas())
                .containsExactly(3);
        assertThat(after(move(1, 1, 3), image)).isSameAs(image);
        assertThat(after(move(0, 1, 3), paused)).isSameAs(paused);
        assertThat(after(move(0, 1, 3), pinned)).isSameAs(pinned);
    }

    @Test
    void theReceiverLeadsIfAnOnlyReplicaLosesItsDiskDuringAMove() {
        var image = after(move(0, 2), after(orders(false, 1), finalized(registered())));
        image = after(Images.fence(1, image), image);
        var node = Images.node(1, 99, null);

        image =
                after(
                        new MetadataCommand.RegisterNode(
                                1,
                                node.incarnation(),
                                id(777),
                                node.endpoints(),
                                node.clusterAddress(),
                                null,
                                FeatureLevel.NEWEST,
                                Long.MAX_VALUE,
                                false),
                        image);
        image = after(Images.unfence(1, image), image);
        image =
                after(
                        Images.report(1, "orders", new LogRange(0, 0, 0, List.of()), null, image),
                        image);
        image = Images.afterReports("orders", image, 2);

        assertThat(image.partition("orders", 0).leader()).isEqualTo(2);
    }

    @Test
    void partitionsThatAreAddedDuringAMoveHaveTheTopicsReplicationFactor() {
        var moving = after(move(0, 1, 3), after(orders(false, 1, 2), finalized(registered())));

        var grown =
                after(
                        TopicPlacement.withAssignment(
                                new CreatePartitions("orders", 2, List.of(), 1),
                                moving,
                                new ReplicaLoadCounter()),
                        moving);

        assertThat(grown.partition("orders", 1).replicas()).hasSize(2);
    }

    @Test
    void commandsAndStateSurviveEncodingAndEndWithTheirSubjects() throws IOException {
        // given
        var state = new MetadataState();
        state.restoreImage(finalized(registered()));
        var commands =
                List.of(
                        orders(true, 1, 2),
                        new CreatePartitions("orders", 2, List.of(List.of(2, 3)), 1, true),
                        new AlterReassignments(
                                List.of(new Reassignment("orders", 1, List.of(3, 2))), true),
                        change(new SetPinned(id(1), List.of(0), false)),
                        move(0, 1, 3),
                        change(new StartDrain(new Drain(4, 3, true, true))),
                        change(new CancelDrain(1)),
                        change(new SetReplicationFactor(id(1), 3)),
                        change(new SetPaused(true)));
        commands.forEach(state::apply);

        // when
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(state, bytes);
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(bytes.toByteArray()));

        // then
        assertThat(commands)
                .allMatch(command ->
                        CommandCodec.decode(CommandCodec.encode(command)).equals(command));
        assertThat(restored.image().balancer()).isEqualTo(state.image().balancer());
        assertThat(restored.image().balancer().moves()).containsOnlyKeys(FIRST);
        var emptied =
                after(
                        new MetadataCommand.UnregisterNode(4),
                        after(new MetadataCommand.DeleteTopic(id(1)), restored.image()));
        assertThat(emptied.balancer())
                .isEqualTo(BalancerImage.EMPTY.withEnabledByDefault().withPaused(true));
    }
}
