package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.GroupsReport;
import io.moldau.broker.admin.cluster.NodeQueries.NodeReport;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.cluster.ReportCache;
import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import io.moldau.broker.admin.model.ProblemKind;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.broker.admin.model.ReplicationRisk;
import io.moldau.env.Clock;
import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.quorum.QuorumStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.resource.ResourceType;

/// Fills the [ProblemList] from this node's metadata and the reports of all nodes. A problem names
/// only topics and groups that the user may describe.
public final class ProblemFinder {
    private final List<ProblemSource> features;
    private final Clock clock;

    public ProblemFinder(List<ProblemSource> features, Clock clock) {
        this.clock = clock;
        this.features = features;
    }

    /// Returns the problems of the overview, for the commands.
    public List<Problem> find(ApiCall call, QuorumStatus quorum, ReportCache<GroupsReport> groups) {
        var nodes = call.queryAll(NodeQueries.NODE);
        return find(call, quorum, nodes, new GroupSummaries(groups).list(call, null).items());
    }

    List<Problem> find(
            ApiCall call,
            QuorumStatus quorum,
            NodeResults<NodeReport> nodes,
            List<GroupSummary> groups) {
        var image = call.image();
        var problems = new ProblemList();
        checkNodes(image, nodes, problems);
        LimitProblems.checkNodes(call, nodes, problems);
        checkAddresses(image, problems);
        checkPartitions(image, problems);
        checkReplicas(image, problems);
        TieringResource.findProblems(image, nodes, problems);
        if (!hasController(image, quorum)) {
            problems.addNoController();
        }
        problems.checkGroups(groups);
        features.forEach(feature -> feature.check(call, problems));
        return problems.build(
                all -> call.describable(ResourceType.TOPIC, all, TopicPartition::topic));
    }

    /// Without a majority, the metadata still names the last controller.
    static boolean hasController(ClusterImage image, QuorumStatus quorum) {
        return quorum.leaderId() >= 0 && image.controllerId() != ClusterImage.NO_CONTROLLER;
    }

    private static void checkNodes(
            ClusterImage image, NodeResults<NodeReport> reports, ProblemList problems) {
        var explained = new HashSet<Integer>();
        for (var node : new TreeMap<>(image.nodes()).values()) {
            if (node.fenced()) {
                problems.addFenced(node.id());
                explained.add(node.id());
            }
            for (var text : node.describeImpairments()) {
                problems.add(ProblemKind.NODE_IMPAIRED, node.id(), text);
                explained.add(node.id());
            }
        }
        for (var node : reports.unavailable()) {
            if (!explained.contains(node.node())) {
                problems.addUnresponsive(node.node(), node.reason());
            }
        }
        reports.byNode()
                .forEach((id, report) -> {
                    // A single node has no impairments, and stalled metadata hides them.
                    if (report.stall() != null && image.node(id).describeImpairments().isEmpty()) {
                        problems.add(ProblemKind.NODE_IMPAIRED, id, report.stall());
                    }
                    report.disks().forEach(disk -> problems.checkDisk(id, disk));
                    for (var each : report.corruptReplicas()) {
                        problems.addCorrupt(id, new TopicPartition(each.topic(), each.partition()));
                    }
                    problems.checkCertificate(id, report.certificateDaysLeft());
                    if (report.overload() != null) {
                        problems.addOverloaded(id, report.overload());
                    }
                    problems.checkLoad(id, report.busy());
                    if (report.backupProblem() != null) {
                        problems.add(
                                ProblemKind.BACKUP_FAILING,
                                id,
                                report.backupProblem()
                                        + " Correct the cause; the node retries by itself.");
                    }
                    if (report.auditProblem() != null) {
                        problems.add(
                                ProblemKind.AUDIT_LOG_FAILING,
                                id,
                                "Node %s %s. Check the disk and the permissions of audit.log.file."
                                        .formatted(id, report.auditProblem()));
                    }
                });
    }

    /// A fenced node may have passed its address to its replacement. An empty host stands for the
    /// node's own.
    private static void checkAddresses(ClusterImage image, ProblemList problems) {
        var nodesByAddress = new LinkedHashMap<Map.Entry<String, HostPort>, List<Integer>>();
        for (var node : image.brokers()) {
            for (var endpoint : node.endpoints()) {
                if (!node.fenced() && !endpoint.host().isEmpty()) {
                    var address =
                            new HostPort(endpoint.host().toLowerCase(Locale.ROOT), endpoint.port());
                    nodesByAddress
                            .computeIfAbsent(
                                    Map.entry(endpoint.listener(), address), _ -> new ArrayList<>())
                            .add(node.id());
                }
            }
        }
        nodesByAddress.forEach((key, nodes) -> {
            if (nodes.size() > 1) {
                problems.addSharedAddress(
                        key.getKey(), key.getValue().toString(), nodes.stream().sorted().toList());
            }
        });
    }

    /// An offline partition is already a problem, and cannot get more replicas.
    private static void checkReplicas(ClusterImage image, ProblemList problems) {
        if (image.brokers().size() < ReplicationRisk.BROKERS_MIN) {
            return;
        }
        for (var topic : image.topics()) {
            var rules = PartitionRules.of(topic.name(), image);
            for (int index = 0; !topic.internal() && index < topic.partitions().size(); index++) {
                var partition = topic.partitions().get(index);
                if (partition.leader() != PartitionImage.NO_LEADER) {
                    problems.checkReplicas(
                            new TopicPartition(topic.name(), index),
                            partition.originalReplicaCount(),
                            rules.minIsr(partition));
                }
            }
        }
    }

    private void checkPartitions(ClusterImage image, ProblemList problems) {
        for (var topic : image.topics()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                var partition = topic.partitions().get(index);
                var loss = partition.possibleLoss();
                if (loss != null && loss.needsWarning(clock.wallMs())) {
                    problems.addPossibleLoss(
                            new TopicPartition(topic.name(), index), loss.firstOffset());
                }
                if (partition.needsUncleanElection()) {
                    problems.addWithoutEligibleReplica(new TopicPartition(topic.name(), index));
                } else if (partition.awaitsMissingLog()) {
                    problems.addMissingLog(new TopicPartition(topic.name(), index));
                } else if (partition.isComparingLogs()) {
                    problems.addAwaitingReplicas(new TopicPartition(topic.name(), index));
                } else if (partition.leader() == PartitionImage.NO_LEADER) {
                    problems.addOffline(new TopicPartition(topic.name(), index));
                } else if (partition.isUnderReplicated()) {
                    problems.addUnderReplicated(
                            new TopicPartition(topic.name(), index),
                            partition.replicas(),
                            partition.isr(),
                            PartitionRules.of(topic.name(), image).minIsr(partition));
                }
            }
        }
    }
}
