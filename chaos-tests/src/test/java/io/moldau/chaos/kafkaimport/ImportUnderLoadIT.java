package io.moldau.chaos.kafkaimport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.kafkaimport.SourceCluster.Node;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Imports three Kafka nodes that were stopped or killed one after another under transactional
/// load.
///
/// The seed determines the order, the signals and the moments. An odd seed uses Kafka 3.9, whose
/// transactions share a producer epoch. Its nodes have one clock, so the likely outcomes must be
/// right.
@Tag(Tier.FULL)
class ImportUnderLoadIT {
    private static final int ROUNDS = Integer.getInteger("moldau.import.rounds", 2);
    private static final long SEED = Long.getLong("moldau.import.seed", 4);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final ClusterProcess moldau = new ClusterProcess();

    static LongStream seeds() {
        return LongStream.range(SEED, SEED + ROUNDS);
    }

    @AfterEach
    void stopMoldau() {
        moldau.kill();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noTransactionIsTornAndNoAcknowledgedRecordIsMissing(long seed) throws Exception {
        var random = Random.from(new SplittableRandom(seed));
        var home = AcceptanceSupport.launch("import-under-load-" + seed).home();
        boolean isCurrent = seed % 2 == 0;
        try (var kafka =
                new SourceCluster(
                        home,
                        isCurrent ? "kafka-server-4.4.0" : "kafka-tools-3.9.1",
                        3,
                        isCurrent)) {
            var load = stopUnderLoad(kafka, random);

            kafka.nodes().forEach(node -> importNode(node, isCurrent ? "" : "likely"));
            moldau.start();
            load.restartProducers();

            try (var admin = TestClients.of(kafka.bootstrap()).admin()) {
                await("seed " + seed)
                        .atMost(TIMEOUT)
                        .pollInterval(Duration.ofSeconds(2))
                        .ignoreExceptions()
                        .untilAsserted(() -> load.verify(admin));
            }
        }
    }

    private static TransactionalLoad stopUnderLoad(SourceCluster kafka, Random random)
            throws Exception {
        var order = new ArrayList<>(kafka.nodes());
        Collections.shuffle(order, random);
        for (var node : order) {
            // The later nodes would have no quorum for it.
            kafka.configure(node, "controlled.shutdown.enable=" + node.equals(order.getFirst()));
            kafka.configure(node, "log.segment.bytes=" + (16 << 20));
            kafka.configure(node, "log.preallocate=" + random.nextBoolean());
        }
        kafka.start();
        try (var load = new TransactionalLoad(kafka.bootstrap())) {
            try (var admin = TestClients.of(kafka.bootstrap()).admin()) {
                awaitBrokers(admin, order.size());
                load.start(admin, random);
                awaitCommits(load, random.nextInt(30, 100));
                stop(kafka, order.get(0), random);
                // Kafka skips the markers of the node's partitions only after it has fenced it.
                if (random.nextInt(4) > 0) {
                    awaitBrokers(admin, order.size() - 1);
                    awaitCommits(load, random.nextInt(30));
                }
            }
            stop(kafka, order.get(1), random);
            stop(kafka, order.get(2), random);
            return load;
        }
    }

    private static void awaitBrokers(Admin admin, int count) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> admin.describeCluster().nodes().get().size() == count);
    }

    private static void awaitCommits(TransactionalLoad load, int more) {
        long commits = load.commits() + more;
        await().atMost(TIMEOUT).until(() -> load.commits() >= commits);
    }

    private static void stop(SourceCluster kafka, Node node, Random random)
            throws InterruptedException {
        if (random.nextBoolean()) {
            kafka.kill(node.id());
        } else {
            kafka.stop(List.of(node.id()));
        }
    }

    private void importNode(Node node, String outcomes) {
        var data = node.home().resolve("moldau").toString();
        var result =
                CliInvocation.run("import", "--from", node.logDir().toString(), "--data", data);
        assertThat(result.exitStatus()).as(result.output()).isZero();
        var launch =
                BrokerProcess.Launch.bare(
                        AcceptanceSupport.executable(), node.home(), node.port(), Map.of());
        moldau.add(
                launch.withArguments("--config", node.settings().toString(), "--data", data)
                        .withOverrides(
                                "admin.listen=none",
                                "cluster.secret=0123456789abcdef",
                                "import.transaction.outcomes=" + outcomes));
    }
}
