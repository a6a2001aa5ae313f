package io.moldau.chaos.differential;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/// Derives facts about the tasks and topologies of a streams group from one cluster's exchanges;
/// see [RequestFacts].
final class StreamsFacts {
    private static final Pattern COMMITTED =
            Pattern.compile(
                    "topics\\[(?:\\(id of )?(\\w+)[^]]*]\\.partitions\\[(\\d+)]\\.committed_offset");

    private final ComparedCluster cluster;
    private final SequenceNames names;
    private final StreamsClients clients;

    /// The active tasks that each member has received and has not reported as revoked, by member
    /// id.
    private final Map<String, Set<String>> activeTasks = new HashMap<>();

    /// The fields of each topology with which a member has joined, without repetitions.
    private final Set<Map<String, String>> topologies = new HashSet<>();

    StreamsFacts(ComparedCluster cluster, SequenceNames names, StreamsClients clients) {
        this.cluster = cluster;
        this.names = names;
        this.clients = clients;
    }

    /// Must be called after each accepted heartbeat.
    void onHeartbeat(
            String client,
            StreamsGroupHeartbeatRequestData request,
            DescribedTargetAssignment targets,
            RequestFacts facts) {
        var member = clients.get(client);
        var active = taskNames(member.assigned().active());
        var standby = taskNames(member.assigned().standby());
        var held = activeTasks.computeIfAbsent(member.id(), _ -> new HashSet<>());
        if (request.activeTasks() != null) {
            held.retainAll(taskNames(request.activeTasks()));
            facts.add(
                    "(reports other tasks)",
                    !active.equals(taskNames(request.activeTasks()))
                            || !standby.equals(taskNames(request.standbyTasks())));
        }
        held.addAll(active);
        // A standby task stays until it can become active.
        var target = targets.partitions().getOrDefault(member.id(), Set.of());
        facts.add(
                "(tasks of the target)",
                active.stream().allMatch(task -> target.contains("active " + task))
                        && standby.stream()
                                .allMatch(task ->
                                        target.contains("standby " + task)
                                                || target.contains("active " + task)));
        if (request.topology() != null) {
            facts.add("(equivalent topology)", !topologies.add(topologyOf(facts.fields())));
        }
    }

    void onRejectedCommit(RequestFacts facts) {
        var group = clients.describe(cluster);
        if (group.topology() == null) {
            return;
        }
        var tasks = new HashSet<String>();
        for (var path : facts.fields().keySet()) {
            var committed = COMMITTED.matcher(path);
            if (committed.matches()) {
                group.topology().subtopologies().stream()
                        .filter(each ->
                                each.sourceTopics().contains(names.onWire(committed.group(1))))
                        .forEach(
                                each -> tasks.add(each.subtopologyId() + "_" + committed.group(2)));
            }
        }
        facts.add(
                "(task of another member)",
                group.members().stream()
                        .map(member -> member.memberId())
                        .filter(id -> !id.equals(facts.fields().get("member_id")))
                        .flatMap(id -> activeTasks.getOrDefault(id, Set.of()).stream())
                        .anyMatch(tasks::contains));
    }

    private static Set<String> taskNames(List<StreamsGroupHeartbeatRequestData.TaskIds> tasks) {
        return tasks.stream()
                .flatMap(ids ->
                        ids.partitions().stream().map(index -> ids.subtopologyId() + "_" + index))
                .collect(Collectors.toSet());
    }

    private static Map<String, String> topologyOf(Map<String, String> request) {
        return request.keySet().stream()
                .filter(path -> path.startsWith("topology.") && !path.contains("#2]"))
                .collect(
                        Collectors.toMap(
                                path -> path, path -> withoutRepetitions(request.get(path))));
    }

    /// Removes the repeated elements of a field that is a list.
    static String withoutRepetitions(String value) {
        return value.startsWith("[")
                ? Stream.of(value.substring(1, value.length() - 1).split(", ", -1))
                        .distinct()
                        .toList()
                        .toString()
                : value;
    }
}
