package io.moldau.metadata.decision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CordonedLogDirs;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.NodeReports;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.PartitionOutcome;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

/// Uses a cluster with the brokers 1 and 2 and the controller-only node 9.
class BrokerOnlyPlacementTest {
    private ClusterImage image = withController(Images.cluster(2));

    private static ClusterImage withController(ClusterImage brokers) {
        var endpoint =
                new NodeEndpoint(
                        NodeEndpoint.CONTROLLER_ONLY, "c", 9093, SecurityProtocol.PLAINTEXT);
        var register =
                RegisterNode.standalone(
                        9, Images.id(9), Images.id(99), List.of(endpoint), null, -1);
        var registered = Images.after(register, brokers);
        return Images.after(Images.unfence(9, registered), registered);
    }

    private Outcome submit(MetadataCommand command) {
        return BrokerOnlyPlacement.submit(command, image, this::apply).join();
    }

    private CompletableFuture<Outcome> apply(MetadataCommand command) {
        var decision = MetadataMachine.decide(command, image);
        image = decision.image();
        return CompletableFuture.completedFuture(decision.outcome());
    }

    private List<Integer> replicas(String topic) {
        return image.topic(topic).partitions().stream()
                .flatMap(partition -> partition.replicas().stream())
                .toList();
    }

    @Test
    void aFencedBrokerIsPreferredToALiveController() {
        image = Images.after(Images.fence(2, image), image);

        submit(Images.topic("t", 1, 3, 2));
        submit(new CreatePartitions("t", 6, List.of(), 1));

        assertThat(replicas("t")).hasSize(12).containsOnly(1, 2);
    }

    private void reportDirectories(int node) {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
        var report =
                MetadataCommand.ConfigChange.set(
                        NodeReports.key(CordonedLogDirs.DIRECTORIES), "/data");
        image =
                Images.after(
                        new MetadataCommand.AlterConfigs(resource, List.of(report), false), image);
    }

    @Test
    void aNewNodeGetsNoReplicaBeforeItHasReportedWhetherItIsCordoned() {
        image = Images.after(Images.fence(2, image), image);
        reportDirectories(1);
        var early = submit(Images.topic("t", 1, 1, 2));

        reportDirectories(2);
        submit(Images.topic("t", 1, 1, 2));

        assertThat(early).isInstanceOf(Outcome.Rejected.class);
        assertThat(replicas("t")).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void internalTopicsAreCappedAtTheNumberOfBrokers() {
        submit(Images.topic("__consumer_offsets", 1, 3, 3));

        assertThat(replicas("__consumer_offsets")).hasSize(6).containsOnly(1, 2);
    }

    @Test
    void aControllerDoesNotCountTowardsTheReplicationFactor() {
        assertThat(((Outcome.Rejected) submit(Images.topic("t", 1, 1, 3))).error())
                .isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
    }

    @Test
    void aManualAssignmentToAControllerIsRejected() {
        var create =
                new CreateTopic(
                        "t", Images.id(1), -1, (short) -1, List.of(List.of(1, 9)), Map.of(), 1);

        assertThat(((Outcome.Rejected) submit(create)).error())
                .isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
    }

    @Test
    void onlyTheReassignmentThatNamesAControllerIsRejected() {
        submit(Images.topic("t", 1, 2, 1));

        var outcome =
                submit(
                        new AlterReassignments(
                                List.of(
                                        new Reassignment("t", 0, List.of(9)),
                                        new Reassignment("t", 1, List.of(1, 2)))));

        assertThat(((Outcome.PartitionOutcomes) outcome).results())
                .extracting(PartitionOutcome::partition, PartitionOutcome::error)
                .containsExactly(
                        tuple(0, Errors.INVALID_REPLICA_ASSIGNMENT), tuple(1, Errors.NONE));
        assertThat(replicas("t")).doesNotContain(9);
    }
}
