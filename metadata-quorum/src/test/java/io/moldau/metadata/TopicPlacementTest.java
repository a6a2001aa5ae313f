package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests commands without an assignment on a cluster of six nodes in three racks.
class TopicPlacementTest {
    private ClusterImage image = ClusterImage.empty();

    @BeforeEach
    void begin() {
        for (int id = 1; id <= 6; id++) {
            apply(
                    RegisterNode.lone(
                            id, Uuid.randomUuid(), Uuid.randomUuid(), List.of(), "r" + id % 3, -1));
            apply(new UnfenceNode(id, image.node(id).nodeEpoch()));
        }
    }

    @Test
    void aCommandCarriesItsPlacementSoThatEveryVersionDecidesTheSame() {
        // when
        var placed = (CreateTopic) TopicPlacement.placed(create("t", 18, 3), image);
        apply(placed);

        // then
        assertThat(placed.assignment()).hasSize(18);
        assertThat(image.topic("t").partitions().stream().map(PartitionImage::replicas))
                .isEqualTo(placed.assignment());
        assertThat(replicasByNode())
                .hasSize(6)
                .allSatisfy((_, count) -> assertThat(count).isEqualTo(9));
    }

    @Test
    void addedPartitionsFillWhatIsEmptiest() {
        // given
        apply(TopicPlacement.placed(create("t", 1, 3), image));

        // when
        apply(TopicPlacement.placed(new CreatePartitions("t", 2, List.of(), 5), image));

        // then
        assertThat(replicasByNode()).hasSize(6).allSatisfy((_, count) -> assertThat(count).isOne());
    }

    @Test
    void aNodeThatIsAwayGetsNothing() {
        // given
        apply(new FenceNode(4, image.node(4).nodeEpoch()));

        // when
        apply(TopicPlacement.placed(create("t", 10, 3), image));

        // then
        assertThat(replicasByNode()).hasSize(5).doesNotContainKey(4);
    }

    @Test
    void whatCannotBePlacedIsLeftToTheMetadata() {
        var tooMany = create("t", 1, 7);
        var byHand =
                new CreateTopic(
                        "t", Uuid.randomUuid(), 1, (short) 1, List.of(List.of(2)), Map.of(), 1);

        assertThat(TopicPlacement.placed(tooMany, image)).isSameAs(tooMany);
        assertThat(TopicPlacement.placed(byHand, image)).isSameAs(byHand);
    }

    private static CreateTopic create(String name, int partitions, int replicas) {
        return CreateTopic.placed(name, Uuid.randomUuid(), partitions, replicas, Map.of(), 7);
    }

    private Map<Integer, Long> replicasByNode() {
        var all = new ArrayList<Integer>();
        image.topic("t").partitions().forEach(partition -> all.addAll(partition.replicas()));
        return all.stream().collect(Collectors.groupingBy(id -> id, Collectors.counting()));
    }

    private void apply(MetadataCommand command) {
        var decision = MetadataMachine.decide(command, image);
        assertThat(decision.outcome()).isInstanceOf(Outcome.Accepted.class);
        image = decision.image();
    }
}
