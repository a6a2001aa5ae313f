package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.Acceptance;
import io.moldau.chaos.run.BrokerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Measures the time, as a client sees it, from starting an empty cluster to the first record
/// acknowledged by three replicas.
///
/// System properties: `moldau.start.rounds` (default 1) and `moldau.start.ms.max` (6000), the limit
/// for the median. The documented target of 3000 ms assumes an idle machine and also depends on the
/// CPU.
class ClusterStartIT {
    private static final int ROUNDS = Integer.getInteger("moldau.start.rounds", 1);
    private static final long MS_MAX = Long.getLong("moldau.start.ms.max", 6_000);
    private static final int NODES = 3;
    private static final String TOPIC = "orders";

    @TempDir Path folder;

    @Test
    void threeNodesAcknowledgeSoonAfterTheyAreStarted() throws Exception {
        var tookMs = new ArrayList<Long>();
        for (int round = 0; round < ROUNDS; round++) {
            try (var cluster = Acceptance.cluster("start", NODES)) {
                long begin = System.nanoTime();
                cluster.nodes().forEach(BrokerProcess::launch);
                tookMs.add(untilAcknowledged(cluster.bootstrap(), begin));
            }
        }
        judge("moldau start --join", tookMs);
    }

    @Test
    void devAcknowledgesSoonAfterItIsStarted() throws Exception {
        var tookMs = new ArrayList<Long>();
        for (int round = 0; round < ROUNDS; round++) {
            try (var dev = new DevProcess(folder.resolve("dev-" + round))) {
                long begin = System.nanoTime();
                dev.start();
                tookMs.add(untilAcknowledged("127.0.0.1:" + dev.port(), begin));
            }
        }
        judge("moldau dev -n 3", tookMs);
    }

    private static void judge(String what, List<Long> tookMs) {
        var sorted = tookMs.stream().sorted().toList();
        System.out.printf("%s: time to the first acknowledged record in ms: %s%n", what, sorted);
        assertThat(sorted.get(sorted.size() / 2))
                .as("median of %s", sorted)
                .isLessThan(Math.round(MS_MAX * Acceptance.machineBusyness()));
    }

    private static long untilAcknowledged(String bootstrap, long beginNanos) throws Exception {
        var impatient =
                Map.<String, Object>of(
                        "bootstrap.servers",
                        bootstrap,
                        "reconnect.backoff.ms",
                        "20",
                        "reconnect.backoff.max.ms",
                        "20",
                        "retry.backoff.ms",
                        "20");
        try (var admin = Admin.create(impatient);
                var producer =
                        new KafkaProducer<>(
                                impatient, new StringSerializer(), new StringSerializer())) {
            await("a topic with three replicas")
                    .atMost(Duration.ofMinutes(1))
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> isCreated(admin));
            producer.send(new ProducerRecord<>(TOPIC, "first")).get();
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
        }
    }

    /// Tries to create the topic, which fails while fewer than three nodes are registered.
    private static boolean isCreated(Admin admin) throws InterruptedException {
        try {
            var topic = new NewTopic(TOPIC, 1, (short) NODES);
            admin.createTopics(List.of(topic)).all().get();
            return true;
        } catch (ExecutionException e) {
            return e.getCause() instanceof TopicExistsException;
        }
    }
}
