package io.moldau.chaos.cluster;

import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Measures the time, as a client sees it, from starting an empty cluster to the first record
/// acknowledged by three replicas.
///
/// System property: `moldau.start.rounds` (default 1).
@Tag(Tier.FULL)
class ClusterStartIT {
    private static final int ROUNDS = Integer.getInteger("moldau.start.rounds", 1);
    private static final int NODES = 3;
    private static final String TOPIC = "orders";

    @TempDir Path directory;

    @Test
    void threeNodesAcknowledgeAfterTheyAreStarted() throws Exception {
        var elapsedMs = new ArrayList<Long>();
        for (int round = 0; round < ROUNDS; round++) {
            try (var cluster = AcceptanceSupport.cluster("start", NODES)) {
                long startNanos = System.nanoTime();
                cluster.nodes().forEach(BrokerProcess::launch);
                elapsedMs.add(msUntilFirstAck(cluster.bootstrap(), startNanos));
            }
        }
        print("moldau start --join", elapsedMs);
    }

    @Test
    void devAcknowledgesAfterItIsStarted() throws Exception {
        var elapsedMs = new ArrayList<Long>();
        for (int round = 0; round < ROUNDS; round++) {
            try (var dev = new DevProcess(directory.resolve("dev-" + round))) {
                long startNanos = System.nanoTime();
                dev.start();
                elapsedMs.add(msUntilFirstAck("127.0.0.1:" + dev.port(), startNanos));
            }
        }
        print("moldau dev -n 3", elapsedMs);
    }

    private static void print(String label, List<Long> elapsedMs) {
        var sorted = elapsedMs.stream().sorted().toList();
        System.out.printf("%s: time to the first acknowledged record in ms: %s%n", label, sorted);
    }

    private static long msUntilFirstAck(String bootstrap, long startNanos) throws Exception {
        var fastRetrySettings =
                Map.<String, Object>of(
                        "bootstrap.servers",
                        bootstrap,
                        "reconnect.backoff.ms",
                        "20",
                        "reconnect.backoff.max.ms",
                        "20",
                        "retry.backoff.ms",
                        "20");
        try (var admin = Admin.create(fastRetrySettings);
                var producer = TestClients.of(fastRetrySettings).producer()) {
            await("a topic with three replicas")
                    .atMost(Duration.ofMinutes(1))
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> tryCreateTopic(admin));
            producer.send(new ProducerRecord<>(TOPIC, "first")).get();
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        }
    }

    /// Tries to create the topic, which fails while fewer than three nodes are registered.
    private static boolean tryCreateTopic(Admin admin) throws InterruptedException {
        try {
            var topic = new NewTopic(TOPIC, 1, (short) NODES);
            admin.createTopics(List.of(topic)).all().get();
            return true;
        } catch (ExecutionException e) {
            return e.getCause() instanceof TopicExistsException;
        }
    }
}
