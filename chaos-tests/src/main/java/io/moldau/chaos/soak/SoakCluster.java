package io.moldau.chaos.soak;

import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.run.ClusterProcess.Addresses;
import io.moldau.chaos.run.OrphanKiller;
import io.moldau.chaos.run.Sessions;
import io.moldau.chaos.soak.load.Load;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// The nodes of a soak test, on which all unused state expires within about a minute.
@NullMarked
final class SoakCluster implements AutoCloseable {
    static final int NODES = 3;

    private static final String HEAP_OPTIONS = "KAFKA_HEAP_OPTS";
    private static final String HEAP = "-Xms256m -Xmx256m";

    /// Caches that the JVM may clear do not count as live heap.
    private static final String CLEAR_SOFT_REFERENCES = "-XX:SoftRefLRUPolicyMSPerMB=0";

    /// The last four keep the pause of a sample from moving leaderships, and with them memory and
    /// threads, to another node.
    private static final String SETTINGS =
            """
            num.io.threads=3
            auto.create.topics.enable=false
            sasl.enabled.mechanisms=SCRAM-SHA-256
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            log.roll.ms=15000
            log.retention.ms=30000
            log.retention.check.interval.ms=5000
            log.segment.delete.delay.ms=5000
            log.cleaner.backoff.ms=5000
            log.cleaner.delete.retention.ms=15000
            log.scrub.interval.ms=30000
            offsets.retention.minutes=1
            offsets.retention.check.interval.ms=5000
            producer.id.expiration.ms=60000
            transactional.id.expiration.ms=30000
            transaction.remove.expired.transaction.cleanup.interval.ms=5000
            delegation.token.expiry.time.ms=30000
            delegation.token.expiry.check.interval.ms=5000
            connections.max.idle.ms=60000
            max.incremental.fetch.session.cache.slots=100
            group.initial.rebalance.delay.ms=0
            controller.quorum.election.timeout.ms=5000
            quorum.stall.timeout.ms=10000
            broker.session.timeout.ms=10000
            broker.stall.timeout.ms=-1
            """;

    /// Applies to each type of group whose coordinator sets the timeouts.
    private static final String GROUP_SETTINGS =
            """
            group.TYPE.session.timeout.ms=10000
            group.TYPE.min.session.timeout.ms=10000
            group.TYPE.heartbeat.interval.ms=1000
            group.TYPE.min.heartbeat.interval.ms=1000
            """;

    private final OrphanKiller orphanKiller = new OrphanKiller();
    private final List<String> saslAddresses = new ArrayList<>();
    private final ClusterProcess processes;

    /// Does not start the nodes.
    SoakCluster(SoakConfig config) {
        var settings = new ArrayList<>(SETTINGS.lines().toList());
        for (var type : List.of("consumer", "share", "streams")) {
            settings.addAll(GROUP_SETTINGS.replace("TYPE", type).lines().toList());
        }
        settings.add("cluster.secret=" + UUID.randomUUID());
        settings.add("delegation.token.secret.key=" + UUID.randomUUID());
        settings.addAll(config.overrides());
        processes =
                new ClusterProcess(
                        config.executable(),
                        config.nodesDirectory(),
                        NODES,
                        _ -> Addresses.from(config.ports()),
                        (_, launch) -> customize(launch, config.ports().getAsInt(), settings));
    }

    private Launch customize(Launch launch, int saslPort, List<String> settings) {
        saslAddresses.add("127.0.0.1:" + saslPort);
        return launch.withSecondListener("SASL_PLAINTEXT://" + saslAddresses.getLast())
                .withOverrides(settings.toArray(String[]::new))
                .withEnvironment(
                        Map.of(HEAP_OPTIONS, System.getenv().getOrDefault(HEAP_OPTIONS, HEAP)))
                .withEnvironment(BrokerProcess.jvmEnvironment(CLEAR_SOFT_REFERENCES))
                .withPrefix(Sessions.prefix().toArray(String[]::new))
                .withLogCheck();
    }

    /// @throws IllegalStateException if a node fails to start
    void start(BooleanSupplier isCancelled) {
        for (var node : processes.nodes()) {
            node.launch();
            orphanKiller.watch(node.process());
        }
        processes.nodes().forEach(node -> node.awaitServingUnless(isCancelled));
    }

    Load newLoad() {
        return new Load(processes.bootstrap(), String.join(",", saslAddresses));
    }

    /// Returns a probe for each node, in the order of their ids.
    List<NodeProbe> probes() {
        return IntStream.rangeClosed(1, NODES)
                .mapToObj(id -> new NodeProbe(processes.node(id), processes.adminUri(id)))
                .toList();
    }

    /// Stops the nodes. Describes each that had exited, does not stop cleanly, or has logged a
    /// stack trace or an overdue request.
    List<String> stop() {
        var problems = new ArrayList<String>();
        for (int id = 1; id <= NODES; id++) {
            var node = processes.node(id);
            boolean hasExited = !node.isAlive();
            if (!hasExited && !stopsInTime(node)) {
                problems.add(
                        "node %s did not stop after SIGTERM and was killed, see %s"
                                .formatted(id, node.log()));
            } else if (hasExited || node.exitStatus() != 0) {
                problems.add(
                        "node %s exited %s with %s, see %s"
                                .formatted(
                                        id,
                                        hasExited ? "unexpectedly" : "after SIGTERM",
                                        node.describeExit(),
                                        node.log()));
            }
            try {
                node.close();
            } catch (IllegalStateException e) {
                problems.add("node %s: %s".formatted(id, e.getMessage()));
            }
        }
        return problems;
    }

    private static boolean stopsInTime(BrokerProcess node) {
        try {
            node.stop();
            return true;
        } catch (IllegalStateException _) {
            return false;
        }
    }

    /// Kills the nodes that still run.
    @Override
    public void close() {
        processes.kill();
        orphanKiller.close();
    }
}
