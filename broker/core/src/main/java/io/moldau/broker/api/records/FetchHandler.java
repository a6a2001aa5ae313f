package io.moldau.broker.api.records;

import io.moldau.broker.api.InlineLimits;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.fetch.FetchPlan;
import io.moldau.broker.fetch.FetchSessionCache;
import io.moldau.broker.fetch.FetchTarget;
import io.moldau.broker.fetch.ReadReplicaSelector;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.partition.fetch.FetchItem;
import io.moldau.broker.partition.fetch.FetchJob;
import io.moldau.broker.quota.FetchQuota;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/// `Fetch`, API key 1, versions 4–18.
///
/// - v4: isolation level; `read_committed` consumers receive the last stable offset and the aborted
///   transactions below it
/// - v5: log start offset
/// - v7: fetch sessions (KIP-227)
/// - v9: the current leader epoch, which detects a stale leader or a stale client (KIP-320)
/// - v11: the consumer's rack; the consumer is redirected to a replica in that rack, and may fetch
///   from any replica (KIP-392)
/// - v12: the last fetched epoch in the request and the diverging epoch in the response (KIP-595);
///   flexible versions
/// - v13: topics by id (KIP-516)
/// - v16: the leader's address with NOT_LEADER_OR_FOLLOWER (KIP-951)
/// - v15, v17, v18: fields for Kafka's follower fetches; Moldau's followers do not use Fetch
///
/// `max_bytes` and `partition_max_bytes` are soft limits: the first batch of the response is
/// returned whole, regardless of its size. A later partition whose first batch does not fit returns
/// no records. In the next fetch of a session, it precedes the partitions that returned records.
public final class FetchHandler implements RequestHandler<FetchRequestData, FetchResponseData> {
    private static final byte READ_COMMITTED = 1;
    private static final short FIRST_WITH_RACKS = 11;
    private static final short FIRST_WITH_IDS = 13;

    private final ReplicaManager replicaManager;
    private final FetchSessionCache sessions;
    private final NodeAddresses addresses;
    private final int responseBytesMax;
    private final ReadReplicaSelector replicaSelector;
    private final ReadableTopics readable;
    private final OffsetOutOfRangeVerifier outOfRangeVerifier;

    /// @param metadata used to confirm leadership before OFFSET_OUT_OF_RANGE is returned
    /// @param replicaSelector selects the preferred read replica for a consumer's rack
    /// @param responseBytesMax `fetch.max.bytes` of the broker
    /// @param readable checked on every fetch, because ACLs can change during a fetch session
    public FetchHandler(
            ReplicaManager replicaManager,
            MetadataAccess metadata,
            FetchSessionCache sessions,
            NodeAddresses addresses,
            int responseBytesMax,
            ReadReplicaSelector replicaSelector,
            ReadableTopics readable) {
        this.readable = readable;
        this.replicaSelector = replicaSelector;
        this.replicaManager = replicaManager;
        this.outOfRangeVerifier = new OffsetOutOfRangeVerifier(metadata);
        this.sessions = sessions;
        this.addresses = addresses;
        this.responseBytesMax = responseBytesMax;
    }

    @Override
    public CompletableFuture<FetchResponseData> handle(
            RequestContext context, FetchRequestData request) {
        return switch (sessions.plan(
                request, context.apiVersion(), context.apiVersion() >= FIRST_WITH_IDS)) {
            // A session error is top-level, so the response lists no partitions.
            case FetchPlan.Rejected(var error) ->
                    CompletableFuture.completedFuture(
                            new FetchResponseData().setErrorCode(error.code()));
            case FetchPlan.Read plan when isLarge(plan) ->
                    CompletableFuture.completedFuture(plan)
                            .thenComposeAsync(
                                    _ -> authorize(context, request, plan),
                                    context.connection().workers());
            case FetchPlan.Read plan -> authorize(context, request, plan);
        };
    }

    private static boolean isLarge(FetchPlan.Read plan) {
        return plan.targets().size() > InlineLimits.FETCH_PARTITIONS_MAX;
    }

    private CompletableFuture<FetchResponseData> authorize(
            RequestContext context, FetchRequestData request, FetchPlan.Read plan) {
        var connection = context.connection();
        var authorization = readable.prepare(context, () -> topicsOf(plan));
        return authorization.isDone()
                ? fetch(context, request, plan, authorization.join())
                : authorization.thenComposeAsync(
                        allowed -> fetch(context, request, plan, allowed),
                        isLarge(plan) ? connection.workers() : connection.eventLoop());
    }

    private CompletableFuture<FetchResponseData> fetch(
            RequestContext context,
            FetchRequestData request,
            FetchPlan.Read plan,
            ReadableTopics allowed) {
        int quotaBytes = Math.max(1, context.connection().fetchQuota().availableBytes());
        int bytesMax = Math.min(request.maxBytes(), Math.min(responseBytesMax, quotaBytes));
        var before = replicaManager.image();
        var acls = before.acls();
        var users = before.users();
        UnaryOperator<List<FetchItem>> recheck =
                fetched ->
                        allowed.mayHaveChanged(acls, users, replicaManager.image())
                                ? withoutUnreadable(context, plan, fetched, allowed)
                                : fetched;
        var items = itemsOf(context, request, plan, allowed, bytesMax);
        return anyMustWait(items)
                ? awaitAll(plan, items)
                        .thenCompose(_ ->
                                read(
                                        context,
                                        request,
                                        plan,
                                        itemsOf(context, request, plan, allowed, bytesMax),
                                        bytesMax,
                                        recheck))
                : read(context, request, plan, items, bytesMax, recheck);
    }

    /// A fetch can wait for as long as its client wants, and must not return the records of a topic
    /// that the client has lost meanwhile.
    private List<FetchItem> withoutUnreadable(
            RequestContext context,
            FetchPlan.Read plan,
            List<FetchItem> fetched,
            ReadableTopics allowed) {
        var items = new ArrayList<>(fetched);
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i).error() != Errors.TOPIC_AUTHORIZATION_FAILED
                    && !isReadable(context, plan.targets().get(i), allowed)) {
                items.set(i, FetchItem.unauthorized()).releaseSlice();
            }
        }
        return items;
    }

    private Set<String> topicsOf(FetchPlan.Read plan) {
        return plan.targets().stream()
                .map(this::nameOf)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /// Null for an unknown topic id.
    private @Nullable String nameOf(FetchTarget target) {
        return target.topic().isEmpty()
                ? replicaManager.image().topicName(target.topicId())
                : target.topic();
    }

    private List<FetchItem> itemsOf(
            RequestContext context,
            FetchRequestData request,
            FetchPlan.Read plan,
            ReadableTopics allowed,
            int bytesMax) {
        var items = new ArrayList<FetchItem>(plan.targets().size());
        FetchTarget previous = null;
        boolean isReadable = false;
        int limitBytes = bytesMax;
        for (var target : plan.targets()) {
            if (previous == null || !target.hasSameTopicAs(previous)) {
                isReadable = isReadable(context, target, allowed);
            }
            items.add(
                    isReadable
                            ? itemOf(context, request, target, limitBytes)
                            : FetchItem.unauthorized());
            previous = target;
            // A negative limit applies only to the first partition.
            limitBytes = Math.max(0, limitBytes);
        }
        return items;
    }

    /// An unknown topic id passes, and the partition lookup reports it. A topic name is authorized
    /// whether or not the topic exists.
    private boolean isReadable(RequestContext context, FetchTarget target, ReadableTopics allowed) {
        if (allowed.equals(ReadableTopics.ALL)) {
            return true;
        }
        var name = nameOf(target);
        return name == null || allowed.contains(context, name);
    }

    private static boolean anyMustWait(List<FetchItem> items) {
        for (var item : items) {
            if (mustWait(item)) {
                return true;
            }
        }
        return false;
    }

    private static boolean mustWait(FetchItem item) {
        return item.error() == Errors.UNKNOWN_LEADER_EPOCH
                || item.error() == Errors.OFFSET_NOT_AVAILABLE;
    }

    private CompletableFuture<Void> awaitAll(FetchPlan.Read plan, List<FetchItem> items) {
        return CompletableFuture.allOf(
                IntStream.range(0, items.size())
                        .filter(i -> mustWait(items.get(i)))
                        .mapToObj(i ->
                                items.get(i).error() == Errors.UNKNOWN_LEADER_EPOCH
                                        ? awaitEpoch(plan.targets().get(i))
                                        : awaitOffsetsTopic(plan.targets().get(i)))
                        .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Boolean> awaitOffsetsTopic(FetchTarget target) {
        return find(target, false, target.topic().isEmpty())
                        instanceof PartitionLookup.Found(var partition)
                ? replicaManager.offsetsTopic().update(partition)
                : CompletableFuture.completedFuture(false);
    }

    /// Waits for the client's leader epoch, which it may have learned from a node with newer
    /// metadata than this one.
    private CompletableFuture<Boolean> awaitEpoch(FetchTarget target) {
        var topic =
                target.topic().isEmpty() ? replicaManager.image().topic(target.topicId()) : null;
        var name = topic == null ? target.topic() : topic.name();
        return replicaManager.awaitEpoch(
                new TopicPartition(name, target.partition()), target.currentLeaderEpoch());
    }

    private CompletableFuture<FetchResponseData> read(
            RequestContext context,
            FetchRequestData request,
            FetchPlan.Read plan,
            List<FetchItem> items,
            int bytesMax,
            UnaryOperator<List<FetchItem>> recheck) {
        var connection = context.connection();
        var topicId = items.isEmpty() ? null : items.getFirst().topicId();
        if (topicId != null) {
            connection.onFetch(topicId, request.isolationLevel() == READ_COMMITTED);
        }
        var job =
                new FetchJob(
                                items,
                                Math.min(request.minBytes(), bytesMax),
                                request.maxWaitMs(),
                                plan.delayedFetchOwner(connection),
                                connection::schedule)
                        .withResponseBytesMax(bytesMax)
                        .withMemory(connection.responseMemory())
                        .withLocalTime(context.localTime())
                        .withWorkTime(connection.workTime());
        var deregister = connection.onEnd(job::cancel);
        return job.start()
                .whenComplete((_, _) -> deregister.run())
                .thenCompose(fetched -> outOfRangeVerifier.verify(fetched, connection))
                .thenApplyAsync(
                        fetched ->
                                new ResponseBuilder(context, request, plan, bytesMax)
                                        .build(recheck.apply(fetched)),
                        isLarge(plan) ? connection.workers() : Runnable::run);
    }

    private FetchItem itemOf(
            RequestContext context, FetchRequestData request, FetchTarget target, int bytesMax) {
        boolean anyReplica = context.apiVersion() >= FIRST_WITH_RACKS;
        return switch (find(target, anyReplica, context.apiVersion() >= FIRST_WITH_IDS)) {
            case PartitionLookup.Found(var partition) -> {
                var item =
                        new FetchItem(
                                partition,
                                target.fetchOffset(),
                                Math.min(target.bytesMax(), bytesMax),
                                target.lastFetchedEpoch());
                if (request.isolationLevel() == READ_COMMITTED) {
                    item.withReadCommitted();
                }
                if (partition.name().topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
                    // Only the leader serves it, because it writes only while it sees readers.
                    yield replicaManager.offsetsTopic().onFetch(partition)
                            ? item
                            : FetchItem.outOfDate();
                }
                yield anyReplica ? withPreferredReplica(item, partition, request.rackId()) : item;
            }
            case PartitionLookup.Unavailable unavailable -> FetchItem.unavailable(unavailable);
        };
    }

    private PartitionLookup find(FetchTarget target, boolean anyReplica, boolean byId) {
        int epoch = target.currentLeaderEpoch();
        if (byId) {
            return anyReplica
                    ? replicaManager.findReplica(target.topicId(), target.partition(), epoch)
                    : replicaManager.findLeader(target.topicId(), target.partition(), epoch);
        }
        var name = new TopicPartition(target.topic(), target.partition());
        return anyReplica
                ? replicaManager.findReplica(name, epoch)
                : replicaManager.findLeader(name, epoch);
    }

    /// A follower serves every consumer. The leader redirects a consumer that has a closer replica.
    private FetchItem withPreferredReplica(FetchItem item, Partition partition, String rack) {
        var leadership = partition.leadership();
        int preferredReplica =
                leadership.leader() == replicaManager.nodeId()
                        ? replicaSelector.select(leadership, replicaManager.image(), rack)
                        : -1;
        return item.fromAnyReplica().withNearestReplica(preferredReplica);
    }

    /// Builds one response from the fetched items, within the byte limit of the request.
    private final class ResponseBuilder {
        private final RequestContext context;
        private final FetchRequestData request;
        private final FetchPlan.Read plan;
        private final LeaderHints hints;
        private final FetchResponseData response = new FetchResponseData();
        private FetchableTopicResponse topic;
        private int bytesLeft;
        private final FetchQuota quota;
        private final boolean overQuota;
        private long recordBytes;

        ResponseBuilder(
                RequestContext context,
                FetchRequestData request,
                FetchPlan.Read plan,
                int bytesMax) {
            this.context = context;
            this.request = request;
            this.plan = plan;
            this.quota = context.connection().fetchQuota();
            // Other connections may have used the quota while this fetch was waiting.
            int quotaBytes = quota.availableBytes();
            this.overQuota = quotaBytes == 0;
            this.bytesLeft = Math.min(bytesMax, quotaBytes);
            this.hints = new LeaderHints(replicaManager::image, addresses, context);
        }

        FetchResponseData build(List<FetchItem> fetched) {
            response.setSessionId(plan.sessionId());
            for (int i = 0; i < fetched.size(); i++) {
                var target = plan.targets().get(i);
                var item = fetched.get(i);
                var records = recordsOf(item);
                if (plan.mustInclude(target, item, records.sizeInBytes() > 0)) {
                    topicOf(target).partitions().add(partitionOf(target, item, records));
                }
            }
            quota.record(recordBytes);
            if (recordBytes > 0) {
                context.connection().onRecordsFetched();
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

        private BaseRecords recordsOf(FetchItem item) {
            var reader = item.fileReader();
            var slice = item.takeSlice(bytesLeft, recordBytes == 0 && !overQuota);
            if (slice == null) {
                return MemoryRecords.EMPTY;
            }
            recordBytes += slice.length();
            bytesLeft -= slice.length();
            return RecordPayload.of(slice, reader);
        }

        private FetchableTopicResponse topicOf(FetchTarget target) {
            if (topic == null
                    || !topic.topic().equals(target.topic())
                    || !topic.topicId().equals(target.topicId())) {
                topic =
                        new FetchableTopicResponse()
                                .setTopic(target.topic())
                                .setTopicId(target.topicId());
                response.responses().add(topic);
            }
            return topic;
        }

        /// Java consumers before 2.3 throw an exception for the error of KIP-392.
        private Errors errorOf(FetchItem item) {
            return item.error() == Errors.OFFSET_NOT_AVAILABLE
                            && context.apiVersion() < FIRST_WITH_RACKS
                    ? Errors.NOT_LEADER_OR_FOLLOWER
                    : item.error();
        }

        private PartitionData partitionOf(FetchTarget target, FetchItem item, BaseRecords records) {
            var data =
                    new PartitionData()
                            .setPartitionIndex(target.partition())
                            .setErrorCode(errorOf(item).code())
                            .setHighWatermark(item.highWatermark())
                            .setLastStableOffset(item.lastStableOffset())
                            .setLogStartOffset(item.logStartOffset())
                            .setPreferredReadReplica(item.preferredReplica())
                            .setAbortedTransactions(listsAborted(item) ? aborted(item) : null)
                            .setRecords(records);
            if (item.divergingEpoch() >= 0 && context.apiVersion() >= 12) {
                data.setDivergingEpoch(
                        new EpochEndOffset()
                                .setEpoch(item.divergingEpoch())
                                .setEndOffset(item.divergingEndOffset()));
            }
            if (includesCurrentLeader(item.error()) && hints.isSupported()) {
                data.setCurrentLeader(
                        new LeaderIdAndEpoch()
                                .setLeaderId(item.leaderId())
                                .setLeaderEpoch(item.leaderEpoch()));
                hints.add(item.leaderId());
            }
            return data;
        }

        /// As in Kafka, a partition that is unknown or denied has an empty list. Otherwise only a
        /// `read_committed` read of the log has one.
        private boolean listsAborted(FetchItem item) {
            var error = item.error();
            if (error == Errors.NONE) {
                return request.isolationLevel() == READ_COMMITTED
                        && !item.isFirstBatchTooLarge()
                        && item.divergingEpoch() < 0
                        && item.preferredReplica() < 0;
            }
            return error == Errors.UNKNOWN_TOPIC_ID
                    || error == Errors.UNKNOWN_TOPIC_OR_PARTITION
                    || error == Errors.TOPIC_AUTHORIZATION_FAILED;
        }

        private static List<AbortedTransaction> aborted(FetchItem item) {
            return item.aborted().stream()
                    .map(transaction ->
                            new AbortedTransaction()
                                    .setProducerId(transaction.producerId())
                                    .setFirstOffset(transaction.firstOffset()))
                    .toList();
        }

        private static boolean includesCurrentLeader(Errors error) {
            return error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH;
        }
    }

    @Override
    public FetchResponseData errorResponse(FetchRequestData request, Errors error, String message) {
        var response = new FetchResponseData().setErrorCode(error.code());
        for (var topic : request.topics()) {
            var topicResponse =
                    new FetchableTopicResponse()
                            .setTopic(topic.topic())
                            .setTopicId(topic.topicId());
            for (var requested : topic.partitions()) {
                topicResponse
                        .partitions()
                        .add(FetchResponse.partitionResponse(requested.partition(), error));
            }
            response.responses().add(topicResponse);
        }
        return response;
    }
}
