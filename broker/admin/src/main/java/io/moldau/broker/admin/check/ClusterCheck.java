package io.moldau.broker.admin.check;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.Finding.Check;
import io.moldau.broker.admin.model.NodeFindings;
import io.moldau.broker.admin.model.ProblemKind;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.PageFormats;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.broker.config.definition.BackupSettings;
import io.moldau.broker.config.definition.LogSettings;
import io.moldau.broker.text.NameLists;
import io.moldau.env.Clock;
import io.moldau.env.UnitFormat;
import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.QuorumStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;

/// Runs all checks, from this node's metadata and the reports of all nodes. Each check has at least
/// one finding. Blocks.
///
/// @param config this node's current settings
public record ClusterCheck(ApiCall call, QuorumStatus quorum, BrokerConfig config, Clock clock) {

    private static final long NODE_TIMEOUT_MS = 5_000;

    /// That page waits for the other nodes twice.
    private static final long PROBLEMS_TIMEOUT_MS = 12_000;

    /// The checks that need a node's report.
    private static final List<Check> OF_NODES =
            List.of(
                    Check.MACHINES,
                    Check.CLIENT_PORTS,
                    Check.CLUSTER_PORT,
                    Check.ADMIN_PORT,
                    Check.DESCRIPTORS,
                    Check.STORAGE,
                    Check.SYNCS,
                    Check.CODECS,
                    Check.CLOCKS);

    public List<Finding> run() {
        var findings = new ArrayList<Finding>();
        var placement =
                new PlacementChecks(
                        call.image(),
                        quorum.voters().stream().map(QuorumStatus.Replica::id).toList(),
                        names -> call.describable(ResourceType.TOPIC, names, name -> name));
        int factor = config.getInt(LogSettings.DEFAULT_REPLICATION_FACTOR);
        findings.addAll(
                placement.replicas(factor, ReplicationDefaults.minIsr(factor, call.image())));
        findings.add(placement.voters());
        findings.addAll(placement.racks());
        findings.addAll(backups(call.image()));
        findings.addAll(DenyAclCheck.run(call.image(), config.authorizerPlugin().isPresent()));
        addProblems(findings);
        addNodes(findings);
        return findings;
    }

    private List<Finding> backups(ClusterImage image) {
        long intervalMs = config.getLong(BackupSettings.INTERVAL_MS);
        var published = image.backups().published();
        if (published.isEmpty()) {
            return List.of(
                    Check.BACKUPS.failed(
                            "There is no complete backup, and replicas do not protect against a deletion by mistake or the loss of the cluster.",
                            intervalMs < 0
                                    ? "Set remote.storage.url, backup.key.file and backup.interval.ms on every broker."
                                    : "Run 'moldau backup create', or wait for the scheduled backup."));
        }
        long ageMs = Math.max(0, clock.wallMs() - published.getLast().getBegunMs());
        var last = "The last complete backup began %s ago".formatted(UnitFormat.duration(ageMs));
        return List.of(
                intervalMs < 0
                        ? Check.BACKUPS.warning(
                                last + ", and no other is scheduled.",
                                "Set backup.interval.ms, unless a job runs 'moldau backup create'.")
                        : Check.BACKUPS.ok(
                                "%s, and one is due every %s."
                                        .formatted(last, UnitFormat.duration(intervalMs))));
    }

    private void addProblems(List<Finding> findings) {
        List<Problem> failures;
        try {
            var page =
                    new NodePages(call)
                            .read(
                                    call.cluster().localNodeId(),
                                    PageFormats.PROBLEMS_PATH,
                                    PROBLEMS_TIMEOUT_MS);
            failures =
                    PageFormats.PROBLEMS.read(NodeResults.await(page).lines().toList()).stream()
                            .filter(ProblemKind::isFailure)
                            .toList();
        } catch (ApiException unavailable) {
            findings.add(
                    Check.HEALTH.unchecked(
                            unavailable.getMessage(), "Run 'moldau cluster health'."));
            return;
        }
        boolean isHealthy = true;
        for (var problem : failures) {
            if (problem.kind().startsWith("backup_")) {
                findings.add(
                        Check.BACKUPS.failed(
                                problem.message(),
                                "Remove the cause, and then run 'moldau backup create'."));
            } else {
                isHealthy = false;
                findings.add(
                        Check.HEALTH.failed(
                                problem.message(),
                                "Remove the cause, and confirm that with 'moldau cluster health --strict'."));
            }
        }
        if (isHealthy) {
            findings.add(Check.HEALTH.ok("Nothing has failed."));
        }
    }

    /// The reports show settings and paths, so they need the permission to read the settings.
    private void addNodes(List<Finding> findings) {
        try {
            call.authorize(
                    AclOperation.DESCRIBE_CONFIGS, Resource.CLUSTER, ApiKeys.DESCRIBE_CONFIGS);
        } catch (ApiException denied) {
            var remedy = "Run the check as a user with DescribeConfigs on the cluster.";
            OF_NODES.forEach(check -> findings.add(check.unchecked(denied.getMessage(), remedy)));
            return;
        }
        var reports = NodeResults.collect(call.image().nodes().keySet(), this::findingsOf);
        reports.byNode()
                .forEach((id, report) ->
                        report.findings().forEach(finding -> findings.add(finding.onNode(id))));

        if (!reports.byNode().isEmpty()) {
            findings.add(machines(reports.byNode()));
        }
        findings.addAll(SyncCheck.compare(reports.byNode()));
        // A second request, because the first one may have opened connections and loaded classes.
        var offsets = NodeResults.collect(reports.byNode().keySet(), this::clockOffset);
        if (!offsets.byNode().isEmpty()) {
            findings.add(ClockOffset.compare(offsets.byNode()));
        }
        var remedy = "Repeat the check when the node is running this version.";
        for (var node : reports.unavailable()) {
            OF_NODES.forEach(check ->
                    findings.add(check.unchecked(node.reason(), remedy).onNode(node.node())));
        }
        for (var node : offsets.unavailable()) {
            findings.add(Check.CLOCKS.unchecked(node.reason(), remedy).onNode(node.node()));
        }
    }

    private CompletableFuture<NodeFindings> findingsOf(int node) {
        return new NodePages(call)
                .read(node, PageFormats.NODE_CHECKS_PATH, NODE_TIMEOUT_MS)
                .thenApply(page -> PageFormats.NODE_CHECKS.read(page.lines().toList()).getFirst());
    }

    private CompletableFuture<ClockOffset> clockOffset(int node) {
        long sentMs = clock.wallMs();
        return findingsOf(node)
                .thenApply(report ->
                        new ClockOffset(report.nowMs() - clock.wallMs(), report.nowMs() - sentMs));
    }

    private static Finding machines(Map<Integer, NodeFindings> reports) {
        var byMachine = new LinkedHashMap<String, List<String>>();
        reports.forEach((id, report) ->
                byMachine
                        .computeIfAbsent(report.machine(), _ -> new ArrayList<>())
                        .add(id.toString()));
        return byMachine.values().stream()
                .filter(nodes -> nodes.size() > 1)
                .findFirst()
                .map(nodes ->
                        Check.MACHINES.warning(
                                "Nodes %s run on one machine, so they fail together."
                                        .formatted(NameLists.abbreviate(nodes)),
                                "Run each node on a machine of its own."))
                .orElseGet(() -> Check.MACHINES.ok("No two of the checked nodes share a machine."));
    }
}
