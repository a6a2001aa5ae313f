package io.moldau.cli.dev.control;

import io.moldau.cli.dev.cluster.Deadline;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/// The state of a group of any type.
///
/// @param topics the topics that its members are assigned
record GroupStatus(GroupType type, GroupState state, int members, Set<String> topics) {

    /// Returns empty if the group does not exist.
    static Optional<GroupStatus> of(Admin admin, String group, Deadline deadline) throws Exception {
        var listing =
                deadline.get(admin.listGroups().valid()).stream()
                        .filter(listed -> listed.groupId().equals(group))
                        .findAny();
        return listing.isEmpty()
                ? Optional.empty()
                : Optional.of(describe(admin, listing.get(), deadline));
    }

    private static GroupStatus describe(Admin admin, GroupListing listing, Deadline deadline)
            throws Exception {
        var id = listing.groupId();
        var ids = List.of(id);
        var type = listing.type().orElse(GroupType.CLASSIC);
        if (type == GroupType.SHARE) {
            var group = deadline.get(admin.describeShareGroups(ids).all()).get(id);
            var assigned =
                    group.members().stream().map(member -> member.assignment().topicPartitions());
            return new GroupStatus(
                    type, group.groupState(), group.members().size(), topics(assigned));
        }
        if (type == GroupType.STREAMS) {
            var group = deadline.get(admin.describeStreamsGroups(ids).all()).get(id);
            var topics = new HashSet<String>();
            for (var subtopology : group.subtopologies()) {
                topics.addAll(subtopology.sourceTopics());
                topics.addAll(subtopology.repartitionSourceTopics().keySet());
            }
            return new GroupStatus(type, group.groupState(), group.members().size(), topics);
        }
        if (type == GroupType.CLASSIC
                && !listing.protocol().isEmpty()
                && !listing.protocol().equals("consumer")) {
            var group = deadline.get(admin.describeClassicGroups(ids).all()).get(id);
            return new GroupStatus(
                    type,
                    GroupState.parse(group.state().toString()),
                    group.members().size(),
                    Set.of());
        }
        var group = deadline.get(admin.describeConsumerGroups(ids).all()).get(id);
        var assigned =
                group.members().stream().map(member -> member.assignment().topicPartitions());
        return new GroupStatus(type, group.groupState(), group.members().size(), topics(assigned));
    }

    private static Set<String> topics(Stream<Set<TopicPartition>> assignments) {
        return assignments
                .flatMap(Collection::stream)
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }
}
