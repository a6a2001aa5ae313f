package io.moldau.chaos.watch;

import io.moldau.chaos.run.Acceptance;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.Topics;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Injects faults into a single node and checks that Prometheus fires the matching alert and no
/// other.
class NodeAlertsIT {
    private static final String TOPIC = "archive";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final long ALMOST_A_WEEK_MS = TimeUnit.HOURS.toMillis(6 * 24 + 12);
    private static final int FEW_FILES = 1_000;

    @TempDir Path folder;

    @Test
    void eachMisfortuneOfANodeHasItsAlert() throws Exception {
        try (var node = new IllNode(folder)) {
            Topics.create(node.bootstrap(), TOPIC, 1);
            fill(node.bootstrap());
            member(node.bootstrap(), "sleeping").close();
            try (var prometheus = new Prometheus(folder.resolve("watch"), List.of(node.admin()))) {
                prometheus.listen();

                node.setAhead(ALMOST_A_WEEK_MS);
                prometheus.awaitFiring("MoldauOffsetsExpire");

                try (var _ = member(node.bootstrap(), "stuck")) {
                    prometheus.awaitFiring("MoldauGroupBehind");
                }

                node.certify(20);
                prometheus.awaitFiring("MoldauCertificateEnds");

                node.damage(TOPIC);
                prometheus.awaitFiring("MoldauLogDamaged");
                // A Prometheus that first scrapes the node after the corruption was detected must
                // also alert.
                var later = folder.resolve("watch-later");
                try (var newcomer = new Prometheus(later, List.of(node.admin()))) {
                    newcomer.awaitOnly(
                            "MoldauCertificateEnds", "MoldauLogDamaged", "MoldauOffsetsExpire");
                }

                node.keepFree(0.5);
                prometheus.awaitFiring("MoldauDiskFilling");

                node.keepFree(2);
                prometheus.awaitFiring("MoldauDiskFull");

                node.loseDisk();
                prometheus.awaitFiring("MoldauDiskFailed");
            }
        }
    }

    @Test
    void aNodeThatCanTakeHardlyAnyMoreConnectionsHasItsAlert() throws Exception {
        int adminPort = Acceptance.freePort();
        var launch =
                Acceptance.launch("crowded")
                        .withOverrides("admin.listen=127.0.0.1:" + adminPort)
                        .withPrefix(
                                "bash",
                                "-c",
                                "ulimit -n " + FEW_FILES + "; exec \"$@\"",
                                "limited");
        var clients = new ArrayList<Socket>();
        try (var node = BrokerProcess.start(launch);
                var prometheus =
                        new Prometheus(
                                folder.resolve("watch"), List.of("127.0.0.1:" + adminPort))) {
            prometheus.listen();

            for (int i = 0; i < FEW_FILES / 2; i++) {
                clients.add(new Socket(InetAddress.getLoopbackAddress(), node.port()));
            }

            prometheus.awaitFiring("MoldauDescriptorsRunOut");
        } finally {
            for (var client : clients) {
                client.close();
            }
        }
    }

    /// A single I/O thread serves all partitions and has to compress the output of a saturating
    /// producer.
    @Test
    void aNodeWhoseThreadsHaveNoTimeLeftHasItsAlert() throws Exception {
        int adminPort = Acceptance.freePort();
        var launch =
                Acceptance.launch("busy")
                        .withOverrides("admin.listen=127.0.0.1:" + adminPort, "num.io.threads=1");
        try (var node = BrokerProcess.start(launch);
                var prometheus =
                        new Prometheus(
                                folder.resolve("watch"), List.of("127.0.0.1:" + adminPort))) {
            Topics.create(
                    node.bootstrap(),
                    new NewTopic(TOPIC, 1, (short) 1)
                            .configs(
                                    Map.of(
                                            "compression.type",
                                            "gzip",
                                            "compression.gzip.level",
                                            "9")));
            prometheus.listen();

            try (var _ = new Flood(node.bootstrap(), TOPIC)) {
                prometheus.awaitFiring("MoldauBusy");
            }

            prometheus.awaitOnly();
            prometheus.assertSilentElse();
        }
    }

    /// Writes enough data to fill several segments.
    private static void fill(String bootstrap) {
        var settings = Map.<String, Object>of("bootstrap.servers", bootstrap);
        try (var producer =
                new KafkaProducer<>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 40; i++) {
                var _ = producer.send(new ProducerRecord<>(TOPIC, new byte[100_000]));
            }
        }
    }

    /// Joins a group, commits offset 0 and stops polling.
    private static KafkaConsumer<byte[], byte[]> member(String bootstrap, String group) {
        var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", group);
        var member =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        member.subscribe(List.of(TOPIC));
        while (member.assignment().isEmpty()) {
            member.poll(Duration.ofMillis(50));
        }
        member.commitSync(Map.of(PARTITION, new OffsetAndMetadata(0)));
        return member;
    }
}
