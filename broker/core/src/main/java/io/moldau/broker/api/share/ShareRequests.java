package io.moldau.broker.api.share;

import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.records.LeaderHints;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.share.ShareFetchLimits;
import io.moldau.broker.share.ShareItem;
import io.moldau.broker.share.SharePartitionManager;
import io.moldau.broker.share.ShareSession;
import io.moldau.broker.share.ShareSessions;
import io.moldau.broker.share.core.ShareError;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The steps that ShareFetch and ShareAcknowledge have in common. Thread-safe.
///
/// @param readable checked on every request, because ACLs can change during a session
public record ShareRequests(
        ReplicaManager replicaManager,
        SharePartitionManager manager,
        ShareSessions sessions,
        NodeAddresses addresses,
        ReadableTopics readable) {
    /// The length of a UUID as text.
    private static final int MEMBER_ID_CHARS_MAX = 36;

    /// Returns the error message if an id is invalid.
    static @Nullable String validateIds(@Nullable String groupId, @Nullable String memberId) {
        if (groupId == null) {
            return "The group id is missing.";
        }
        return memberId == null || memberId.isEmpty() || memberId.length() > MEMBER_ID_CHARS_MAX
                ? "The member id must have 1 to %s characters.".formatted(MEMBER_ID_CHARS_MAX)
                : null;
    }

    /// Authorizes the partitions, applies the acknowledgements and acquires records.
    ///
    /// @param fetched the partitions to acquire records from, in that order
    /// @param isClosing whether to release the member's other records afterwards
    /// @return an item for each partition in `fetched` or `acknowledged`
    CompletableFuture<List<ShareItem>> run(
            RequestContext context,
            ShareSession session,
            List<PartitionId> fetched,
            Map<PartitionId, RequestedAcknowledgements> acknowledged,
            ShareFetchLimits limits,
            boolean isClosing) {
        var connection = context.connection();
        var workTime = connection.workTime();
        Function<ReadableTopics, CompletableFuture<List<ShareItem>>> submit =
                allowed -> {
                    var acls = replicaManager.image().acls();
                    var users = replicaManager.image().users();
                    var items = itemsOf(context, fetched, acknowledged, allowed);
                    var job =
                            manager.submit(
                                    session,
                                    items,
                                    hasMoved(items) ? limits.withoutWait() : limits,
                                    connection::schedule,
                                    workTime);
                    var deregister = connection.onEnd(job::expire);
                    return job.result()
                            .thenApply(_ -> {
                                deregister.run();
                                if (allowed.mayHaveChanged(acls, users, replicaManager.image())) {
                                    withholdUnreadable(context, items, allowed);
                                }
                                return items;
                            });
                };
        var authorization =
                readable.prepare(context, () -> topicsOf(fetched, acknowledged.keySet()));
        var done =
                authorization.isDone()
                        ? authorization.thenCompose(submit)
                        : authorization.thenComposeAsync(submit, connection.requestExecutor());
        return isClosing ? done.whenComplete((_, _) -> manager.release(session)) : done;
    }

    /// The client may have lost a topic while its request waited.
    private void withholdUnreadable(
            RequestContext context, List<ShareItem> items, ReadableTopics allowed) {
        for (var item : items) {
            var topic = replicaManager.image().topicName(item.id().topicId());
            if (!item.acquired().isEmpty() && topic != null && !allowed.contains(context, topic)) {
                item.withhold(Errors.TOPIC_AUTHORIZATION_FAILED);
            }
        }
    }

    private Set<String> topicsOf(List<PartitionId> fetched, Set<PartitionId> acknowledged) {
        var image = replicaManager.image();
        return Stream.concat(fetched.stream(), acknowledged.stream())
                .map(id -> image.topicName(id.topicId()))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private List<ShareItem> itemsOf(
            RequestContext context,
            List<PartitionId> fetched,
            Map<PartitionId, RequestedAcknowledgements> acknowledged,
            ReadableTopics allowed) {
        var items = new ArrayList<ShareItem>(fetched.size() + 1);
        var onlyAcknowledged = new LinkedHashSet<>(acknowledged.keySet());
        var isReadable = new HashMap<String, Boolean>();
        Predicate<String> authorizer =
                topic -> isReadable.computeIfAbsent(topic, _ -> allowed.contains(context, topic));
        for (var id : fetched) {
            onlyAcknowledged.remove(id);
            items.add(itemOf(id, true, acknowledged.get(id), authorizer));
        }
        onlyAcknowledged.forEach(
                id -> items.add(itemOf(id, false, acknowledged.get(id), authorizer)));
        return items;
    }

    private ShareItem itemOf(
            PartitionId id,
            boolean isFetched,
            @Nullable RequestedAcknowledgements acknowledgements,
            Predicate<String> isReadable) {
        var topic = replicaManager.image().topicName(id.topicId());
        if (topic == null || !isReadable.test(topic)) {
            return ShareItem.unavailable(
                    id,
                    topic == null ? Errors.UNKNOWN_TOPIC_ID : Errors.TOPIC_AUTHORIZATION_FAILED,
                    isFetched);
        }
        var item =
                switch (replicaManager.findLeader(id.topicId(), id.partition(), -1)) {
                    case PartitionLookup.Found(Partition partition)
                            when partition.topicId().equals(id.topicId()) -> {
                        if (isFetched && topic.equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
                            // A share consumer has no end offset to reach, so it need not wait for
                            // the update.
                            var _ = replicaManager.offsetsTopic().onFetch(partition);
                        }
                        yield ShareItem.of(id, partition, isFetched);
                    }
                    case PartitionLookup.Found _ ->
                            ShareItem.unavailable(id, Errors.UNKNOWN_TOPIC_ID, isFetched);
                    case PartitionLookup.Unavailable(var error, _, _) ->
                            ShareItem.unavailable(id, error, isFetched);
                };
        if (acknowledgements != null) {
            acknowledgements.applyTo(item);
        }
        return item;
    }

    /// Returns true if a fetched partition has another leader, which the client should learn at
    /// once.
    private boolean hasMoved(List<ShareItem> items) {
        for (var item : items) {
            var leadership = leadershipFor(item, item.fetchError());
            if (leadership != null && leadership.leader() != PartitionImage.NO_LEADER) {
                return true;
            }
        }
        return false;
    }

    /// Returns the partition's current leader if the error calls for it (KIP-951), otherwise null.
    @Nullable PartitionImage leadershipFor(ShareItem item, @Nullable ShareError error) {
        if (error == null || error.error() != Errors.NOT_LEADER_OR_FOLLOWER) {
            return null;
        }
        return replicaManager.image().partition(item.id());
    }

    LeaderHints hints(RequestContext context) {
        return new LeaderHints(replicaManager::image, addresses, context);
    }
}
