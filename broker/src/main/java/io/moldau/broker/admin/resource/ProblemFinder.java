package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries.NodeReport;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.model.ClusterModel.Disk;
import io.moldau.broker.admin.model.ClusterModel.LinkSummary;
import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.ClusterModel.Severity;
import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import io.moldau.log.explain.UnitFormat;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.decision.PartitionRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Finds the cluster's current problems. The thresholds are those of `moldau generate alerts`. A
/// problem names only topics and groups that the user may describe.
final class ProblemFinder {
    private static final long CERTIFICATE_DAYS_MIN = 30;
    private static final int GROUPS_MAX = 10;
    private static final int NAMES_MAX = 3;

    private final ApiCall call;
    private final List<Problem> problems = new ArrayList<>();

    private ProblemFinder(ApiCall call) {
        this.call = call;
    }

    /// Returns the problems, the most severe first.
    static List<Problem> find(
            ApiCall call,
            NodeResults<NodeReport> nodes,
            List<GroupSummary> groups,
            List<LinkSummary> links) {
        var finder = new ProblemFinder(call);
        finder.checkNodes(nodes);
        finder.checkPartitions();
        finder.checkGroups(groups);
        links.stream()
                .filter(link -> link.problem() != null)
                .forEach(link ->
                        finder.add(
                                Severity.WARNING,
                                "link_failing",
                                null,
                                "Link %s: %s".formatted(link.name(), link.problem())));
        return finder.problems.stream().sorted(Comparator.comparing(Problem::severity)).toList();
    }

    private void add(Severity severity, String kind, @Nullable Integer node, String message) {
        problems.add(new Problem(severity, kind, message, node, null, null));
    }

    private void checkNodes(NodeResults<NodeReport> nodes) {
        if (call.image().controllerId() == ClusterImage.NO_CONTROLLER) {
            add(
                    Severity.CRITICAL,
                    "no_controller",
                    null,
                    "There is no active controller: the metadata cannot be changed, and this node's copy may be outdated.");
        }
        for (var node : call.image().nodes().values()) {
            node.describeImpairments()
                    .forEach(text -> add(Severity.CRITICAL, "node_impaired", node.id(), text));
        }
        for (var node : nodes.unavailable()) {
            var registered = call.image().node(node.node());
            boolean isFenced = registered != null && registered.fenced();
            add(
                    isFenced ? Severity.CRITICAL : Severity.WARNING,
                    isFenced ? "node_fenced" : "node_unavailable",
                    node.node(),
                    isFenced ? "Node %s is fenced.".formatted(node.node()) : node.reason());
        }
        nodes.byNode()
                .forEach((id, report) -> {
                    checkStall(id, report.stall());
                    report.disks().forEach(disk -> checkDisk(id, disk));
                    var days = report.certificateDaysLeft();
                    if (days != null && days < 0) {
                        add(
                                Severity.CRITICAL,
                                "certificate_expiring",
                                id,
                                "A certificate of node %s has expired.".formatted(id));
                    } else if (days != null && days < CERTIFICATE_DAYS_MIN) {
                        add(
                                Severity.WARNING,
                                "certificate_expiring",
                                id,
                                "A certificate of node %s expires in %s."
                                        .formatted(id, days == 1 ? "1 day" : days + " days"));
                    }
                });
    }

    /// A single node has no impairments, and one with stalled metadata does not see its own.
    private void checkStall(int id, @Nullable String stall) {
        var node = call.image().node(id);
        if (stall != null && (node == null || node.describeImpairments().isEmpty())) {
            add(Severity.CRITICAL, "node_impaired", id, stall);
        }
    }

    private void checkDisk(int node, Disk disk) {
        var left =
                "Node %s has %s left on %s"
                        .formatted(
                                node,
                                UnitFormat.size(Math.max(0, disk.freeBytes())),
                                disk.directory());
        if (!disk.online()) {
            add(
                    Severity.CRITICAL,
                    "disk_failed",
                    node,
                    "Node %s: %s".formatted(node, disk.problem()));
        } else if (disk.full()) {
            add(Severity.CRITICAL, "disk_full", node, left + ": produce requests are rejected.");
        } else if (disk.freeBytes() < ProblemThresholds.DISK_FREE_FACTOR * disk.minFreeBytes()) {
            add(Severity.WARNING, "disk_filling", node, left + ".");
        }
    }

    private void checkPartitions() {
        var offline = new TreeMap<String, Integer>();
        var underMinIsr = new TreeMap<String, Integer>();
        var underReplicated = new TreeMap<String, Integer>();
        for (var topic : call.image().topics()) {
            for (var partition : topic.partitions()) {
                if (partition.leader() == PartitionImage.NO_LEADER) {
                    offline.merge(topic.name(), 1, Integer::sum);
                } else if (partition.isUnderReplicated()) {
                    boolean isUnderMin =
                            partition.isr().size()
                                    < PartitionRules.of(topic.name(), call.image()).minIsr();
                    (isUnderMin ? underMinIsr : underReplicated)
                            .merge(topic.name(), 1, Integer::sum);
                }
            }
        }
        addPartitions(
                Severity.CRITICAL,
                "offline_partitions",
                offline,
                "no leader and cannot be written or read");
        addPartitions(
                Severity.CRITICAL,
                "under_min_isr",
                underMinIsr,
                "too few in-sync replicas for acks=all");
        addPartitions(
                Severity.WARNING, "under_replicated", underReplicated, "an out-of-sync replica");
    }

    private void addPartitions(
            Severity severity, String kind, Map<String, Integer> byTopic, String condition) {
        int count = byTopic.values().stream().mapToInt(Integer::intValue).sum();
        if (count == 0) {
            return;
        }
        var topics =
                call.describable(ResourceType.TOPIC, byTopic.keySet(), name -> name).stream()
                        .sorted(Comparator.comparing(Topic::isInternal))
                        .toList();
        var names =
                String.join(", ", topics.subList(0, Math.min(NAMES_MAX, topics.size())))
                        + (topics.size() > NAMES_MAX
                                ? " and %s more".formatted(topics.size() - NAMES_MAX)
                                : "");
        var message =
                "%s %s%s."
                        .formatted(
                                count == 1 ? "1 partition has" : count + " partitions have",
                                condition,
                                topics.isEmpty() ? "" : " (" + names + ")");
        problems.add(
                new Problem(
                        severity,
                        kind,
                        message,
                        null,
                        topics.size() == 1 ? topics.getFirst() : null,
                        null));
    }

    /// The lag of a group without members is expected.
    private void checkGroups(List<GroupSummary> groups) {
        groups.stream()
                .filter(group ->
                        group.members() != null
                                && group.members() > 0
                                && group.lagSeconds() != null
                                && group.lagSeconds() > ProblemThresholds.LAG_SECONDS_MAX)
                .sorted(Comparator.comparing(GroupSummary::lagSeconds).reversed())
                .limit(GROUPS_MAX)
                .forEach(group ->
                        problems.add(
                                new Problem(
                                        Severity.WARNING,
                                        "group_lagging",
                                        "Group %s is %s behind."
                                                .formatted(
                                                        group.id(),
                                                        UnitFormat.duration(
                                                                Math.round(group.lagSeconds())
                                                                        * 1000)),
                                        null,
                                        null,
                                        group.id())));
    }
}
