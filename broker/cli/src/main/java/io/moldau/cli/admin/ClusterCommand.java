package io.moldau.cli.admin;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.OfflineNodes;
import io.moldau.cli.common.QuorumWatch;
import io.moldau.cli.text.Table;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
        name = "cluster",
        description =
                "Describe the cluster, its health, its nodes and its metadata quorum, check it for production, and finalize upgrades.",
        subcommands = {
            ClusterCommand.Overview.class,
            HealthCommand.class,
            CheckClusterCommand.class,
            ClusterCommand.Nodes.class,
            ClusterCommand.Quorum.class,
            UpgradeCommand.class
        })
public final class ClusterCommand extends CommandGroup {
    private static final int QUORUM_TIMEOUT_MS = 3_000;

    /// The leader of the metadata quorum. `DescribeCluster` names a broker instead if the leader is
    /// controller-only; that broker is the fallback where the quorum cannot be described.
    private static @Nullable Integer activeController(Admin admin, @Nullable Node described)
            throws InterruptedException {
        Integer fallback = described == null ? null : described.id();
        try {
            var options = new DescribeMetadataQuorumOptions().timeoutMs(QUORUM_TIMEOUT_MS);
            int leader = admin.describeMetadataQuorum(options).quorumInfo().get().leaderId();
            return leader < 0 ? fallback : Integer.valueOf(leader);
        } catch (ExecutionException unavailable) {
            return fallback;
        }
    }

    @Command(
            name = "info",
            description =
                    "Show the cluster id, the controller, the number of nodes, topics and"
                            + " partitions, and the nodes' version and commit.")
    static final class Overview extends AdminCommand implements QuorumWatch.ShowsLeaders {
        @Override
        protected void run(Admin admin) throws Exception {
            OfflineNodes.notice(admin).ifPresent(notice -> printNotice("moldau: " + notice));
            var cluster = admin.describeCluster();
            var topics =
                    admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get();
            var controller = activeController(admin, cluster.controller().get());
            var fields = new LinkedHashMap<String, Object>();
            fields.put("clusterId", cluster.clusterId().get());
            fields.put("controller", controller);
            fields.put("nodes", cluster.nodes().get().size());
            fields.put("topics", topics.size());
            fields.put(
                    "partitions",
                    topics.values().stream().mapToInt(topic -> topic.partitions().size()).sum());
            var configs = NodeConfigs.read(admin, cluster.nodes().get());
            var versions = new NodeVersions(configs);
            fields.put("version", versions.versions());
            fields.put("commit", versions.commits());
            var security = NodeSecurityStatus.of(configs);
            if (asJson()) {
                fields.put("certificateDaysLeft", security.daysLeft().orElse(null));
                fields.put("nodesWithoutAuthorizer", security.unprotectedNodes());
                printJson(fields);
            } else {
                var table = new Table(fields.keySet().toArray(String[]::new));
                print(table.row(fields.values().toArray()), "");
                versions.notice().ifPresent(this::printStatus);
                security.notices().forEach(this::printStatus);
            }
        }
    }

    @Command(name = "nodes", description = "List the brokers with their advertised addresses.")
    static final class Nodes extends AdminCommand implements QuorumWatch.ShowsLeaders {
        @Override
        protected void run(Admin admin) throws Exception {
            OfflineNodes.notice(admin).ifPresent(notice -> printNotice("moldau: " + notice));
            var cluster = admin.describeCluster();
            var controller = activeController(admin, cluster.controller().get());
            var table = new Table("id", "host", "port", "rack", "controller");
            cluster.nodes().get().stream()
                    .sorted(Comparator.comparingInt(Node::id))
                    .forEach(node ->
                            table.row(
                                    node.id(),
                                    node.host(),
                                    node.port(),
                                    node.rack(),
                                    controller != null && node.id() == controller));
            print(table, "No node is alive.");
        }
    }

    @Command(
            name = "quorum",
            description = "Show the members of the metadata quorum and their lag.")
    static final class Quorum extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var quorum = admin.describeMetadataQuorum().quorumInfo().get();
            var table = new Table("node", "role", "term", "logEndOffset", "lag", "lastCaughtUpMs");
            for (var voter : quorum.voters()) {
                var role = voter.replicaId() == quorum.leaderId() ? "leader" : "voter";
                row(table, quorum, voter, role);
            }
            for (var observer : quorum.observers()) {
                row(table, quorum, observer, "observer");
            }
            OfflineNodes.notice(admin).ifPresent(notice -> printNotice("moldau: " + notice));
            print(table, "The quorum has no members.");
        }

        private static void row(
                Table table, QuorumInfo quorum, QuorumInfo.ReplicaState member, String role) {
            table.row(
                    member.replicaId(),
                    role,
                    quorum.leaderEpoch(),
                    member.logEndOffset(),
                    Math.max(0, quorum.highWatermark() - member.logEndOffset()),
                    timestampOrNull(member.lastCaughtUpTimestamp()));
        }

        private static @Nullable Long timestampOrNull(OptionalLong timestamp) {
            return timestamp.isPresent() && timestamp.getAsLong() >= 0
                    ? timestamp.getAsLong()
                    : null;
        }
    }
}
