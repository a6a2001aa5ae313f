package io.moldau.broker.api.group;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.classic.GroupEvent.Leave;
import io.moldau.broker.group.classic.GroupEvent.LeavingMember;
import io.moldau.broker.group.classic.GroupResponse.LeaveGroupResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.protocol.Errors;

/// `LeaveGroup`, API key 13, versions 0–5.
///
/// - v3: batches of members; static members are identified by instance id (KIP-345)
/// - v4: flexible versions
/// - v5: the reason (KIP-800)
public record LeaveGroupHandler(GroupCoordinator groups)
        implements RequestHandler<LeaveGroupRequestData, LeaveGroupResponseData> {
    private static final short BATCH_VERSION = 3;

    @Override
    public CompletableFuture<LeaveGroupResponseData> handle(
            RequestContext context, LeaveGroupRequestData request) {
        if (request.groupId().isEmpty()) {
            return CompletableFuture.completedFuture(
                    new LeaveGroupResponseData().setErrorCode(Errors.INVALID_GROUP_ID.code()));
        }
        boolean batch = context.apiVersion() >= BATCH_VERSION;
        var leavingMembers =
                batch
                        ? request.members().stream().map(LeaveGroupHandler::leavingMember).toList()
                        : List.of(new LeavingMember(request.memberId(), Optional.empty(), ""));
        return groups.handleClassicRequest(
                        request.groupId(),
                        LeaveGroupResult.class,
                        caller -> new Leave(caller, leavingMembers))
                .thenApply(result -> batch ? batchResponse(result) : singleResponse(result));
    }

    private static LeavingMember leavingMember(LeaveGroupRequestData.MemberIdentity member) {
        return new LeavingMember(
                member.memberId(),
                Optional.ofNullable(member.groupInstanceId()),
                member.reason() == null ? "" : member.reason());
    }

    private static LeaveGroupResponseData singleResponse(LeaveGroupResult result) {
        return new LeaveGroupResponseData()
                .setErrorCode(result.members().getFirst().error().code());
    }

    private static LeaveGroupResponseData batchResponse(LeaveGroupResult result) {
        return new LeaveGroupResponseData()
                .setMembers(
                        result.members().stream()
                                .map(outcome ->
                                        new MemberResponse()
                                                .setMemberId(outcome.memberId())
                                                .setGroupInstanceId(
                                                        outcome.instanceId().orElse(null))
                                                .setErrorCode(outcome.error().code()))
                                .toList());
    }

    @Override
    public LeaveGroupResponseData errorResponse(
            LeaveGroupRequestData request, Errors error, String message) {
        return new LeaveGroupResponseData().setErrorCode(error.code());
    }
}
