package io.moldau.broker.limits;

import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.group.GroupUsage;
import io.moldau.broker.group.streams.StreamsHeartbeat;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.streams.MemberMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Checks decoded requests against the limits that are not tied to a single metadata command.
public final class RequestAdmission {
    /// Clients name each resource once; a few repetitions are served, as in Kafka.
    private static final int REPETITIONS_MAX = 32;

    private static final CompletableFuture<Outcome.@Nullable Rejected> ADMITTED =
            CompletableFuture.completedFuture(null);

    private static final Set<ApiKeys> UNCHECKED =
            Set.of(
                    ApiKeys.PRODUCE,
                    ApiKeys.FETCH,
                    ApiKeys.SHARE_FETCH,
                    ApiKeys.SHARE_ACKNOWLEDGE,
                    ApiKeys.HEARTBEAT);

    private final MetadataStore store;
    private final Supplier<BrokerConfig> settings;
    private final MetadataMemory memory;
    private final GroupAdmission groups;

    /// @param usage samples the members that this node coordinates
    public RequestAdmission(
            MetadataStore store,
            Supplier<CompletableFuture<GroupUsage>> usage,
            Supplier<BrokerConfig> settings,
            MetadataMemory memory,
            Clock clock) {
        this.store = store;
        this.memory = memory;
        this.settings = settings;
        this.groups = new GroupAdmission(store, usage, settings, memory, clock);
    }

    /// Returns handlers that check each request before the given ones see it.
    public List<RequestHandler<?, ?>> wrap(List<RequestHandler<?, ?>> handlers) {
        return handlers.stream().<RequestHandler<?, ?>>map(this::wrap).toList();
    }

    @SuppressWarnings("unchecked") // The API key determines the message classes.
    private RequestHandler<?, ?> wrap(RequestHandler<?, ?> handler) {
        if (handler.key() == ApiKeys.OFFSET_COMMIT) {
            return new LimitedCommitHandler(
                    (RequestHandler<OffsetCommitRequestData, OffsetCommitResponseData>) handler,
                    this,
                    store);
        }
        return UNCHECKED.contains(handler.key()) ? handler : new LimitedHandler<>(handler, this);
    }

    /// Completes with the rejection, or with null. It is complete on return unless the request adds
    /// a group member or member metadata.
    CompletableFuture<Outcome.@Nullable Rejected> check(ApiMessage request) {
        return switch (request) {
            case JoinGroupRequestData join -> checkJoin(join);
            case SyncGroupRequestData sync -> admitBytes(MemberGrowth.of(sync, store.image()));
            case ConsumerGroupHeartbeatRequestData heartbeat when heartbeat.memberEpoch() == 0 ->
                    checkJoin(heartbeat);
            case ConsumerGroupHeartbeatRequestData heartbeat when heartbeat.memberEpoch() > 0 ->
                    admitBytes(MemberGrowth.of(heartbeat, heartbeat.memberId(), store.image()));
            case StreamsGroupHeartbeatRequestData heartbeat when heartbeat.memberEpoch() == 0 ->
                    checkJoin(heartbeat);
            case StreamsGroupHeartbeatRequestData heartbeat when heartbeat.memberEpoch() > 0 ->
                    checkGrowth(heartbeat);
            case ShareGroupHeartbeatRequestData heartbeat -> checkShareMember(heartbeat);
            case AlterShareGroupOffsetsRequestData alter ->
                    resultOf(groups.admitCommit(alter.groupId(), 0, () -> 0));

            case OffsetCommitRequestData commit -> resultOf(checkCommit(commit));
            case TxnOffsetCommitRequestData commit -> resultOf(checkCommit(commit));
            default -> resultOf(checkCost(request));
        };
    }

    private CompletableFuture<Outcome.@Nullable Rejected> admitBytes(long added) {
        return added > 0 ? groups.admitBytes(added) : ADMITTED;
    }

    private CompletableFuture<Outcome.@Nullable Rejected> checkJoin(JoinGroupRequestData join) {
        var image = store.image();
        var memberId =
                join.memberId().isEmpty()
                        ? MemberGrowth.replacedBy(join.groupId(), "", join.groupInstanceId(), image)
                        : join.memberId();
        return memberId == null
                ? groups.admitMember(
                        join.groupId(),
                        join.protocols().stream()
                                .mapToLong(protocol -> protocol.metadata().length)
                                .sum())
                : admitBytes(MemberGrowth.of(join, memberId, image));
    }

    private CompletableFuture<Outcome.@Nullable Rejected> checkJoin(
            ConsumerGroupHeartbeatRequestData join) {
        var image = store.image();
        var replaced =
                MemberGrowth.replacedBy(join.groupId(), join.memberId(), join.instanceId(), image);
        return replaced == null
                ? groups.admitMember(join.groupId(), MemberGrowth.of(join, join.memberId(), image))
                : admitBytes(MemberGrowth.of(join, replaced, image));
    }

    private CompletableFuture<Outcome.@Nullable Rejected> checkShareMember(
            ShareGroupHeartbeatRequestData heartbeat) {
        if (heartbeat.memberEpoch() < 0 || heartbeat.subscribedTopicNames() == null) {
            return ADMITTED;
        }
        var group = store.image().shareGroups().group(heartbeat.groupId());
        var member = group == null ? null : group.members().get(heartbeat.memberId());
        long added =
                ShareGroupImage.Member.sizeBytes(heartbeat.subscribedTopicNames())
                        - (member == null ? 0 : ShareGroupImage.Member.sizeBytes(member.topics()));
        if (heartbeat.memberEpoch() == 0 && member == null) {
            return groups.admitMember(heartbeat.groupId(), Math.max(0, added));
        }
        return admitBytes(added);
    }

    /// A new member counts with the largest permitted metadata until the next sample.
    private CompletableFuture<Outcome.@Nullable Rejected> checkJoin(
            StreamsGroupHeartbeatRequestData join) {
        var saved = store.image().streamsGroup(join.groupId());
        boolean isMember = saved != null && saved.members().containsKey(join.memberId());
        return isMember
                ? checkGrowth(join)
                : groups.admitMember(join.groupId(), StreamsHeartbeat.MEMBER_BYTES_MAX);
    }

    /// A member can enlarge its metadata after it has joined. Repeating it adds nothing.
    private CompletableFuture<Outcome.@Nullable Rejected> checkGrowth(
            StreamsGroupHeartbeatRequestData heartbeat) {
        var endpoint = heartbeat.userEndpoint();
        var tags = new HashMap<String, String>();
        if (heartbeat.clientTags() != null) {
            heartbeat.clientTags().forEach(tag -> tags.put(tag.key(), tag.value()));
        }
        long sent =
                MemberMetadata.sizeBytes(
                        tags,
                        heartbeat.rackId(),
                        heartbeat.processId(),
                        endpoint == null ? null : endpoint.host());
        var group = store.image().streamsGroup(heartbeat.groupId());
        var member = group == null ? null : group.members().get(heartbeat.memberId());
        long added =
                Math.min(sent, StreamsHeartbeat.MEMBER_BYTES_MAX)
                        - (member == null ? 0 : member.metadata().sizeBytes());
        return admitBytes(added);
    }

    /// Returns the rejection if the stored topologies of streams groups may not grow by
    /// `addedBytes`, or null. The handlers call it, because the size is known only after a request
    /// is converted.
    public Outcome.@Nullable Rejected admitTopology(long addedBytes) {
        var rejection = groups.admitTopology(addedBytes);
        return rejection == null ? null : RetriableRejections.retriable(rejection);
    }

    private static CompletableFuture<Outcome.@Nullable Rejected> resultOf(
            Outcome.@Nullable Rejected rejection) {
        return rejection == null ? ADMITTED : CompletableFuture.completedFuture(rejection);
    }

    private Outcome.@Nullable Rejected checkCost(ApiMessage request) {
        var config = settings.get();
        if (RequestCost.topics(request) > ResourceLimit.REQUEST_TOPICS.valueIn(config)) {
            return ResourceLimit.REQUEST_TOPICS.reject(config);
        }
        if (RequestCost.resources(request) > ResourceLimit.REQUEST_RESOURCES.valueIn(config)) {
            return ResourceLimit.REQUEST_RESOURCES.reject(config);
        }
        if (RequestCost.topicNameBytes(request)
                > ResourceLimit.REQUEST_FIELD_BYTES.valueIn(config)) {
            return ResourceLimit.REQUEST_FIELD_BYTES.reject(config);
        }
        return RequestCost.repetitions(request) > REPETITIONS_MAX
                ? new Outcome.Rejected(
                        Errors.INVALID_REQUEST,
                        "The request repeats more than %s entries.".formatted(REPETITIONS_MAX))
                : null;
    }

    private Outcome.@Nullable Rejected checkCommit(OffsetCommitRequestData commit) {
        long partitions = 0;
        long metadataChars = 0;
        for (var topic : commit.topics()) {
            partitions += topic.partitions().size();
            for (var partition : topic.partitions()) {
                var metadata = partition.committedMetadata();
                metadataChars += metadata == null ? 0 : metadata.length();
            }
        }
        return checkCommit(
                commit.groupId(), partitions, metadataChars, () -> CommitGrowth.of(store, commit));
    }

    private Outcome.@Nullable Rejected checkCommit(TxnOffsetCommitRequestData commit) {
        long partitions = 0;
        long metadataChars = 0;
        for (var topic : commit.topics()) {
            partitions += topic.partitions().size();
            for (var partition : topic.partitions()) {
                var metadata = partition.committedMetadata();
                metadataChars += metadata == null ? 0 : metadata.length();
            }
        }
        return checkCommit(
                commit.groupId(), partitions, metadataChars, () -> CommitGrowth.of(store, commit));
    }

    /// @param growth looks up the committed offsets, which is needed only near a limit
    private Outcome.@Nullable Rejected checkCommit(
            String groupId, long partitions, long metadataChars, Supplier<CommitGrowth> growth) {
        if (!memory.hasRoomFor(CommitGrowth.bytesMax(groupId, partitions, metadataChars))) {
            var rejection = growth.get().admitTo(memory);
            if (rejection != null) {
                return rejection;
            }
        }
        return groups.admitCommit(groupId, partitions, () -> growth.get().newOffsets());
    }
}
