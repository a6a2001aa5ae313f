package io.moldau.broker.api.topic;

import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.trash.TrashExpiryLookup;
import java.util.List;

/// Lists the handlers for topics, partitions and their leaders.
public final class TopicHandlers {
    private TopicHandlers() {}

    public static List<RequestHandler<?, ?>> create(
            HandlerDependencies node, TrashExpiryLookup trashExpiry) {
        var metadata = node.metadata();
        var topicCreator = new TopicCreator(metadata, node.settings(), node.policies());
        return List.of(
                new MetadataHandler(
                        metadata,
                        node.addresses(),
                        topicCreator,
                        List.of(node.groupsTopic(), node.transactionsTopic())),
                new DescribeTopicPartitionsHandler(
                        metadata,
                        node.addresses(),
                        node.config().getInt(AccessSettings.MAX_REQUEST_PARTITION_SIZE_LIMIT)),
                new CreateTopicsHandler(
                        metadata, topicCreator, node.settings(), trashExpiry, node.clock()),
                new DeleteTopicsHandler(metadata, node.settings(), node.clock()),
                new CreatePartitionsHandler(metadata),
                new ElectLeadersHandler(metadata),
                new AlterPartitionReassignmentsHandler(metadata),
                new ListPartitionReassignmentsHandler(metadata));
    }
}
