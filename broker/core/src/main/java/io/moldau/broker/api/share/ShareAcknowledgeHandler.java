package io.moldau.broker.api.share;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.share.ShareFetchLimits;
import io.moldau.broker.share.ShareItem;
import io.moldau.broker.share.ShareSession;
import io.moldau.broker.share.ShareSessions;
import io.moldau.metadata.PartitionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/// `ShareAcknowledge`, API key 79, versions 1–2 (KIP-932).
///
/// - v2: the renewal of locks (KIP-1222)
///
/// The acknowledgements of one partition are applied together or not at all, and are durable when
/// the response reports no error.
public record ShareAcknowledgeHandler(ShareRequests requests)
        implements RequestHandler<ShareAcknowledgeRequestData, ShareAcknowledgeResponseData> {
    @Override
    public CompletableFuture<ShareAcknowledgeResponseData> handle(
            RequestContext context, ShareAcknowledgeRequestData request) {
        var invalid = ShareRequests.validateIds(request.groupId(), request.memberId());
        if (invalid != null) {
            return reject(request, Errors.INVALID_REQUEST, invalid);
        }
        int epoch = request.shareSessionEpoch();
        if (epoch == ShareSessions.OPEN_EPOCH) {
            return reject(
                    request,
                    Errors.INVALID_SHARE_SESSION_EPOCH,
                    "Only a ShareFetch request can open a session.");
        }
        return switch (requests.sessions()
                .advance(request.groupId(), request.memberId(), epoch, Set.of(), Set.of())) {
            case ShareSessions.Lookup.Found(var session) ->
                    requests.run(
                                    context,
                                    session,
                                    List.of(),
                                    acknowledgementsOf(request),
                                    ShareFetchLimits.NO_RECORDS,
                                    epoch == ShareSessions.CLOSE_EPOCH)
                            .thenApply(items -> response(context, session, items));
            case ShareSessions.Lookup.Rejected(var error, var message) ->
                    reject(request, error, message);
        };
    }

    private static Map<PartitionId, RequestedAcknowledgements> acknowledgementsOf(
            ShareAcknowledgeRequestData request) {
        var acknowledged = new LinkedHashMap<PartitionId, RequestedAcknowledgements>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var requested =
                        acknowledged.computeIfAbsent(
                                new PartitionId(topic.topicId(), partition.partitionIndex()),
                                _ -> new RequestedAcknowledgements(request.isRenewAck()));
                for (var batch : partition.acknowledgementBatches()) {
                    requested.add(
                            batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
                }
            }
        }
        return acknowledged;
    }

    private ShareAcknowledgeResponseData response(
            RequestContext context, ShareSession session, List<ShareItem> items) {
        var response =
                new ShareAcknowledgeResponseData()
                        .setAcquisitionLockTimeoutMs(
                                requests.manager().lockDurationMs(session.groupId()));
        var hints = requests.hints(context);
        for (var item : items) {
            var topic = response.responses().find(item.id().topicId());
            if (topic == null) {
                topic = new ShareAcknowledgeTopicResponse().setTopicId(item.id().topicId());
                response.responses().add(topic);
            }
            var data = new PartitionData().setPartitionIndex(item.id().partition());
            var error = item.acknowledgeError();
            if (error != null) {
                data.setErrorCode(error.error().code()).setErrorMessage(error.message());
            }
            var leadership = requests.leadershipFor(item, error);
            if (leadership != null) {
                data.currentLeader()
                        .setLeaderId(leadership.leader())
                        .setLeaderEpoch(leadership.leaderEpoch());
                hints.add(leadership.leader());
            }
            topic.partitions().add(data);
        }
        hints.writeTo((id, host, port, rack) ->
                response.nodeEndpoints()
                        .add(
                                new NodeEndpoint()
                                        .setNodeId(id)
                                        .setHost(host)
                                        .setPort(port)
                                        .setRack(rack)));
        return response;
    }

    @Override
    public ShareAcknowledgeResponseData errorResponse(
            ShareAcknowledgeRequestData request, Errors error, String message) {
        return new ShareAcknowledgeResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
