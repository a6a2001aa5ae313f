package io.moldau.broker.api.share;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.ShareGroupCoordinator;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.share.ShareStartOffset;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// `AlterShareGroupOffsets`, API key 91, version 0 (KIP-932).
///
/// The group must be empty, and is created if it does not exist. A new start offset discards the
/// partition's delivery counts and acknowledgements.
record AlterShareGroupOffsetsHandler(ShareGroupCoordinator groups, MetadataStore store)
        implements RequestHandler<
                AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData> {
    @Override
    public CompletableFuture<AlterShareGroupOffsetsResponseData> handle(
            RequestContext context, AlterShareGroupOffsetsRequestData request) {
        if (request.groupId().isEmpty()) {
            return reject(request, Errors.INVALID_GROUP_ID, "The group id is empty.");
        }
        var image = store.image();
        var response = new AlterShareGroupOffsetsResponseData();
        var offsets = new ArrayList<ShareStartOffset>();
        for (var requested : request.topics()) {
            var topic = image.topic(requested.topicName());
            var result =
                    new AlterShareGroupOffsetsResponseTopic()
                            .setTopicName(requested.topicName())
                            .setTopicId(topic == null ? Uuid.ZERO_UUID : topic.id());
            for (var partition : requested.partitions()) {
                var partitionResult =
                        new AlterShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(partition.partitionIndex());
                if (topic != null && topic.hasPartition(partition.partitionIndex())) {
                    offsets.add(
                            new ShareStartOffset(
                                    topic.id(),
                                    partition.partitionIndex(),
                                    partition.startOffset()));
                } else {
                    partitionResult
                            .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                            .setErrorMessage(Errors.UNKNOWN_TOPIC_OR_PARTITION.message());
                }
                result.partitions().add(partitionResult);
            }
            response.responses().add(result);
        }
        return groups.alterOffsets(request.groupId(), offsets)
                .thenApply(outcome ->
                        outcome instanceof Outcome.Rejected(var error, var message)
                                ? errorResponse(request, error, message)
                                : response);
    }

    @Override
    public AlterShareGroupOffsetsResponseData errorResponse(
            AlterShareGroupOffsetsRequestData request, Errors error, String message) {
        return new AlterShareGroupOffsetsResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
