package io.moldau.broker.api.streams;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/// Converts topology descriptions (KIP-1331) from requests to their stored form, and from that to
/// responses.
final class TopologyDescriptions {
    /// The version of the update request whose encoding is stored. It must never change.
    private static final short STORED_VERSION = 0;

    /// The version of the describe response that encodes a description in the same way.
    private static final short DESCRIBED_VERSION = 1;

    private static final byte SOURCE = 1;
    private static final byte PROCESSOR = 2;
    private static final byte SINK = 3;

    private TopologyDescriptions() {}

    /// Returns the error message if a node has an unknown or misplaced type, which clients reject.
    static Optional<String> problem(TopologyDescription description) {
        for (var store : description.globalStores()) {
            if (store.source().nodeType() != SOURCE || store.processor().nodeType() != PROCESSOR) {
                return Optional.of(
                        "A global store must consist of a source node and a processor node.");
            }
        }
        return description.subtopologies().stream()
                .flatMap(subtopology -> subtopology.nodes().stream())
                .map(TopologyDescriptionNode::nodeType)
                .filter(type -> type < SOURCE || type > SINK)
                .findFirst()
                .map(type ->
                        "The topology description has a node of the unknown type %s."
                                .formatted(type));
    }

    /// As in Kafka, a node keeps only the fields of its type, and its lists have no duplicates.
    static ByteString encode(TopologyDescription description) {
        var stored = description.duplicate();
        stored.subtopologies()
                .forEach(subtopology ->
                        subtopology.nodes().forEach(TopologyDescriptions::normalize));
        for (var store : stored.globalStores()) {
            normalize(store.source());
            normalize(store.processor());
        }
        return ByteString.copyFrom(
                MessageUtil.toByteBufferAccessor(stored, STORED_VERSION).buffer());
    }

    private static void normalize(TopologyDescriptionNode node) {
        node.setSourceTopics(node.nodeType() == SOURCE ? distinct(node.sourceTopics()) : List.of())
                .setStores(node.nodeType() == PROCESSOR ? distinct(node.stores()) : List.of())
                .setSinkTopic(node.nodeType() == SINK ? node.sinkTopic() : null)
                .setSuccessors(distinct(node.successors()));
    }

    private static List<String> distinct(List<String> names) {
        return names.stream().distinct().toList();
    }

    static StreamsGroupDescribeResponseData.TopologyDescription decode(ByteString stored) {
        return new StreamsGroupDescribeResponseData.TopologyDescription(
                new ByteBufferAccessor(ByteBuffer.wrap(stored.toByteArray())), DESCRIBED_VERSION);
    }
}
