package io.moldau.broker.api.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.classic.GroupEvent.Sync;
import io.moldau.broker.group.classic.GroupResponse.SyncGroupResult;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `SyncGroup`, API key 14, versions 0–5.
///
/// The group leader sends the assignment. Each member's request waits until the assignment is
/// durable, and then returns that member's part.
///
/// - v3: static members (KIP-345)
/// - v4: flexible versions
/// - v5: the protocol type and name, which must match the group's (KIP-559)
public record SyncGroupHandler(GroupCoordinator groups)
        implements RequestHandler<SyncGroupRequestData, SyncGroupResponseData> {
    private static final short PROTOCOL_VERSION = 5;

    @Override
    public CompletableFuture<SyncGroupResponseData> handle(
            RequestContext context, SyncGroupRequestData request) {
        if (context.apiVersion() >= PROTOCOL_VERSION
                && (request.protocolType() == null || request.protocolName() == null)) {
            return reject(request, Errors.INCONSISTENT_GROUP_PROTOCOL, "");
        }
        if (request.groupId().isEmpty()) {
            return reject(request, Errors.INVALID_GROUP_ID, "");
        }
        return groups.handleClassicRequest(
                        request.groupId(),
                        SyncGroupResult.class,
                        caller ->
                                new Sync(
                                        caller,
                                        request.memberId(),
                                        Optional.ofNullable(request.groupInstanceId()),
                                        request.generationId(),
                                        Optional.ofNullable(request.protocolType()),
                                        Optional.ofNullable(request.protocolName()),
                                        assignments(request)))
                .thenApply(SyncGroupHandler::response);
    }

    private static Map<String, ByteString> assignments(SyncGroupRequestData request) {
        var assignments = new HashMap<String, ByteString>();
        for (var assigned : request.assignments()) {
            assignments.put(
                    assigned.memberId(), UnsafeByteOperations.unsafeWrap(assigned.assignment()));
        }
        return assignments;
    }

    private static SyncGroupResponseData response(SyncGroupResult synced) {
        return new SyncGroupResponseData()
                .setErrorCode(synced.error().code())
                .setProtocolType(synced.protocolType().orElse(null))
                .setProtocolName(synced.protocolName().orElse(null))
                .setAssignment(synced.assignment().toByteArray());
    }

    @Override
    public SyncGroupResponseData errorResponse(
            SyncGroupRequestData request, Errors error, String message) {
        // The Java client retries a JoinGroup after the first error, but fails if SyncGroup gets
        // it.
        boolean isLoading = error == Errors.COORDINATOR_LOAD_IN_PROGRESS;
        return new SyncGroupResponseData()
                .setErrorCode((isLoading ? Errors.COORDINATOR_NOT_AVAILABLE : error).code());
    }
}
