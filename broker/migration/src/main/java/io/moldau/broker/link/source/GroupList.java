package io.moldau.broker.link.source;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.common.LinkException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;

/// The groups that the source lists.
///
/// ListGroups reports no error for the groups that it omits: those that the client may not
/// describe, and those whose partition of `__consumer_offsets` has no leader.
///
/// @param gaps the reasons why groups may be missing; empty if the list is complete
/// @param coordinators the partition count of `__consumer_offsets`; 0 if there are gaps
public record GroupList(Collection<GroupListing> groups, List<GroupGap> gaps, int coordinators) {
    private static final String OFFSETS_TOPIC = Topic.GROUP_METADATA_TOPIC_NAME;
    private static final int NO_LEADER = -1;

    public static GroupList read(SourceCluster source) throws LinkException {
        var gaps = new LinkedHashSet<GroupGap>();
        var cluster =
                source.admin()
                        .describeCluster(
                                new DescribeClusterOptions().includeAuthorizedOperations(true));
        var before = coordinators(source, OFFSETS_TOPIC, gaps);
        var groups = source.get(source.admin().listGroups().all(), "list the source's groups");
        if (!coordinators(source, OFFSETS_TOPIC, gaps).equals(before)) {
            gaps.add(
                    new GroupGap(
                            "coordinator",
                            "the source's group coordinators changed while they listed the groups; try again"));
        }
        var allowed = source.get(cluster.authorizedOperations(), "reach the source");
        if (allowed != null && !allowed.contains(AclOperation.DESCRIBE)) {
            gaps.add(
                    new GroupGap(
                            "cluster-permission",
                            "the source lists only the groups that the link may describe; allow Describe on its cluster"));
        }
        return new GroupList(groups, List.copyOf(gaps), gaps.isEmpty() ? before.size() : 0);
    }

    /// Returns the leaders of a coordinator's topic by partition.
    static Map<Integer, Integer> coordinators(
            SourceCluster source, String topic, Set<GroupGap> gaps) throws LinkException {
        var described = source.describeTopic(topic);
        var failure = SourceCluster.attempt(described).failure();
        var leaders = new HashMap<Integer, Integer>();
        if (failure instanceof TopicAuthorizationException) {
            gaps.add(
                    new GroupGap(
                            "topic-permission",
                            "it is unknown whether every group of the source has a coordinator; allow Describe on its topic "
                                    + topic));
        } else if (!(failure instanceof UnknownTopicOrPartitionException)) {
            for (var each : source.get(described, "describe " + topic).partitions()) {
                leaders.put(
                        each.partition(),
                        each.leader() == null || each.leader().isEmpty()
                                ? NO_LEADER
                                : each.leader().id());
            }
        }
        var offline =
                leaders.keySet().stream().filter(index -> leaders.get(index) == NO_LEADER).toList();
        if (!offline.isEmpty()) {
            gaps.add(
                    new GroupGap(
                            "coordinator",
                            "the source omits the groups in partitions of %s that have no leader (%s); start their brokers"
                                    .formatted(topic, summary(offline))));
        }
        return leaders;
    }

    public Set<String> shareGroups() {
        return idsOf(GroupList::isShareGroup);
    }

    /// Returns the groups that commit offsets.
    Set<String> consumerGroups() {
        return idsOf(group -> !isShareGroup(group));
    }

    /// Returns the groups that commit offsets and have members.
    Set<String> activeGroups() {
        return idsOf(group ->
                !isShareGroup(group) && group.groupState().equals(Optional.of(GroupState.STABLE)));
    }

    private static boolean isShareGroup(GroupListing group) {
        return group.type().orElse(GroupType.CLASSIC) == GroupType.SHARE;
    }

    private Set<String> idsOf(Predicate<GroupListing> filter) {
        return groups.stream()
                .filter(filter)
                .map(GroupListing::groupId)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
