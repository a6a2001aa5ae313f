package io.moldau.broker.api.share;

import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.records.LeaderHints;
import io.moldau.broker.quota.FetchQuota;
import io.moldau.broker.share.ShareFetchLimits;
import io.moldau.broker.share.ShareItem;
import io.moldau.broker.share.ShareSession;
import io.moldau.broker.share.ShareSessions;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// `ShareFetch`, API key 78, versions 1–2 (KIP-932).
///
/// - v2: an exact record limit (KIP-1206); the renewal of locks (KIP-1222)
///
/// A response has whole batches, and lists the offsets in them that the member has acquired. It
/// includes the partitions that the request adds to the session or acknowledges, and those that
/// have records or an error. A request that asks for no records does not list the added ones.
///
/// @param responseBytesMax `fetch.max.bytes` of the broker
public record ShareFetchHandler(ShareRequests requests, int responseBytesMax)
        implements RequestHandler<ShareFetchRequestData, ShareFetchResponseData> {
    private static final byte RECORD_LIMIT_MODE = 1;

    @Override
    public CompletableFuture<ShareFetchResponseData> handle(
            RequestContext context, ShareFetchRequestData request) {
        var named = new LinkedHashSet<PartitionId>();
        var acknowledged = new LinkedHashMap<PartitionId, RequestedAcknowledgements>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var id = new PartitionId(topic.topicId(), partition.partitionIndex());
                named.add(id);
                for (var batch : partition.acknowledgementBatches()) {
                    acknowledged
                            .computeIfAbsent(
                                    id, _ -> new RequestedAcknowledgements(request.isRenewAck()))
                            .add(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
                }
            }
        }
        var invalid = validate(request, !acknowledged.isEmpty());
        if (invalid != null) {
            return reject(request, Errors.INVALID_REQUEST, invalid);
        }
        return switch (sessionOf(context, request, named)) {
            case ShareSessions.Lookup.Found(var session) ->
                    fetch(context, request, session, acknowledged);
            case ShareSessions.Lookup.Rejected(var error, var message) ->
                    reject(context, request, error, message);
        };
    }

    private static @Nullable String validate(
            ShareFetchRequestData request, boolean hasAcknowledgements) {
        var invalidIds = ShareRequests.validateIds(request.groupId(), request.memberId());
        if (invalidIds != null) {
            return invalidIds;
        }
        if (request.isRenewAck()
                && (request.maxBytes() != 0
                        || request.minBytes() != 0
                        || request.maxRecords() != 0
                        || request.maxWaitMs() != 0)) {
            return "A request that renews locks must set maxBytes, minBytes, maxRecords and maxWaitMs to 0.";
        }
        return request.shareSessionEpoch() == ShareSessions.OPEN_EPOCH && hasAcknowledgements
                ? "The request that opens a session cannot acknowledge records."
                : null;
    }

    private ShareSessions.Lookup sessionOf(
            RequestContext context, ShareFetchRequestData request, Set<PartitionId> named) {
        if (request.shareSessionEpoch() == ShareSessions.OPEN_EPOCH) {
            return requests.sessions()
                    .open(
                            request.groupId(),
                            request.memberId(),
                            named,
                            context.connection()::onEnd);
        }
        var forgotten = new HashSet<PartitionId>();
        for (var topic : request.forgottenTopicsData()) {
            topic.partitions()
                    .forEach(index -> forgotten.add(new PartitionId(topic.topicId(), index)));
        }
        return requests.sessions()
                .advance(
                        request.groupId(),
                        request.memberId(),
                        request.shareSessionEpoch(),
                        named,
                        forgotten);
    }

    /// Clients retry without a back-off, so the rejection at the session limit is delayed.
    private CompletableFuture<ShareFetchResponseData> reject(
            RequestContext context, ShareFetchRequestData request, Errors error, String message) {
        var response = errorResponse(request, error, message);
        if (error != Errors.SHARE_SESSION_LIMIT_REACHED) {
            return CompletableFuture.completedFuture(response);
        }
        var delayed = new CompletableFuture<ShareFetchResponseData>();
        var _ =
                context.connection()
                        .schedule(
                                Math.clamp(request.maxWaitMs(), 0, 1_000),
                                () -> delayed.complete(response));
        return delayed;
    }

    private CompletableFuture<ShareFetchResponseData> fetch(
            RequestContext context,
            ShareFetchRequestData request,
            ShareSession session,
            Map<PartitionId, RequestedAcknowledgements> acknowledged) {
        boolean wantsRecords = request.maxRecords() != 0 && request.maxBytes() != 0;
        var added = wantsRecords ? session.lastAdded() : Set.<PartitionId>of();
        boolean isClosing = request.shareSessionEpoch() == ShareSessions.CLOSE_EPOCH;
        var quota = context.connection().fetchQuota();
        // A client that is over its quota acquires nothing, so that no lock expires while it waits.
        int bytesMax =
                Math.min(request.maxBytes(), Math.min(responseBytesMax, quota.availableBytes()));
        var limits =
                new ShareFetchLimits(
                        request.maxRecords(),
                        request.shareAcquireMode() == RECORD_LIMIT_MODE,
                        request.batchSize(),
                        Math.min(request.minBytes(), bytesMax),
                        bytesMax,
                        request.maxWaitMs());
        var fetched =
                new ArrayList<>(
                        isClosing || request.isRenewAck() ? List.of() : session.partitions());
        // Each request starts with another partition, so that none is starved by the record limit.
        Collections.rotate(fetched, -request.shareSessionEpoch());
        if (!fetched.isEmpty()) {
            context.connection().onFetch(fetched.getFirst().topicId(), false);
        }
        return requests.run(context, session, fetched, acknowledged, limits, isClosing)
                .thenApply(items ->
                        response(context, session, items, added, acknowledged.keySet(), quota));
    }

    private ShareFetchResponseData response(
            RequestContext context,
            ShareSession session,
            List<ShareItem> items,
            Set<PartitionId> added,
            Set<PartitionId> acknowledged,
            FetchQuota quota) {
        var response =
                new ShareFetchResponseData()
                        .setAcquisitionLockTimeoutMs(
                                requests.manager().lockDurationMs(session.groupId()));
        var hints = requests.hints(context);
        long recordBytes = 0;
        for (var item : items) {
            if (item.fetchError() == null
                    && item.acquired().isEmpty()
                    && !added.contains(item.id())
                    && !acknowledged.contains(item.id())) {
                continue;
            }
            var topic = response.responses().find(item.id().topicId());
            if (topic == null) {
                topic = new ShareFetchableTopicResponse().setTopicId(item.id().topicId());
                response.responses().add(topic);
            }
            var partition = partitionOf(item, acknowledged.contains(item.id()), hints);
            recordBytes += partition.records().sizeInBytes();
            topic.partitions().add(partition);
        }
        quota.record(recordBytes);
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

    private PartitionData partitionOf(ShareItem item, boolean isAcknowledged, LeaderHints hints) {
        var slice = item.takeSlice();
        var data =
                new PartitionData()
                        .setPartitionIndex(item.id().partition())
                        .setRecords(
                                slice == null
                                        ? MemoryRecords.EMPTY
                                        : RecordPayload.of(slice, item.fileReader()));
        for (var range : item.acquired()) {
            data.acquiredRecords()
                    .add(
                            new AcquiredRecords()
                                    .setFirstOffset(range.first())
                                    .setLastOffset(range.last())
                                    .setDeliveryCount((short) range.deliveryCount()));
        }
        var acknowledgeError = item.acknowledgeError();
        if (isAcknowledged && acknowledgeError != null) {
            data.setAcknowledgeErrorCode(acknowledgeError.error().code())
                    .setAcknowledgeErrorMessage(acknowledgeError.message());
        }
        var fetchError = item.fetchError();
        if (fetchError != null) {
            data.setErrorCode(fetchError.error().code()).setErrorMessage(fetchError.message());
        }
        var leadership = requests.leadershipFor(item, fetchError);
        if (leadership != null) {
            data.currentLeader()
                    .setLeaderId(leadership.leader())
                    .setLeaderEpoch(leadership.leaderEpoch());
            hints.add(leadership.leader());
        }
        return data;
    }

    @Override
    public ShareFetchResponseData errorResponse(
            ShareFetchRequestData request, Errors error, String message) {
        return new ShareFetchResponseData().setErrorCode(error.code()).setErrorMessage(message);
    }
}
