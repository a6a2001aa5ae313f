package io.moldau.broker.api;

import io.moldau.broker.fetch.FetchPlan;
import io.moldau.broker.fetch.FetchSessions;
import io.moldau.broker.fetch.FetchTarget;
import io.moldau.broker.fetch.NearestReplica;
import io.moldau.broker.partition.FetchItem;
import io.moldau.broker.partition.FetchJob;
import io.moldau.broker.partition.Lookup;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.quota.FetchQuota;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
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

    private final Partitions partitions;
    private final FetchSessions sessions;
    private final NodeAddresses addresses;
    private final int responseBytesMax;
    private final NearestReplica nearest;
    private final ReadableTopics readable;
    private final OutOfRange outOfRange;

    /// @param metadata used to confirm leadership before OFFSET_OUT_OF_RANGE is returned
    /// @param nearest selects the preferred read replica for a consumer's rack
    /// @param responseBytesMax `fetch.max.bytes` of the broker
    /// @param readable checked on every fetch, because ACLs can change during a fetch session
    public FetchHandler(
            Partitions partitions,
            MetadataAccess metadata,
            FetchSessions sessions,
            NodeAddresses addresses,
            int responseBytesMax,
            NearestReplica nearest,
            ReadableTopics readable) {
        this.readable = readable;
        this.nearest = nearest;
        this.partitions = partitions;
        this.outOfRange = new OutOfRange(metadata);
        this.sessions = sessions;
        this.addresses = addresses;
        this.responseBytesMax = responseBytesMax;
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.FETCH;
    }

    @Override
    public CompletableFuture<FetchResponseData> handle(
            RequestContext context, FetchRequestData request) {
        return switch (sessions.plan(
                request, context.apiVersion(), context.apiVersion() >= FIRST_WITH_IDS)) {
            // A session error is top-level, so the response lists no partitions.
            case FetchPlan.Refused(var error) ->
                    CompletableFuture.completedFuture(
                            new FetchResponseData().setErrorCode(error.code()));
            case FetchPlan.Read plan -> {
                var decided = readable.prepare(context, () -> topicsOf(plan));
                yield decided.isDone()
                        ? fetch(context, request, plan, decided.join())
                        : decided.thenComposeAsync(
                                allowed -> fetch(context, request, plan, allowed),
                                context.connection().eventLoop());
            }
        };
    }

    private CompletableFuture<FetchResponseData> fetch(
            RequestContext context,
            FetchRequestData request,
            FetchPlan.Read plan,
            ReadableTopics allowed) {
        int quotaBytes = Math.max(1, context.connection().fetchQuota().availableBytes());
        int bytesMax = Math.min(request.maxBytes(), Math.min(responseBytesMax, quotaBytes));
        var items = itemsOf(context, request, plan, allowed, bytesMax);
        return hasEarly(items)
                ? awaitEpochs(plan, items)
                        .thenCompose(_ ->
                                read(
                                        context,
                                        request,
                                        plan,
                                        itemsOf(context, request, plan, allowed, bytesMax),
                                        bytesMax))
                : read(context, request, plan, items, bytesMax);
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
                ? partitions.image().topicName(target.topicId())
                : target.topic();
    }

    private List<FetchItem> itemsOf(
            RequestContext context,
            FetchRequestData request,
            FetchPlan.Read plan,
            ReadableTopics allowed,
            int bytesMax) {
        var items = new ArrayList<FetchItem>(plan.targets().size());
        FetchTarget before = null;
        boolean isReadable = false;
        int left = bytesMax;
        for (var target : plan.targets()) {
            if (before == null || !target.isOfTopicOf(before)) {
                isReadable = isReadable(context, target, allowed);
            }
            items.add(isReadable ? itemOf(context, request, target, left) : FetchItem.denied());
            before = target;
            left = Math.max(0, left); // A negative limit applies only to the first partition.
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

    private static boolean hasEarly(List<FetchItem> items) {
        for (var item : items) {
            if (isEarly(item)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isEarly(FetchItem item) {
        return item.error() == Errors.UNKNOWN_LEADER_EPOCH;
    }

    private CompletableFuture<Void> awaitEpochs(FetchPlan.Read plan, List<FetchItem> items) {
        return CompletableFuture.allOf(
                IntStream.range(0, items.size())
                        .filter(i -> isEarly(items.get(i)))
                        .mapToObj(i -> awaitEpoch(plan.targets().get(i)))
                        .toArray(CompletableFuture[]::new));
    }

    /// Waits for the client's leader epoch, which it may have learned from a node with newer
    /// metadata than this one.
    private CompletableFuture<Boolean> awaitEpoch(FetchTarget target) {
        var topic = target.topic().isEmpty() ? partitions.image().topic(target.topicId()) : null;
        var name = topic == null ? target.topic() : topic.name();
        return partitions.awaitEpoch(
                new TopicPartition(name, target.partition()), target.currentLeaderEpoch());
    }

    private CompletableFuture<FetchResponseData> read(
            RequestContext context,
            FetchRequestData request,
            FetchPlan.Read plan,
            List<FetchItem> items,
            int bytesMax) {
        var connection = context.connection();
        var job =
                new FetchJob(
                                items,
                                Math.min(request.minBytes(), bytesMax),
                                request.maxWaitMs(),
                                plan.waiter(connection),
                                connection::schedule)
                        .countedBy(connection.workTime());
        var forget = connection.onEnd(job::cancel);
        return job.start()
                .whenComplete((_, _) -> forget.run())
                .thenCompose(found -> outOfRange.confirmed(found, connection))
                .thenApply(found -> new Answer(context, request, plan, bytesMax).of(found));
    }

    private FetchItem itemOf(
            RequestContext context, FetchRequestData request, FetchTarget target, int bytesMax) {
        boolean anyReplica = context.apiVersion() >= FIRST_WITH_RACKS;
        return switch (find(target, anyReplica, context.apiVersion() >= FIRST_WITH_IDS)) {
            case Lookup.Found(var partition) -> {
                var item =
                        new FetchItem(
                                partition,
                                target.fetchOffset(),
                                Math.min(target.bytesMax(), bytesMax),
                                target.lastFetchedEpoch());
                if (request.isolationLevel() == READ_COMMITTED) {
                    item.committedOnly();
                }
                yield anyReplica ? placed(item, partition, request.rackId()) : item;
            }
            case Lookup.NotHere notHere -> FetchItem.notHere(notHere);
        };
    }

    private Lookup find(FetchTarget target, boolean anyReplica, boolean byId) {
        int epoch = target.currentLeaderEpoch();
        if (byId) {
            return anyReplica
                    ? partitions.keeping(target.topicId(), target.partition(), epoch)
                    : partitions.leading(target.topicId(), target.partition(), epoch);
        }
        var name = new TopicPartition(target.topic(), target.partition());
        return anyReplica ? partitions.keeping(name, epoch) : partitions.leading(name, epoch);
    }

    /// A follower serves every consumer. The leader redirects a consumer that has a closer replica.
    private FetchItem placed(FetchItem item, Partition partition, String rack) {
        var leadership = partition.leadership();
        int nearer =
                leadership.leader() == partitions.nodeId()
                        ? nearest.of(leadership, partitions.image(), rack)
                        : -1;
        return item.fromAnyReplica().nearerAt(nearer);
    }

    /// Builds one response from the fetched items, within the byte limit of the request.
    private final class Answer {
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

        Answer(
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
            this.hints = new LeaderHints(partitions::image, addresses, context);
        }

        FetchResponseData of(List<FetchItem> found) {
            response.setSessionId(plan.sessionId());
            for (int i = 0; i < found.size(); i++) {
                var target = plan.targets().get(i);
                var item = found.get(i);
                var records = recordsOf(item);
                if (plan.mustTell(target, item, records.sizeInBytes() > 0)) {
                    topicOf(target).partitions().add(partitionOf(target, item, records));
                }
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

        private BaseRecords recordsOf(FetchItem item) {
            var slice = item.takeSlice(bytesLeft, recordBytes == 0 && !overQuota);
            if (slice == null) {
                return MemoryRecords.EMPTY;
            }
            recordBytes += slice.length();
            bytesLeft -= slice.length();
            return RecordPayload.of(slice);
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

        private PartitionData partitionOf(FetchTarget target, FetchItem item, BaseRecords records) {
            var data =
                    new PartitionData()
                            .setPartitionIndex(target.partition())
                            .setErrorCode(item.error().code())
                            .setHighWatermark(item.highWatermark())
                            .setLastStableOffset(item.lastStableOffset())
                            .setLogStartOffset(item.logStartOffset())
                            .setPreferredReadReplica(item.preferredReplica())
                            .setAbortedTransactions(
                                    request.isolationLevel() == READ_COMMITTED
                                            ? aborted(item)
                                            : null)
                            .setRecords(records);
            if (item.divergingEpoch() >= 0 && context.apiVersion() >= 12) {
                data.setDivergingEpoch(
                        new EpochEndOffset()
                                .setEpoch(item.divergingEpoch())
                                .setEndOffset(item.divergingEndOffset()));
            }
            if (tellsLeader(item.error()) && context.apiVersion() >= 12) {
                data.setCurrentLeader(
                        new LeaderIdAndEpoch()
                                .setLeaderId(item.leaderId())
                                .setLeaderEpoch(item.leaderEpoch()));
                hints.add(item.leaderId());
            }
            return data;
        }

        private static List<AbortedTransaction> aborted(FetchItem item) {
            return item.aborted().stream()
                    .map(one ->
                            new AbortedTransaction()
                                    .setProducerId(one.producerId())
                                    .setFirstOffset(one.firstOffset()))
                    .toList();
        }

        private static boolean tellsLeader(Errors error) {
            return error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH;
        }
    }

    @Override
    public FetchResponseData errorResponse(FetchRequestData request, Errors error, String message) {
        var response = new FetchResponseData().setErrorCode(error.code());
        for (var topic : request.topics()) {
            var answers =
                    new FetchableTopicResponse()
                            .setTopic(topic.topic())
                            .setTopicId(topic.topicId());
            for (var asked : topic.partitions()) {
                answers.partitions().add(FetchResponse.partitionResponse(asked.partition(), error));
            }
            response.responses().add(answers);
        }
        return response;
    }
}
