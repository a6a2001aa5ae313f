package io.moldau.broker.api.group;

import com.google.protobuf.UnsafeByteOperations;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.classic.Caller;
import io.moldau.broker.group.classic.GroupEvent.Join;
import io.moldau.broker.group.classic.GroupEvent.Protocol;
import io.moldau.broker.group.classic.GroupResponse.JoinGroupResult;
import io.moldau.env.RepetitionLimiter;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `JoinGroup`, API key 11, versions 0–9.
///
/// - v1: a rebalance timeout separate from the session timeout (KIP-62)
/// - v4: a new member first receives its id and joins with a second request (KIP-394)
/// - v5: static members (KIP-345)
/// - v6: flexible versions
/// - v7: the response includes the protocol type (KIP-559); the protocol name may be null
/// - v8: the reason (KIP-800)
/// - v9: a rejoining static leader may skip the assignment (KIP-814)
public record JoinGroupHandler(GroupCoordinator groups)
        implements RequestHandler<JoinGroupRequestData, JoinGroupResponseData> {
    private static final Logger LOGGER = LoggerFactory.getLogger(JoinGroupHandler.class);

    private static final short ID_ROUND_TRIP_VERSION = 4;
    private static final short NULL_PROTOCOL_VERSION = 7;
    private static final short SKIP_ASSIGNMENT_VERSION = 9;

    @Override
    public CompletableFuture<JoinGroupResponseData> handle(
            RequestContext context, JoinGroupRequestData request) {
        short version = context.apiVersion();
        var error = validate(request);
        if (error != Errors.NONE) {
            var rejection =
                    new JoinGroupResponseData()
                            .setErrorCode(error.code())
                            .setMemberId(request.memberId());
            return CompletableFuture.completedFuture(
                    rejection.setProtocolName(noProtocol(version)));
        }
        return groups.handleClassicRequest(
                        request.groupId(),
                        JoinGroupResult.class,
                        caller -> event(context, request, caller))
                .thenApply(joined -> {
                    if (joined.error() == Errors.MESSAGE_TOO_LARGE) {
                        logTooLarge(context, request);
                    }
                    return response(joined, version);
                });
    }

    /// These errors do not depend on the group, so every node returns them.
    private Errors validate(JoinGroupRequestData request) {
        if (request.groupId().isEmpty()) {
            return Errors.INVALID_GROUP_ID;
        }
        return groups.settings().allowsSessionTimeout(request.sessionTimeoutMs())
                ? Errors.NONE
                : Errors.INVALID_SESSION_TIMEOUT;
    }

    /// Logs the reason, because the response has no field for an error message.
    private void logTooLarge(RequestContext context, JoinGroupRequestData request) {
        long bytes =
                request.protocols().stream()
                        .mapToLong(protocol ->
                                (long) protocol.name().length() + protocol.metadata().length)
                        .sum();
        RepetitionLimiter.atWarn(LOGGER, "rejected join: member metadata is too large")
                .addKeyValue("group", request.groupId())
                .addKeyValue("clientId", context.clientId())
                .addKeyValue("reason", groups.settings().sizeExceeded(bytes))
                .log();
    }

    private static Join event(RequestContext context, JoinGroupRequestData request, Caller caller) {
        short version = context.apiVersion();
        var instanceId = Optional.ofNullable(request.groupInstanceId());
        return new Join(
                caller,
                request.memberId(),
                instanceId.orElse(context.clientId()) + "-" + UUID.randomUUID(),
                instanceId,
                context.clientId(),
                context.clientHost(),
                request.sessionTimeoutMs(),
                version == 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs(),
                request.protocolType(),
                protocols(request),
                version >= ID_ROUND_TRIP_VERSION,
                version >= SKIP_ASSIGNMENT_VERSION,
                request.reason() == null ? "" : request.reason());
    }

    private static List<Protocol> protocols(JoinGroupRequestData request) {
        return request.protocols().stream()
                .map(p -> new Protocol(p.name(), UnsafeByteOperations.unsafeWrap(p.metadata())))
                .toList();
    }

    private static JoinGroupResponseData response(JoinGroupResult joined, short version) {
        var response =
                new JoinGroupResponseData()
                        .setErrorCode(joined.error().code())
                        .setMemberId(joined.memberId())
                        .setGenerationId(joined.generation())
                        .setProtocolType(joined.protocolType().orElse(null))
                        .setProtocolName(joined.protocolName().orElse(noProtocol(version)))
                        .setLeader(joined.leaderId())
                        .setSkipAssignment(joined.skipAssignment());
        for (var member : joined.members()) {
            response.members()
                    .add(
                            new JoinGroupResponseMember()
                                    .setMemberId(member.memberId())
                                    .setGroupInstanceId(member.instanceId().orElse(null))
                                    .setMetadata(member.metadata().toByteArray()));
        }
        return response;
    }

    private static @Nullable String noProtocol(short version) {
        return version >= NULL_PROTOCOL_VERSION ? null : "";
    }

    @Override
    public JoinGroupResponseData errorResponse(
            JoinGroupRequestData request, Errors error, String message) {
        // An empty protocol name can be serialized at every version; null cannot.
        return new JoinGroupResponseData().setErrorCode(error.code()).setProtocolName("");
    }
}
