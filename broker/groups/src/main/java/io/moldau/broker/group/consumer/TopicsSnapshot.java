package io.moldau.broker.group.consumer;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.TopicChange;
import io.moldau.metadata.TopicImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The topic metadata that assignments depend on. A new instance is created only when topics are
/// created or deleted or partition counts change; leader changes do not affect groups.
public final class TopicsSnapshot {
    private final ClusterImage image;

    /// Shared with the predecessors.
    private final RegexMatches matches;

    private TopicsSnapshot(ClusterImage image, RegexMatches matches) {
        this.image = image.withOnlyNodesAndTopics();
        this.matches = matches;
    }

    public static TopicsSnapshot of(ClusterImage image) {
        return new TopicsSnapshot(image, new RegexMatches());
    }

    /// @param before the image that precedes `after`
    /// @return this instance if no change affects assignments
    public TopicsSnapshot after(ClusterImage before, ClusterImage after) {
        return after.topicChangesSince(before).stream().anyMatch(TopicsSnapshot::affectsAssignments)
                ? new TopicsSnapshot(after, matches)
                : this;
    }

    private static boolean affectsAssignments(TopicChange change) {
        var before = change.before();
        var after = change.after();
        return before == null
                || after == null
                || !before.id().equals(after.id())
                || before.partitions().size() != after.partitions().size();
    }

    /// Returns the partition count of each existing topic in the subscription.
    Map<Uuid, Integer> of(MemberSubscription subscription) {
        var counts = new HashMap<Uuid, Integer>();
        for (var names : List.of(subscription.topics(), subscription.regexTopics())) {
            for (var name : names) {
                var topic = image.topic(name);
                if (topic != null) {
                    counts.put(topic.id(), size(topic));
                }
            }
        }
        return Map.copyOf(counts);
    }

    /// The names of the topics that a regular expression matches; none if it is invalid.
    Set<String> matching(String regex) {
        return matches.in(image, regex);
    }

    /// Returns the racks of the partition's replicas at the time this snapshot was created.
    Set<String> racksOf(PartitionId partition) {
        var topic = image.topic(partition.topicId());
        var racks = new HashSet<String>();
        if (topic != null && partition.partition() < topic.partitions().size()) {
            for (int replica : topic.partitions().get(partition.partition()).replicas()) {
                var node = image.node(replica);
                if (node != null && node.rack() != null) {
                    racks.add(node.rack());
                }
            }
        }
        return racks;
    }

    /// Returns null if the topic does not exist.
    public @Nullable Uuid idOf(String name) {
        var topic = image.topic(name);
        return topic == null ? null : topic.id();
    }

    /// Returns null if the topic does not exist.
    public @Nullable String nameOf(Uuid topicId) {
        return image.topicName(topicId);
    }

    /// Returns a name such as `orders-3`. For a deleted topic the topic id replaces the topic name.
    String nameOf(PartitionId partition) {
        var name = image.topicName(partition.topicId());
        return "%s-%s".formatted(name == null ? partition.topicId() : name, partition.partition());
    }

    private static int size(TopicImage topic) {
        return topic.partitions().size();
    }
}
