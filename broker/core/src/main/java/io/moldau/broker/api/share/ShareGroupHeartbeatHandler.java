package io.moldau.broker.api.share;

import io.moldau.broker.api.DescribedGroups;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.ShareGroupCoordinator;
import io.moldau.broker.group.share.ShareHeartbeat;
import io.moldau.broker.group.share.ShareHeartbeatResult;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// `ShareGroupHeartbeat`, API key 76, version 1 (KIP-932).
public record ShareGroupHeartbeatHandler(ShareGroupCoordinator groups)
        implements RequestHandler<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData> {
    @Override
    public CompletableFuture<ShareGroupHeartbeatResponseData> handle(
            RequestContext context, ShareGroupHeartbeatRequestData request) {
        var invalid = validate(request);
        if (invalid != null) {
            return reject(request, Errors.INVALID_REQUEST, invalid);
        }
        var heartbeat =
                new ShareHeartbeat(
                        request.memberId(),
                        request.memberEpoch(),
                        request.rackId(),
                        request.subscribedTopicNames(),
                        context.clientId(),
                        context.clientHost());
        return groups.heartbeat(request.groupId(), heartbeat)
                .thenApply(result -> response(request, result));
    }

    /// Returns the message for a request that is invalid regardless of the group's state.
    private static @Nullable String validate(ShareGroupHeartbeatRequestData request) {
        var invalidIds = ShareRequests.validateIds(request.groupId(), request.memberId());
        if (invalidIds != null) {
            return invalidIds;
        }
        if (request.groupId().isBlank()
                || request.memberId().isBlank()
                || (request.rackId() != null && request.rackId().isBlank())) {
            return "The group id, member id and rack id must not be empty.";
        }
        if (request.memberEpoch() < ShareHeartbeat.LEAVING) {
            return "Invalid member epoch %s.".formatted(request.memberEpoch());
        }
        boolean hasTopics =
                request.subscribedTopicNames() != null && !request.subscribedTopicNames().isEmpty();
        return request.memberEpoch() == ShareHeartbeat.JOINING && !hasTopics
                ? "A joining member must set subscribedTopicNames."
                : null;
    }

    private ShareGroupHeartbeatResponseData response(
            ShareGroupHeartbeatRequestData request, ShareHeartbeatResult result) {
        if (result.error() != Errors.NONE) {
            return errorResponse(request, result.error(), result.message());
        }
        var response =
                new ShareGroupHeartbeatResponseData()
                        .setMemberId(request.memberId())
                        .setMemberEpoch(result.memberEpoch())
                        .setHeartbeatIntervalMs(result.heartbeatIntervalMs());
        if (result.assignment() != null) {
            var assignment = new Assignment();
            DescribedGroups.byTopic(result.assignment())
                    .forEach((topicId, partitions) ->
                            assignment
                                    .topicPartitions()
                                    .add(
                                            new TopicPartitions()
                                                    .setTopicId(topicId)
                                                    .setPartitions(partitions)));
            response.setAssignment(assignment);
        }
        return response;
    }

    @Override
    public ShareGroupHeartbeatResponseData errorResponse(
            ShareGroupHeartbeatRequestData request, Errors error, String message) {
        return new ShareGroupHeartbeatResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
