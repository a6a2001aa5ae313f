package io.moldau.cli.admin;

import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.text.Table;
import io.moldau.metadata.streams.TaskId;
import io.moldau.metadata.streams.TaskLag;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.MemberAssignment;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment.TaskIds;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription.TaskOffset;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// What `moldau groups describe` shows of a streams group: its members' tasks, the tasks that wait
/// for a warm-up, and the topics that keep it from running.
///
/// @param partitionCounts the topics of the topology; 0 if one does not exist
record StreamsGroupReport(
        StreamsGroupDescription group, SortedMap<String, Integer> partitionCounts) {
    /// Returns empty if there is no streams group with this id, or the cluster supports none.
    static Optional<StreamsGroupDescription> describe(
            Admin admin, String groupId, boolean withTopologyDescription) throws Exception {
        var options =
                new DescribeStreamsGroupsOptions()
                        .includeTopologyDescription(withTopologyDescription);
        var groups = admin.describeStreamsGroups(List.of(groupId), options).describedGroups();
        return GroupDescriptions.find(groups, groupId);
    }

    static StreamsGroupReport of(Admin admin, StreamsGroupDescription group) throws Exception {
        var counts = new TreeMap<String, Integer>();
        for (var subtopology : group.subtopologies()) {
            inputTopics(subtopology).forEach(name -> counts.put(name, 0));
            subtopology.stateChangelogTopics().keySet().forEach(name -> counts.put(name, 0));
        }
        for (var topic :
                admin.describeTopics(List.copyOf(counts.keySet())).topicNameValues().entrySet()) {
            Lookups.find(topic.getValue(), UnknownTopicOrPartitionException.class)
                    .ifPresent(found -> counts.put(topic.getKey(), found.partitions().size()));
        }
        return new StreamsGroupReport(group, counts);
    }

    private static List<String> inputTopics(StreamsGroupSubtopologyDescription subtopology) {
        return Stream.concat(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSourceTopics().keySet().stream())
                .toList();
    }

    /// Describes the group as a consumer group whose members own their active tasks' partitions.
    ConsumerGroupDescription asConsumerGroup() {
        return new ConsumerGroupDescription(
                group.groupId(),
                false,
                group.members().stream().map(this::asConsumer).toList(),
                group.assignorName().orElse(""),
                GroupType.STREAMS,
                group.groupState(),
                group.coordinator(),
                Set.of(),
                Optional.of(group.groupEpoch()),
                Optional.of(group.targetAssignmentEpoch()));
    }

    private MemberDescription asConsumer(StreamsGroupMemberDescription member) {
        var partitions = new HashSet<TopicPartition>();
        var tasks = tasks(member.assignment().activeTasks());
        for (var subtopology : group.subtopologies()) {
            for (var topic : inputTopics(subtopology)) {
                IntStream.range(0, partitionCounts.get(topic))
                        .filter(partition ->
                                tasks.contains(new TaskId(subtopology.subtopologyId(), partition)))
                        .forEach(partition -> partitions.add(new TopicPartition(topic, partition)));
            }
        }
        return new MemberDescription(
                member.memberId(),
                member.instanceId(),
                member.rackId(),
                member.clientId(),
                member.clientHost(),
                new MemberAssignment(partitions),
                Optional.empty(),
                Optional.of(member.memberEpoch()),
                Optional.empty());
    }

    /// Adds the fields that only streams groups have to a group's JSON object.
    void addTo(Map<String, Object> object) {
        object.put("tasks", members().asObjects());
        object.put("pendingMoves", pendingMoves().asObjects());
        object.put("topics", topics().asObjects());
    }

    void print(CliSession session) {
        if (group.groupState() == GroupState.NOT_READY) {
            print(
                    session,
                    "No task can run until all topics exist with matching partition counts; see"
                            + " 'moldau groups explain'.",
                    topics());
        }
        print(session, "Tasks", members());
        print(session, "Tasks that move after their warm-up", pendingMoves());
    }

    private static void print(CliSession session, String title, Table table) {
        if (!table.isEmpty()) {
            session.out().println(title);
            session.out().print(table.asText(session::bold) + "\n");
        }
    }

    private Table topics() {
        var table = new Table("topic", "kind", "subtopology", "partitions");
        for (var subtopology : group.subtopologies()) {
            var kinds = new TreeMap<String, String>();
            subtopology.stateChangelogTopics().forEach((name, _) -> kinds.put(name, "changelog"));
            subtopology
                    .repartitionSourceTopics()
                    .forEach((name, _) -> kinds.put(name, "repartition"));
            subtopology.sourceTopics().forEach(name -> kinds.put(name, "source"));
            kinds.forEach((name, kind) -> {
                int count = partitionCounts.get(name);
                table.row(name, kind, subtopology.subtopologyId(), count == 0 ? null : count);
            });
        }
        return table;
    }

    private Table members() {
        var table = new Table("member", "process", "client", "active", "standby", "warmup");
        group.members().stream()
                .sorted(
                        Comparator.comparing(StreamsGroupMemberDescription::processId)
                                .thenComparing(StreamsGroupMemberDescription::clientId))
                .forEach(member ->
                        table.row(
                                member.memberId(),
                                member.processId(),
                                member.clientId(),
                                names(member.assignment().activeTasks()),
                                names(member.assignment().standbyTasks()),
                                names(member.assignment().warmupTasks())));
        return table;
    }

    /// Lists the tasks that are active on another member than in the target assignment.
    private Table pendingMoves() {
        var owners = new TreeMap<TaskId, StreamsGroupMemberDescription>();
        var targets = new HashMap<TaskId, StreamsGroupMemberDescription>();
        for (var member : group.members()) {
            tasks(member.assignment().activeTasks()).forEach(task -> owners.put(task, member));
            tasks(member.targetAssignment().activeTasks())
                    .forEach(task -> targets.put(task, member));
        }
        var table = new Table("task", "from", "to", "state", "lag");
        owners.forEach((task, owner) -> {
            var target = targets.getOrDefault(task, owner);
            if (!target.equals(owner)) {
                var lag =
                        TaskLag.of(
                                offsetOf(task, target.taskOffsets()),
                                offsetOf(task, target.taskEndOffsets()));
                boolean isWarmingUp = tasks(target.assignment().warmupTasks()).contains(task);
                table.row(
                        task.toString(),
                        owner.memberId(),
                        target.memberId(),
                        isWarmingUp ? "warming up" : "waiting",
                        lag.isPresent() ? Long.valueOf(lag.getAsLong()) : null);
            }
        });
        return table;
    }

    private static @Nullable Long offsetOf(TaskId task, List<TaskOffset> offsets) {
        return offsets.stream()
                .filter(offset ->
                        task.equals(new TaskId(offset.subtopologyId(), offset.partition())))
                .map(TaskOffset::offset)
                .findFirst()
                .orElse(null);
    }

    private static SortedSet<TaskId> tasks(List<TaskIds> subtopologies) {
        var tasks = new TreeSet<TaskId>();
        for (var ids : subtopologies) {
            ids.partitions()
                    .forEach(partition -> tasks.add(new TaskId(ids.subtopologyId(), partition)));
        }
        return tasks;
    }

    private static List<String> names(List<TaskIds> subtopologies) {
        return tasks(subtopologies).stream().map(task -> Table.printable(task.toString())).toList();
    }
}
