package io.moldau.broker.api.group;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.classic.GroupEvent.Heartbeat;
import io.moldau.broker.group.classic.GroupResponse.HeartbeatResult;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `Heartbeat`, API key 12, versions 0–4.
///
/// - v3: static members (KIP-345)
/// - v4: flexible versions
public record HeartbeatHandler(GroupCoordinator groups)
        implements RequestHandler<HeartbeatRequestData, HeartbeatResponseData> {
    @Override
    public CompletableFuture<HeartbeatResponseData> handle(
            RequestContext context, HeartbeatRequestData request) {
        if (request.groupId().isEmpty()) {
            return CompletableFuture.completedFuture(response(Errors.INVALID_GROUP_ID));
        }
        return groups.handleClassicRequest(
                        request.groupId(),
                        HeartbeatResult.class,
                        caller ->
                                new Heartbeat(
                                        caller,
                                        request.memberId(),
                                        Optional.ofNullable(request.groupInstanceId()),
                                        request.generationId()))
                .thenApply(result -> response(result.error()));
    }

    private static HeartbeatResponseData response(Errors error) {
        return new HeartbeatResponseData().setErrorCode(error.code());
    }

    @Override
    public HeartbeatResponseData errorResponse(
            HeartbeatRequestData request, Errors error, String message) {
        return response(error);
    }
}
