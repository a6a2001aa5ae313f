package io.moldau.broker.app;

import io.moldau.broker.config.ClientProtectionRules;
import io.moldau.env.FailureCauses;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.NodeReports;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports a starting node's static settings to the cluster before the node serves clients or
/// leads. Every node decides requests from these reports: where replicas may be placed, whether
/// topics may be tiered, and the values of the common settings.
@NullMarked
final class SettingsReport {
    private static final Logger LOGGER = LoggerFactory.getLogger(SettingsReport.class);

    /// A node of version 0.5.0 rejects an ACL with a CIDR range until every node with an authorizer
    /// has reported its current incarnation under this name.
    private static final String HOST_PATTERNS = "acl.host.patterns";

    private final NodeContext node;

    /// Derived from the previous report, so they must be committed before the new one.
    private final List<MetadataCommand> roleChanges;

    private final List<CompletableFuture<?>> submitted = new ArrayList<>();

    private SettingsReport(NodeContext node, boolean isVoter) {
        this.node = node;
        this.roleChanges =
                RoleEnforcement.beforeSession(
                        node.nodeId(), node.config().role(), isVoter, node.quorum().image());
    }

    /// Sends nothing yet unless the cluster knows this node with these directories. Otherwise the
    /// report follows the registration, before the node is unfenced.
    static SettingsReport send(NodeContext node, ClusterMembership membership) {
        var report = new SettingsReport(node, membership.summary().isVoter());
        var known = node.quorum().image().node(node.nodeId());
        var changes = report.changes();
        if (!changes.isEmpty()
                && known != null
                && known.directoryId().equals(membership.directoryId())) {
            report.roleChanges.forEach(report::submit);
            changes.forEach(report::submit);
        }
        return report;
    }

    private List<MetadataCommand> changes() {
        var commands = new ArrayList<MetadataCommand>(node.settings().reportCommands());
        node.settings().logDirReportCommand().ifPresent(commands::add);
        ClientProtectionRules.reportCommand(node.settings().current(), node.quorum().image())
                .ifPresent(commands::add);
        return commands;
    }

    private void submit(MetadataCommand command) {
        submitted.add(
                node.quorum()
                        .submit(command)
                        .exceptionally(failure -> {
                            LOGGER.atInfo()
                                    .addKeyValue("reason", FailureCauses.describe(failure))
                                    .log(
                                            "failed to report this node's settings; repeating that with its registration");
                            return null;
                        }));
    }

    void await() {
        submitted.forEach(CompletableFuture::join);
    }

    /// Returns the commands that complete the registration, including any report that is missing.
    List<MetadataCommand> beforeSession(Uuid incarnation) {
        var commands = new ArrayList<>(roleChanges);
        commands.addAll(changes());
        if (node.config().hasAuthorizer()) {
            NodeReports.update(
                            node.nodeId(),
                            HOST_PATTERNS,
                            incarnation.toString(),
                            node.quorum().image())
                    .ifPresent(commands::add);
        }
        return commands;
    }
}
