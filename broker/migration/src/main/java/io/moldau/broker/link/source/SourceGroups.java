package io.moldau.broker.link.source;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LocalGroups;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.LinkedTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.Topic;

/// One reading of the positions of the source's groups in some topics.
///
/// A group that could not be read has no entry. One that does not exist has an empty one.
public final class SourceGroups {
    private final SourceCluster source;
    private final Set<String> topics;
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> committed = new TreeMap<>();
    private final Map<String, Map<TopicPartition, Long>> shareStarts = new TreeMap<>();
    private final Set<String> shareGroups = new TreeSet<>();
    private final Set<String> listedGroups = new TreeSet<>();
    private final Set<String> active = new TreeSet<>();
    private final Set<GroupGap> gaps = new LinkedHashSet<>();

    private SourceGroups(SourceCluster source, List<LinkedTopic> topics) {
        this.source = source;
        this.topics = topics.stream().map(LinkedTopic::getName).collect(Collectors.toSet());
    }

    /// Reads the groups that have positions here and, unless all topics are on the way back, those
    /// that the source lists.
    ///
    /// @param requireStable true to fail if a transaction has offsets pending
    public static SourceGroups read(
            LinkContext link, SourceCluster source, List<LinkedTopic> topics, boolean requireStable)
            throws LinkException {
        var groups = new SourceGroups(source, topics);
        if (topics.isEmpty() || source.config().settings().getSkipOffsets()) {
            return groups;
        }
        var consumerGroups = new TreeSet<String>();
        var shareGroups = new TreeSet<String>();
        if (!topics.stream().allMatch(Links::movesToSource)) {
            var listed = GroupList.read(source);
            consumerGroups.addAll(listed.consumerGroups());
            groups.listedGroups.addAll(listed.consumerGroups());
            shareGroups.addAll(listed.shareGroups());
            groups.active.addAll(listed.activeGroups());
            groups.gaps.addAll(listed.gaps());
            if (requireStable) {
                requireNone(
                        new PendingOffsets(source, link.partitionsOf(topics))
                                .among(consumerGroups, listed.coordinators()));
            }
        }
        var listedShareGroups = Set.copyOf(shareGroups);
        // A request for a group without a coordinator would delay all others until its timeout.
        if (groups.gaps.isEmpty()) {
            var local = new LocalGroups(link, topics);
            consumerGroups.addAll(local.consumerGroups());
            shareGroups.addAll(local.shareGroups());
        }
        groups.committed.putAll(
                requireStable
                        ? groups.stableOffsets(consumerGroups)
                        : groups.offsets(consumerGroups, false));
        groups.active.removeIf(id -> groups.committed.getOrDefault(id, Map.of()).isEmpty());
        var before = groups.shareCoordinators(listedShareGroups);
        groups.readShareStarts(shareGroups, listedShareGroups);
        if (!groups.shareCoordinators(listedShareGroups).equals(before)) {
            groups.gaps.add(
                    new GroupGap(
                            "coordinator",
                            "the source's share coordinators changed while they were read; try again"));
        }
        return groups;
    }

    public Map<String, Map<TopicPartition, OffsetAndMetadata>> committed() {
        return committed;
    }

    public Map<String, Map<TopicPartition, Long>> shareStarts() {
        return shareStarts;
    }

    /// Returns the share groups of the topics, including those that have no start offset yet.
    public Set<String> shareGroups() {
        return shareGroups;
    }

    /// Returns false for a group that the source does not list. A Moldau cluster still returns the
    /// offsets of such a group if they have expired.
    public boolean isListed(String group) {
        return listedGroups.contains(group);
    }

    /// Returns the groups with offsets that have members in the source.
    public Set<String> active() {
        return active;
    }

    /// Returns the reasons why positions may be missing.
    public Set<GroupGap> gaps() {
        return gaps;
    }

    /// The admin client omits a partition for which a transaction has an offset pending, and
    /// reports no error. Only a second read shows that the partition is missing.
    private Map<String, Map<TopicPartition, OffsetAndMetadata>> stableOffsets(Set<String> groups)
            throws LinkException {
        var all = offsets(groups, false);
        var stable = offsets(all.keySet(), true);
        var pending = new TreeSet<>(all.keySet());
        pending.removeIf(group ->
                stable.getOrDefault(group, Map.of()).keySet().containsAll(all.get(group).keySet()));
        requireNone(pending);
        return stable;
    }

    private static void requireNone(Set<String> pending) throws LinkException {
        if (!pending.isEmpty()) {
            throw new LinkException(
                    "these groups have offsets in an open transaction in the source: "
                            + summary(pending));
        }
    }

    private Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets(
            Set<String> groups, boolean requireStable) throws LinkException {
        var offsets = new HashMap<String, Map<TopicPartition, OffsetAndMetadata>>();
        if (groups.isEmpty()) {
            return offsets;
        }
        var result = source.groupOffsets(groups, null, requireStable);
        var denied = new TreeSet<String>();
        for (var group : groups) {
            var future = result.partitionsToOffsetAndMetadata(group);
            var failure = SourceCluster.attempt(future).failure();
            if (failure instanceof GroupAuthorizationException) {
                denied.add(group);
            } else if (failure instanceof GroupIdNotFoundException) {
                offsets.put(group, Map.of());
            } else {
                var read = new HashMap<>(source.get(future, "read the offsets of " + group));
                read.entrySet()
                        .removeIf(each ->
                                each.getValue() == null || !topics.contains(each.getKey().topic()));
                offsets.put(group, read);
            }
        }
        if (!denied.isEmpty()) {
            gaps.add(
                    new GroupGap(
                            "group-permission",
                            "the link may not describe the groups %s; allow it in the source"
                                    .formatted(summary(denied))));
        }
        return offsets;
    }

    /// Kafka reports a start offset that it cannot read as absent, without an error.
    private Map<Integer, Integer> shareCoordinators(Set<String> listed) throws LinkException {
        return listed.isEmpty()
                ? Map.of()
                : GroupList.coordinators(source, Topic.SHARE_GROUP_STATE_TOPIC_NAME, gaps);
    }

    /// A permanent failure must not stop the link.
    private void readShareStarts(Set<String> groups, Set<String> listed) throws LinkException {
        if (groups.isEmpty()) {
            return;
        }
        var result = source.shareOffsets(groups);
        var unreadByReason = new TreeMap<String, List<String>>();
        for (var id : groups) {
            var attempt = SourceCluster.attempt(result.partitionsToOffsetInfo(id));
            switch (attempt.failure()) {
                case null -> {
                    var starts = new HashMap<TopicPartition, Long>();
                    attempt.value()
                            .forEach((partition, info) -> {
                                if (topics.contains(partition.topic())) {
                                    shareGroups.add(id);
                                }
                                if (info != null
                                        && info.startOffset() >= 0
                                        && topics.contains(partition.topic())) {
                                    starts.put(partition, info.startOffset());
                                }
                            });
                    shareStarts.put(id, starts);
                }
                case GroupIdNotFoundException _ -> shareStarts.put(id, Map.of());
                case UnsupportedVersionException _ when !listed.contains(id) ->
                        shareStarts.put(id, Map.of());
                case RetriableException e ->
                        throw source.failure("read the start offsets of " + id, e);
                case Throwable e ->
                        unreadByReason
                                .computeIfAbsent(
                                        source.config().describe(e), _ -> new ArrayList<>())
                                .add(id);
            }
        }
        unreadByReason.forEach((reason, ids) ->
                gaps.add(
                        new GroupGap(
                                "share-groups",
                                "cannot read the start offsets of the share groups %s: %s"
                                        .formatted(summary(ids), reason))));
    }
}
