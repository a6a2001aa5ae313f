package io.moldau.chaos.differential;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The partitions that the assignor chose for each member of a consumer group.
///
/// @param partitions `topic-index`, by member; members without partitions are omitted
/// @param hasSharedTopic whether two members subscribe to the same topic
/// @param hasUnsubscribedMember whether a member without any subscription has partitions
record DescribedTargetAssignment(
        Map<String, Set<String>> partitions,
        boolean hasSharedTopic,
        boolean hasUnsubscribedMember) {
    static final DescribedTargetAssignment NONE =
            new DescribedTargetAssignment(Map.of(), false, false);

    /// Describes the group as a super user.
    static DescribedTargetAssignment of(
            ComparedCluster cluster, SequenceNames names, String group) {
        var partitions = new TreeMap<String, Set<String>>();
        var subscribed = new HashSet<String>();
        boolean hasSharedTopic = false;
        boolean hasUnsubscribedMember = false;
        for (var member : cluster.describeConsumerGroup(names.onWire(group)).members()) {
            for (var topic : member.subscribedTopicNames()) {
                hasSharedTopic |= !subscribed.add(topic);
            }
            var regex = member.subscribedTopicRegex();
            boolean hasRegex = regex != null && !regex.isEmpty();
            hasSharedTopic |= hasRegex && !subscribed.add(regex);
            hasUnsubscribedMember |=
                    !hasRegex
                            && member.subscribedTopicNames().isEmpty()
                            && !member.targetAssignment().topicPartitions().isEmpty();
            for (var topic : member.targetAssignment().topicPartitions()) {
                for (int index : topic.partitions()) {
                    partitions
                            .computeIfAbsent(
                                    names.ofMember(member.memberId()), _ -> new TreeSet<>())
                            .add(names.ofTopic(topic.topicId()) + "-" + index);
                }
            }
        }
        return partitions.isEmpty()
                ? NONE
                : new DescribedTargetAssignment(partitions, hasSharedTopic, hasUnsubscribedMember);
    }

    /// Whether `other` distributes the same partitions differently, but at least as evenly. Kafka's
    /// choice depends on the hash order of random ids.
    ///
    /// Called on Kafka's assignment, which may also include a member that subscribes to nothing.
    boolean isAlternativeTo(DescribedTargetAssignment other) {
        if (hasUnsubscribedMember && !other.hasUnsubscribedMember) {
            return true;
        }
        return hasSharedTopic
                && other.hasSharedTopic
                && !equals(other)
                && all().equals(other.all())
                && other.imbalance() <= imbalance();
    }

    private List<String> all() {
        return partitions.values().stream().flatMap(Set::stream).sorted().toList();
    }

    private int imbalance() {
        return partitions.values().stream().mapToInt(each -> each.size() * each.size()).sum();
    }

    @Override
    public String toString() {
        return partitions.toString();
    }
}
