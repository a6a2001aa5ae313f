package io.moldau.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.quorum.QuorumStatus;
import io.moldau.quorum.QuorumStatus.Replica;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class SafeToStopTest {
    private ClusterImage image = nodes(3);
    private int minInsyncReplicas = 1;

    @Test
    void aNodeWhosePartitionsHaveOtherInSyncReplicasMayStop() {
        create("orders", List.of(1, 2, 3));

        assertThat(evaluate(2).isSafe()).isTrue();
    }

    @Test
    void theOnlyReplicaWouldTakeItsPartitionOffline() {
        create("orders", List.of(1, 2, 3));
        create("scratch", List.of(2));

        assertThat(evaluate(2).isSafe()).isFalse();
        assertThat(evaluate(2).offline()).containsExactly("scratch-0");
        assertThat(evaluate(1).isSafe()).isTrue();
    }

    @Test
    void aPartitionMayNotFallBelowMinIsr() {
        minInsyncReplicas = 2;
        create("orders", List.of(1, 2, 3));

        assertThat(evaluate(1).isSafe()).isTrue();
        fence(3);

        assertThat(evaluate(1).underMinIsr()).containsExactly("orders-0");
        assertThat(evaluate(1).offline()).isEmpty();
    }

    @Test
    void aMinIsrAboveTheReplicationFactorRequiresEveryReplica() {
        minInsyncReplicas = 5;
        create("orders", List.of(1, 2, 3));

        assertThat(evaluate(1).underMinIsr()).containsExactly("orders-0");
    }

    @Test
    void theSecondOfThreeVotersMayNotStop() {
        assertThat(evaluate(1).isSafe()).isTrue();
        fence(3);

        assertThat(evaluate(1).quorum())
                .isEqualTo("1 of 3 voters would remain, but 2 are required");
        assertThat(evaluate(3).quorum()).as("node 3 is already fenced").isEmpty();
    }

    private SafeToStop evaluate(int nodeId) {
        var voters =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> new Replica(id, Uuid.ZERO_UUID, 0, 0, 0))
                        .toList();
        var quorum = new QuorumStatus(1, 1, 1, voters, List.of());
        return SafeToStop.evaluate(nodeId, image, quorum, _ -> minInsyncReplicas);
    }

    private static ClusterImage nodes(int count) {
        var image = ClusterImage.empty();
        for (int id = 1; id <= count; id++) {
            var register =
                    new RegisterNode(
                            id,
                            Uuid.randomUuid(),
                            Uuid.randomUuid(),
                            List.of(),
                            new HostPort("127.0.0.1", 9000 + id),
                            null,
                            FeatureLevel.NEWEST,
                            -1,
                            true);
            image = apply(register, image);
            image = apply(new UnfenceNode(id, epoch(image, id)), image);
        }
        return image;
    }

    private static long epoch(ClusterImage image, int nodeId) {
        return image.node(nodeId).nodeEpoch();
    }

    private void create(String topic, List<Integer> replicas) {
        var assignment = List.of(replicas);
        image =
                apply(
                        new CreateTopic(
                                topic,
                                Uuid.randomUuid(),
                                1,
                                (short) replicas.size(),
                                assignment,
                                Map.of(),
                                7),
                        image);
    }

    private void fence(int nodeId) {
        image = apply(new FenceNode(nodeId, epoch(image, nodeId)), image);
    }

    private static ClusterImage apply(MetadataCommand command, ClusterImage image) {
        var decision = MetadataMachine.decide(command, image);
        assertThat(decision.outcome()).isInstanceOf(Outcome.Accepted.class);
        return decision.image();
    }
}
