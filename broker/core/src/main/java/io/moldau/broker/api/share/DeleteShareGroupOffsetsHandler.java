package io.moldau.broker.api.share;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.ShareGroupCoordinator;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// `DeleteShareGroupOffsets`, API key 92, version 0 (KIP-932).
///
/// The group must be empty. Its next member starts the topic at `share.auto.offset.reset`.
record DeleteShareGroupOffsetsHandler(ShareGroupCoordinator groups, MetadataStore store)
        implements RequestHandler<
                DeleteShareGroupOffsetsRequestData, DeleteShareGroupOffsetsResponseData> {
    @Override
    public CompletableFuture<DeleteShareGroupOffsetsResponseData> handle(
            RequestContext context, DeleteShareGroupOffsetsRequestData request) {
        if (request.groupId().isEmpty()) {
            return reject(request, Errors.INVALID_GROUP_ID, "The group id is empty.");
        }
        var image = store.image();
        var group = image.shareGroups().group(request.groupId());
        var response = new DeleteShareGroupOffsetsResponseData();
        var deleted = new LinkedHashSet<Uuid>();
        for (var requested : request.topics()) {
            var topic = image.topic(requested.topicName());
            var result =
                    new DeleteShareGroupOffsetsResponseTopic().setTopicName(requested.topicName());
            if (topic != null
                    && group != null
                    && group.topics().containsKey(topic.id())
                    && deleted.add(topic.id())) {
                result.setTopicId(topic.id());
            } else {
                result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                        .setErrorMessage(
                                topic == null
                                        ? Errors.UNKNOWN_TOPIC_OR_PARTITION.message()
                                        : "The group has no offsets for this topic.");
            }
            response.responses().add(result);
        }
        return groups.deleteOffsets(request.groupId(), List.copyOf(deleted))
                .thenApply(outcome ->
                        outcome instanceof Outcome.Rejected(var error, var message)
                                ? errorResponse(request, error, message)
                                : response);
    }

    @Override
    public DeleteShareGroupOffsetsResponseData errorResponse(
            DeleteShareGroupOffsetsRequestData request, Errors error, String message) {
        return new DeleteShareGroupOffsetsResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
