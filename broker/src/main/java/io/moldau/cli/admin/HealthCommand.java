package io.moldau.cli.admin;

import io.moldau.cli.admin.ClusterHealth.Status;
import io.moldau.cli.balance.BalancerClient;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.text.Table;
import io.moldau.proto.balancer.ImpairmentDescription;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "health",
        description =
                "Check the quorum, the nodes, their disks and the partitions. The exit status is 0 if the cluster is healthy, 9 if it is degraded, and 10 if it rejects some reads or writes.")
final class HealthCommand extends AdminCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int QUORUM_TIMEOUT_MS = 5_000;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description =
                    "wait up to this long until the cluster is healthy, as between the steps of a rolling restart")
    private int waitSeconds;

    private Status status = Status.HEALTHY;

    @Override
    protected void run(Admin admin) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        var health = check(admin);
        ClusterHealth reported = null;
        while (health.status() != Status.HEALTHY && deadline - System.nanoTime() > 0) {
            if (!health.equals(reported)) {
                session().err().println("Waiting. " + health.problems().getFirst().message() + ".");
                reported = health;
            }
            Thread.sleep(POLL_INTERVAL);
            health = check(admin);
        }
        if (health.lacksReplicas()) {
            try (var balancer = new BalancerClient(client())) {
                health = health.withBlockedRestores(balancer.blockedMoves());
            }
        }
        status = health.status();
        print(health);
    }

    @Override
    protected int exitStatus() {
        return status.exitStatus;
    }

    private ClusterHealth check(Admin admin) throws Exception {
        if (!hasController(admin)) {
            return ClusterHealth.withoutController();
        }
        while (true) {
            try {
                var described = ClusterState.describe(admin);
                var cluster =
                        new ClusterState(
                                described.nodes(),
                                described.quorum(),
                                AddingReplicas.removeFrom(described.topics(), admin));
                var impairments = impairments();
                var impaired = impairments.stream().map(ImpairmentDescription::getNodeId).toList();
                // An impaired node may not respond, and is reported anyway.
                var live =
                        cluster.nodes().stream()
                                .filter(node -> !node.isFenced() && !impaired.contains(node.id()))
                                .map(Node::id)
                                .toList();
                return ClusterHealth.of(
                        cluster,
                        minIsr(admin, cluster),
                        DiskStates.describe(admin, live),
                        impairments);
            } catch (ExecutionException failure) {
                if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw failure;
                }
                Thread.sleep(POLL_INTERVAL); // A topic was deleted after it had been listed.
            }
        }
    }

    private List<ImpairmentDescription> impairments() throws InterruptedException {
        try (var balancer = new BalancerClient(client())) {
            return balancer.impairments();
        }
    }

    /// Without a controller, the brokers still describe the partitions as they last knew them.
    private static boolean hasController(Admin admin) throws Exception {
        try {
            var options = new DescribeMetadataQuorumOptions().timeoutMs(QUORUM_TIMEOUT_MS);
            return admin.describeMetadataQuorum(options).quorumInfo().get().leaderId() >= 0;
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof RetriableException) {
                return false;
            }
            throw failure;
        }
    }

    private static Map<String, Integer> minIsr(Admin admin, ClusterState cluster) throws Exception {
        var topics =
                cluster.topics().stream()
                        .filter(topic ->
                                topic.partitions().stream()
                                        .anyMatch(ClusterHealth::isUnderReplicated))
                        .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                        .toList();
        var minIsr = new HashMap<String, Integer>();
        admin.describeConfigs(topics)
                .all()
                .get()
                .forEach((topic, config) ->
                        minIsr.put(
                                topic.name(),
                                Integer.valueOf(
                                        config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)
                                                .value())));
        return minIsr;
    }

    private void print(ClusterHealth health) {
        var table = new Table("status", "check", "count", "message");
        health.problems()
                .forEach(problem ->
                        table.row(
                                nameOf(problem.status()),
                                problem.check(),
                                problem.count(),
                                problem.message()));
        if (asJson()) {
            var fields = new LinkedHashMap<String, Object>();
            fields.put("status", nameOf(status));
            fields.put("problems", table.asObjects());
            printJson(fields);
            return;
        }
        printStatus(
                "The cluster is %s."
                        .formatted(
                                status == Status.UNAVAILABLE
                                        ? "partly or wholly unavailable"
                                        : nameOf(status)));
        if (!table.isEmpty()) {
            print(table, "");
        }
    }

    private static String nameOf(Status status) {
        return status.name().toLowerCase(Locale.ROOT);
    }
}
