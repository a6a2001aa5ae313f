package io.moldau.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadReplicaSelectorTest {
    private static final PartitionImage PARTITION =
            PartitionImage.created(1, List.of(1, 2, 3), List.of(1, 2, 3));

    private ClusterImage image = ClusterImage.empty();

    @BeforeEach
    void nodesInThreeRacks() {
        register(1, "a");
        register(2, "b");
        register(3, "c");
    }

    private void register(int id, String rack) {
        var outcome =
                decide(
                        new MetadataCommand.RegisterNode(
                                id,
                                Uuid.randomUuid(),
                                Uuid.randomUuid(),
                                List.of(),
                                new HostPort("host" + id, 9094),
                                rack,
                                FeatureLevel.NEWEST,
                                Long.MAX_VALUE,
                                true));
        decide(new MetadataCommand.UnfenceNode(id, ((Outcome.NodeRegistered) outcome).nodeEpoch()));
    }

    private Outcome decide(MetadataCommand command) {
        var decision = MetadataMachine.decide(command, image);
        image = decision.image();
        return decision.outcome();
    }

    private int nearest(PartitionImage partition, String rack) {
        return ReadReplicaSelector.SAME_RACK.select(partition, image, rack);
    }

    @Test
    void selectsTheReplicaInTheConsumersRack() {
        assertThat(nearest(PARTITION, "b")).isEqualTo(2);
        assertThat(nearest(PARTITION, "c")).isEqualTo(3);
    }

    @Test
    void selectsTheLeaderIfItIsInTheConsumersRack() {
        assertThat(nearest(PARTITION, "a")).isEqualTo(-1);
    }

    @Test
    void selectsTheLeaderForAMissingOrUnknownRack() {
        assertThat(nearest(PARTITION, "")).isEqualTo(-1);
        assertThat(nearest(PARTITION, "z")).isEqualTo(-1);
    }

    @Test
    void skipsOutOfSyncReplicas() {
        var partition = PartitionImage.created(1, List.of(1, 2, 3), List.of(1, 3));

        assertThat(nearest(partition, "b")).isEqualTo(-1);
    }

    @Test
    void skipsFencedReplicas() {
        decide(new MetadataCommand.FenceNode(2, image.node(2).nodeEpoch()));

        assertThat(nearest(PARTITION, "b")).isEqualTo(-1);
    }

    @Test
    void selectsTheLeaderUnlessASelectorIsConfigured() {
        assertThat(ReadReplicaSelector.forClassName("")).isSameAs(ReadReplicaSelector.LEADER);
        assertThat(
                        ReadReplicaSelector.forClassName(
                                "org.apache.kafka.common.replica.RackAwareReplicaSelector"))
                .isSameAs(ReadReplicaSelector.SAME_RACK);
    }
}
