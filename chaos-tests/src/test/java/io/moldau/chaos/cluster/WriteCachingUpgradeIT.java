package io.moldau.chaos.cluster;

import static io.moldau.chaos.cluster.ReplicatedTopicCluster.TOPIC;
import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.NumberedTransactionProducer;
import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades version 0.5.0, which always caches writes, under load. Each change of the version kills
/// all nodes; [UpgradeIT] restarts them one by one.
@Tag(Tier.FULL)
class WriteCachingUpgradeIT {
    private static final int PARTITIONS = 6;
    private static final String TRANSFERS = "transfers";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ConfigResource ALL_BROKERS =
            new ConfigResource(ConfigResource.Type.BROKER, "");

    private ReleasedVersion versions;
    private ClusterProcess processes;
    private ReplicatedTopicCluster cluster;
    private IdempotentProducers producers;
    private NumberedTransactionProducer transactions;

    @BeforeEach
    void startTheReleaseUnderLoad() throws IOException {
        versions = ReleasedVersion.install("write-caching-upgrade");
        versions.select(Version.RELEASED);
        processes = versions.cluster(3);
        processes.deleteData();
        processes.nodes().forEach(BrokerProcess::expectFaults);
        cluster = ReplicatedTopicCluster.start(processes, PARTITIONS);
        TestClients.of(cluster.bootstrap()).createTopic(new NewTopic(TRANSFERS, 2, (short) 3));
        producers = new IdempotentProducers(cluster.bootstrap(), TOPIC, PARTITIONS);
        transactions = new NumberedTransactionProducer(cluster.bootstrap(), TRANSFERS, 2);
        producers.start(1);
        transactions.start();
        awaitProgress();
    }

    @Test
    void aKilledClusterOpensWholeAndSyncsFromItsFinalization() throws IOException {
        killAndStart(Version.CURRENT);
        awaitWriteCaching(TOPIC, true);
        assertThat(cluster.journalFiles()).isEmpty();

        cluster.view().finalizeUpgrade();

        awaitWriteCaching(TOPIC, false);
        await("a journal").atMost(TIMEOUT).until(() -> !cluster.journalFiles().isEmpty());
        verifyDelivery();
    }

    @Test
    void writeCachingThatIsSetBeforeTheFinalizationSurvivesItAndARollback() throws IOException {
        killAndStart(Version.CURRENT);
        alter(ALL_BROKERS, OpType.SET, "log.write.caching", "true");
        alter(topic(TOPIC), OpType.SET, "write.caching", "true");

        killAndStart(Version.RELEASED);
        // The release can still change the other settings of both resources.
        alter(ALL_BROKERS, OpType.SET, "log.retention.ms", "86400000");
        alter(topic(TOPIC), OpType.SET, "retention.ms", "86400000");
        killAndStart(Version.CURRENT);
        cluster.view().finalizeUpgrade();
        awaitProgress();

        awaitWriteCaching(TRANSFERS, true);
        alter(ALL_BROKERS, OpType.DELETE, "log.write.caching", null);
        awaitWriteCaching(TRANSFERS, false);
        awaitWriteCaching(TOPIC, true);
        verifyDelivery();
    }

    private void killAndStart(Version version) throws IOException {
        producers.burst();
        long acknowledged = producers.acknowledgedCount();
        await().atMost(TIMEOUT).until(() -> producers.acknowledgedCount() > acknowledged + 100);
        processes.kill();
        versions.select(version);
        processes.start();
        awaitProgress();
        cluster.awaitFullIsr();
    }

    private void awaitProgress() {
        long nowNanos = System.nanoTime();
        int committed = transactions.committedCount();
        await("progress on every partition")
                .atMost(TIMEOUT)
                .until(() ->
                        producers.allAcknowledgedSince(nowNanos)
                                && transactions.committedCount() > committed);
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    private void alter(ConfigResource resource, OpType type, String name, String value) {
        var change = new AlterConfigOp(new ConfigEntry(name, value), type);
        get(
                cluster.view()
                        .admin()
                        .incrementalAlterConfigs(Map.of(resource, List.of(change)))
                        .all());
    }

    private void awaitWriteCaching(String topic, boolean expected) {
        var resource = topic(topic);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    var configs =
                            get(cluster.view().admin().describeConfigs(List.of(resource)).all());
                    assertThat(configs.get(resource).get("write.caching").value())
                            .as("write.caching of %s", topic)
                            .isEqualTo(Boolean.toString(expected));
                });
    }

    private void verifyDelivery() {
        awaitProgress();
        producers.close();
        transactions.close();
        cluster.verifyDelivery(producers);
        assertThat(transactions.failures()).isEmpty();
        assertThat(transactions.readCommitted()).isEqualTo(transactions.expected());
    }

    @AfterEach
    void stop() {
        try (var _ = cluster;
                var _ = producers;
                var _ = transactions) {
            // Closes the clients before the cluster.
        }
    }
}
