package io.moldau.chaos.kafkaimport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.kafkaimport.SourceCluster.Node;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.CliInvocation;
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
/// The seed determines the order, the signals and the intervals. An odd seed uses Kafka 3.9, whose
/// transactions share a producer epoch.
@Tag(Tier.FULL)
class ImportUnderLoadIT {
    private static final int ROUNDS = Integer.getInteger("moldau.import.rounds", 2);
    private static final long SEED = Long.getLong("moldau.import.seed", 4);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /// Longer than Kafka takes to fence a node that was killed.
    private static final int FIRST_INTERVAL_MS_MAX = 30_000;

    private static final int SECOND_INTERVAL_MS_MAX = 3_000;

    private final List<BrokerProcess> moldau = new ArrayList<>();

    static LongStream seeds() {
        return LongStream.range(SEED, SEED + ROUNDS);
    }

    @AfterEach
    void stopMoldau() {
        moldau.stream().filter(BrokerProcess::isAlive).forEach(BrokerProcess::kill);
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

            kafka.nodes().forEach(this::importNode);
            moldau.forEach(BrokerProcess::launch);
            moldau.forEach(BrokerProcess::awaitServing);
            load.restartProducers();

            try (var admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()))) {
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
            try (var admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()))) {
                await().atMost(TIMEOUT)
                        .until(() -> admin.describeCluster().nodes().get().size() == order.size());
                load.start(admin, random);
            }
            long commits = load.commits() + random.nextInt(30, 100);
            await().atMost(TIMEOUT).until(() -> load.commits() >= commits);
            stop(kafka, order.get(0), random);
            // The intervals are the input of the test, not a wait for a condition.
            Thread.sleep(random.nextInt(FIRST_INTERVAL_MS_MAX));
            stop(kafka, order.get(1), random);
            Thread.sleep(random.nextInt(SECOND_INTERVAL_MS_MAX));
            stop(kafka, order.get(2), random);
            return load;
        }
    }

    private static void stop(SourceCluster kafka, Node node, Random random)
            throws InterruptedException {
        if (random.nextBoolean()) {
            kafka.kill(node.id());
        } else {
            kafka.stop(List.of(node.id()));
        }
    }

    private void importNode(Node node) {
        var data = node.home().resolve("moldau").toString();
        var result =
                CliInvocation.run("import", "--from", node.logDir().toString(), "--data", data);
        assertThat(result.exitStatus()).as(result.output()).isZero();
        var launch =
                BrokerProcess.Launch.bare(
                        AcceptanceSupport.executable(), node.home(), node.port(), Map.of());
        moldau.add(
                BrokerProcess.of(
                        launch.withArguments("--config", node.settings().toString(), "--data", data)
                                .withOverrides("admin.listen=none")));
    }
}
