package io.moldau.chaos.watch;

import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Injects faults into a single node and checks that Prometheus fires the matching alert and no
/// other.
@Tag(Tier.FULL)
class NodeAlertsIT {
    private static final String TOPIC = "archive";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final long ALMOST_A_WEEK_MS = TimeUnit.HOURS.toMillis(6 * 24 + 12);
    private static final int FILE_LIMIT = 1_000;

    @TempDir Path directory;

    @Test
    void eachNodeFaultFiresItsAlert() throws Exception {
        try (var node = new FaultInjectedNode(directory)) {
            TestClients.of(node.bootstrap()).createTopic(TOPIC, 1);
            fill(node.bootstrap());
            joinAndCommitZero(node.bootstrap(), "sleeping").close();
            try (var prometheus =
                    new PrometheusProcess(
                            directory.resolve("watch"), List.of(node.adminAddress()))) {
                prometheus.startTrackingAlerts();

                node.setClockOffset(ALMOST_A_WEEK_MS);
                prometheus.awaitFiring("MoldauOffsetsExpire");

                try (var _ = joinAndCommitZero(node.bootstrap(), "stuck")) {
                    prometheus.awaitFiring("MoldauGroupBehind");
                }

                node.installCertificate(20);
                prometheus.awaitFiring("MoldauCertificateEnds");

                node.corruptSegment(TOPIC);
                prometheus.awaitFiring("MoldauLogDamaged");
                // A Prometheus that first scrapes the node after the corruption was detected must
                // also alert.
                var secondHome = directory.resolve("watch-later");
                try (var secondPrometheus =
                        new PrometheusProcess(secondHome, List.of(node.adminAddress()))) {
                    secondPrometheus.awaitOnly(
                            "MoldauCertificateEnds", "MoldauLogDamaged", "MoldauOffsetsExpire");
                }

                node.restartWithMinFreeSpace(0.5);
                prometheus.awaitFiring("MoldauDiskFilling");

                node.restartWithMinFreeSpace(2);
                prometheus.awaitFiring("MoldauDiskFull");

                node.failSecondDirectory();
                prometheus.awaitFiring("MoldauDiskFailed");
            }
        }
    }

    @Test
    void missingDeadLetterTopicFiresAnAlertUntilItIsCreated() throws Exception {
        int adminPort = AcceptanceSupport.freePort();
        try (var node =
                        AcceptanceSupport.startBroker(
                                "dead-letters", "admin.listen=127.0.0.1:" + adminPort);
                var prometheus =
                        new PrometheusProcess(
                                directory.resolve("watch"), List.of("127.0.0.1:" + adminPort))) {
            TestClients.of(node.bootstrap()).createTopic(TOPIC, 1);
            fill(node.bootstrap());
            prometheus.startTrackingAlerts();

            rejectRecords(node.bootstrap(), "dlq.archive");
            prometheus.awaitFiring("MoldauShareGroupStalled");

            TestClients.of(node.bootstrap())
                    .createTopic(
                            new NewTopic("dlq.archive", 1, (short) 1)
                                    .configs(
                                            Map.of("errors.deadletterqueue.group.enable", "true")));
            prometheus.awaitOnly();
            prometheus.assertNoUnexpectedAlerts();
        }
    }

    @Test
    void missingObjectStoreFiresAnAlertUntilItIsCreated() throws Exception {
        int adminPort = AcceptanceSupport.freePort();
        var store = directory.resolve("store");
        try (var _ =
                        AcceptanceSupport.startBroker(
                                "store-alert",
                                "admin.listen=127.0.0.1:" + adminPort,
                                "remote.storage.url=" + store.toUri());
                var prometheus =
                        new PrometheusProcess(
                                directory.resolve("watch"), List.of("127.0.0.1:" + adminPort))) {
            prometheus.awaitOnly("MoldauObjectStoreFailing");

            Files.createDirectory(store);

            prometheus.awaitOnly();
        }
    }

    @Test
    void fileDescriptorShortageFiresAnAlert() throws Exception {
        int adminPort = AcceptanceSupport.freePort();
        var launch =
                AcceptanceSupport.launch("crowded")
                        .withOverrides("admin.listen=127.0.0.1:" + adminPort)
                        .withPrefix(
                                "bash",
                                "-c",
                                "ulimit -n " + FILE_LIMIT + "; exec \"$@\"",
                                "limited");
        var clients = new ArrayList<Socket>();
        try (var node = BrokerProcess.start(launch);
                var prometheus =
                        new PrometheusProcess(
                                directory.resolve("watch"), List.of("127.0.0.1:" + adminPort))) {
            prometheus.startTrackingAlerts();

            for (int i = 0; i < FILE_LIMIT / 2; i++) {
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
    void saturatedThreadsFireAnAlert() throws Exception {
        int adminPort = AcceptanceSupport.freePort();
        var launch =
                AcceptanceSupport.launch("busy")
                        .withOverrides("admin.listen=127.0.0.1:" + adminPort, "num.io.threads=1");
        try (var node = BrokerProcess.start(launch);
                var prometheus =
                        new PrometheusProcess(
                                directory.resolve("watch"), List.of("127.0.0.1:" + adminPort))) {
            TestClients.of(node.bootstrap())
                    .createTopic(
                            new NewTopic(TOPIC, 1, (short) 1)
                                    .configs(
                                            Map.of(
                                                    "compression.type",
                                                    "gzip",
                                                    "compression.gzip.level",
                                                    "9")));
            prometheus.startTrackingAlerts();

            try (var _ = new SaturatingProducer(node.bootstrap(), TOPIC)) {
                prometheus.awaitFiring("MoldauBusy");
            }

            prometheus.awaitOnly();
            prometheus.assertNoUnexpectedAlerts();
        }
    }

    /// Writes enough data to fill several segments.
    private static void fill(String bootstrap) {
        try (var producer = TestClients.of(bootstrap).bytesProducer()) {
            for (int i = 0; i < 40; i++) {
                var _ = producer.send(new ProducerRecord<>(TOPIC, new byte[100_000]));
            }
        }
    }

    /// Rejects the first records in a share group.
    private static void rejectRecords(String bootstrap, String deadLetterTopic) throws Exception {
        var changes =
                Stream.of(
                                new ConfigEntry("share.auto.offset.reset", "earliest"),
                                new ConfigEntry(
                                        "errors.deadletterqueue.topic.name", deadLetterTopic))
                        .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                        .toList();
        try (var admin = TestClients.of(bootstrap).admin();
                var member =
                        TestClients.of(bootstrap)
                                .with(
                                        Map.of(
                                                "group.id",
                                                "workers",
                                                "share.acknowledgement.mode",
                                                "explicit"))
                                .bytesShareConsumer()) {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                                    changes))
                    .all()
                    .get();
            member.subscribe(List.of(TOPIC));
            await().pollInSameThread()
                    .atMost(1, TimeUnit.MINUTES)
                    .until(() -> member.poll(Duration.ofMillis(50)), records -> !records.isEmpty())
                    .forEach(record -> member.acknowledge(record, AcknowledgeType.REJECT));
            member.commitSync();
        }
    }

    /// Joins a group, commits offset 0 and stops polling.
    private static KafkaConsumer<byte[], byte[]> joinAndCommitZero(String bootstrap, String group) {
        var member = TestClients.of(bootstrap).with("group.id", group).bytesConsumer();
        member.subscribe(List.of(TOPIC));
        while (member.assignment().isEmpty()) {
            member.poll(Duration.ofMillis(50));
        }
        member.commitSync(Map.of(PARTITION, new OffsetAndMetadata(0)));
        return member;
    }
}
