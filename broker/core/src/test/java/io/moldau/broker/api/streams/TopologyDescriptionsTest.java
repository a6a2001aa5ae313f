package io.moldau.broker.api.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionGlobalStore;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology;
import org.junit.jupiter.api.Test;

class TopologyDescriptionsTest {
    @Test
    void nodesKeepOnlyTheFieldsOfTheirTypeWithoutDuplicates() {
        var description =
                new TopologyDescription()
                        .setSubtopologies(
                                List.of(
                                        new TopologyDescriptionSubtopology()
                                                .setSubtopologyId("0")
                                                .setNodes(List.of(node(1), node(2), node(3)))))
                        .setGlobalStores(
                                List.of(
                                        new TopologyDescriptionGlobalStore()
                                                .setSource(node(1))
                                                .setProcessor(node(2))));

        var described = TopologyDescriptions.decode(TopologyDescriptions.encode(description));

        var nodes = described.subtopologies().getFirst().nodes();
        assertThat(nodes)
                .map(node ->
                        tuple(
                                node.sourceTopics(),
                                node.stores(),
                                node.sinkTopic(),
                                node.successors()))
                .containsExactly(
                        tuple(List.of("b", "a"), List.of(), null, List.of("next")),
                        tuple(List.of(), List.of("counts"), null, List.of("next")),
                        tuple(List.of(), List.of(), "totals", List.of("next")));
        assertThat(described.globalStores().getFirst().source()).isEqualTo(nodes.get(0));
        assertThat(described.globalStores().getFirst().processor()).isEqualTo(nodes.get(1));
    }

    private static TopologyDescriptionNode node(int type) {
        return new TopologyDescriptionNode()
                .setName("node")
                .setNodeType((byte) type)
                .setSourceTopics(List.of("b", "a", "b"))
                .setStores(List.of("counts", "counts"))
                .setSinkTopic("totals")
                .setSuccessors(List.of("next", "next"));
    }
}
