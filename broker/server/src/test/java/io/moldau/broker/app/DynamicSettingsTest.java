package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.log.LogConfig;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Changes each broker setting that is dynamic in Kafka on a running node.
@Tag(Tier.FULL)
class DynamicSettingsTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private static final Set<String> REJECTED =
            Set.of(
                    "config.providers",
                    "listener.security.protocol.map",
                    "listeners",
                    "num.io.threads",
                    "num.network.threads",
                    "principal.builder.class",
                    "sasl.jaas.config",
                    "sasl.mechanism.inter.broker.protocol",
                    "ssl.endpoint.identification.algorithm",
                    "ssl.engine.factory.class");

    /// Kafka's `DynamicBrokerConfig` has these too, but the list of its broker settings does not.
    private static final List<String> UNLISTED =
            List.of(
                    "follower.replication.throttled.rate",
                    "leader.replication.throttled.rate",
                    "replica.alter.log.dirs.io.max.bytes.per.second");

    private static final Set<String> CLUSTER_ONLY =
            Set.of("min.insync.replicas", "unclean.leader.election.enable");

    /// Two values of the settings for which the numbers 3000000 and 2000000 are unsuitable.
    private static final Map<String, List<String>> VALUES =
            """
            compression.gzip.level 3 4
            compression.lz4.level 3 4
            compression.type lz4 zstd
            compression.zstd.level 4 5
            cordoned.log.dirs *
            errors.deadletterqueue.auto.create.topics.enable true false
            group.consumer.assignment.interval.ms 20 30
            group.share.assignment.interval.ms 20 30
            group.streams.assignment.interval.ms 20 30
            log.cleaner.io.buffer.load.factor 0.3 0.4
            log.cleaner.io.max.bytes.per.second 2000.5 3000.5
            log.cleaner.min.cleanable.ratio 0.3 0.4
            log.cleaner.threads 2 3
            log.cleanup.policy compact compact,delete
            log.message.timestamp.type LogAppendTime CreateTime
            max.connections.per.ip.overrides 127.0.0.8:1 127.0.0.9:1
            metric.reporters org.example.First org.example.Second
            num.recovery.threads.per.data.dir 3 4
            remote.log.manager.copier.thread.pool.size 1 8
            remote.log.manager.expiration.thread.pool.size 1 8
            remote.log.reader.threads 1 16
            sasl.enabled.mechanisms PLAIN
            sasl.kerberos.principal.to.local.rules RULE:[1:$1]
            ssl.client.auth required
            """
                    .lines()
                    .map(line -> List.of(line.split(" ")))
                    .collect(Collectors.toMap(List::getFirst, row -> row.subList(1, row.size())));

    @TempDir static Path directory;
    private static BrokerNode node;
    private static TieredClients clients;
    private static BrokerSettingsClient perBroker;
    private static BrokerSettingsClient clusterWide;

    record KafkaSetting(String name, boolean isClusterWide) {
        boolean isImplemented() {
            return SettingTable.broker(name).isPresent();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        node =
                InProcessNodes.startNode(
                        DataFixture.settings(
                                TieredClients.settings(directory.resolve("store")),
                                directory.resolve("data")));
        clients = TieredClients.of(node);
        perBroker = new BrokerSettingsClient(clients.admin(), Integer.toString(node.nodeId()));
        clusterWide = new BrokerSettingsClient(clients.admin(), "");
        clients.admin()
                .createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1)))
                .all()
                .get();
        clients.produce(PARTITION.topic(), 0, 1);
    }

    @AfterAll
    static void stop() {
        clients.close();
        node.close();
    }

    private static Stream<KafkaSetting> dynamicInKafka() throws IOException {
        try (var in = BrokerConfig.class.getResourceAsStream("kafka-broker-settings.txt")) {
            var listed =
                    new String(in.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line ->
                                    line.endsWith("cluster-wide") || line.endsWith("per-broker"))
                            .map(line ->
                                    new KafkaSetting(
                                            line.substring(0, line.indexOf(' ')),
                                            line.endsWith("cluster-wide")));
            return Stream.concat(
                    listed, UNLISTED.stream().map(name -> new KafkaSetting(name, true)));
        }
    }

    static Stream<KafkaSetting> applied() throws IOException {
        return dynamicInKafka()
                .filter(each ->
                        each.isImplemented()
                                && !REJECTED.contains(each.name())
                                && !CLUSTER_ONLY.contains(each.name()));
    }

    static Stream<KafkaSetting> ignored() throws IOException {
        return dynamicInKafka().filter(each -> !each.isImplemented());
    }

    static Stream<KafkaSetting> rejected() throws IOException {
        return dynamicInKafka().filter(each -> REJECTED.contains(each.name()));
    }

    @ParameterizedTest
    @MethodSource("applied")
    void aChangeAndItsDeletionApplyAtOnce(KafkaSetting setting) throws Exception {
        var name = setting.name();
        var values = VALUES.getOrDefault(name, List.of("3000000", "2000000"));
        var original = perBroker.describe(name);
        var originalLog = logConfig();

        perBroker.set(name, values.getFirst());
        assertInEffect(name, values.getFirst(), ConfigSource.DYNAMIC_BROKER_CONFIG);
        if (isTopicDefault(name)) {
            until(() -> !logConfig().equals(originalLog));
        }
        if (setting.isClusterWide()) {
            clusterWide.set(name, values.getLast());
            assertInEffect(name, values.getFirst(), ConfigSource.DYNAMIC_BROKER_CONFIG);
            var perBrokerLog = logConfig();
            perBroker.delete(name);
            assertInEffect(name, values.getLast(), ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
            if (isTopicDefault(name)) {
                until(() -> !logConfig().equals(perBrokerLog));
            }
            clusterWide.delete(name);
        } else {
            assertThatThrownBy(() -> clusterWide.set(name, values.getFirst()))
                    .hasMessageContaining("set it for each node");
            perBroker.delete(name);
        }
        assertThat(perBroker.describe(name)).isEqualTo(original);
        until(() -> logConfig().equals(originalLog));
    }

    private static void assertInEffect(String name, String value, ConfigSource source)
            throws Exception {
        var entry = perBroker.describe(name);
        assertThat(entry.source()).isEqualTo(source);
        assertThat(entry.isReadOnly()).isFalse();
        assertThat(entry.value()).isEqualTo(entry.isSensitive() ? null : value);
    }

    private static boolean isTopicDefault(String name) {
        return name.equals("producer.id.expiration.ms")
                || SettingTable.topic().stream()
                        .anyMatch(topic -> topic.synonymNames().contains(name));
    }

    /// Returns the settings that the open log uses.
    private static LogConfig logConfig() {
        var partition = node.storage().replicaManager().partition(PARTITION);
        return CompletableFuture.supplyAsync(() -> partition.log().config(), partition.shard())
                .join();
    }

    @Test
    void electionSettingsChangeOnlyForTheWholeCluster() throws Exception {
        for (var change :
                Map.of("min.insync.replicas", "2", "unclean.leader.election.enable", "true")
                        .entrySet()) {
            assertThatThrownBy(() -> perBroker.set(change.getKey(), change.getValue()))
                    .hasMessageContaining("set it for the cluster");
            clusterWide.set(change.getKey(), change.getValue());
            assertInEffect(
                    change.getKey(), change.getValue(), ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
        }
    }

    @ParameterizedTest
    @MethodSource("ignored")
    void aSettingWithoutMeaningIsStored(KafkaSetting setting) throws Exception {
        var scope = setting.isClusterWide() ? clusterWide : perBroker;
        var names =
                setting.isClusterWide()
                        ? List.of(setting.name())
                        : List.of(
                                setting.name(), "listener.name.plaintext.gssapi." + setting.name());
        for (var name : names) {
            scope.set(name, "1");
            assertThat(scope.describe(name)).isNotNull();
            scope.delete(name);
            assertThat(scope.describe(name)).isNull();
        }
    }

    @ParameterizedTest
    @MethodSource("rejected")
    void aChangeThatCannotBeAppliedIsRejected(KafkaSetting setting) {
        for (var scope : List.of(perBroker, clusterWide)) {
            assertThatThrownBy(() -> scope.set(setting.name(), "2"))
                    .hasCauseInstanceOf(InvalidRequestException.class)
                    .hasMessageMatching(
                            ".*(cannot be changed while the broker runs|without a prefix).*");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReporterRunsFromItsAdditionUntilItsDeletion(boolean isClusterWide) throws Exception {
        var scope = isClusterWide ? clusterWide : perBroker;
        Reporter.EVENTS.clear();

        scope.set("reporter.target", "here");
        scope.set("metric.reporters", Reporter.class.getName());
        until(() -> Reporter.EVENTS.contains("started with metrics"));
        scope.delete("reporter.target");
        scope.delete("metric.reporters");

        until(() -> Reporter.EVENTS.contains("closed"));
        assertThat(Reporter.EVENTS)
                .containsExactly("target here", "started with metrics", "closed");
    }

    public static final class Reporter implements MetricsReporter {
        static final List<String> EVENTS = new CopyOnWriteArrayList<>();

        @Override
        public void configure(Map<String, ?> configs) {
            EVENTS.add("target " + configs.get("reporter.target"));
        }

        @Override
        public void init(List<KafkaMetric> metrics) {
            EVENTS.add(metrics.isEmpty() ? "started" : "started with metrics");
        }

        @Override
        public void metricChange(KafkaMetric metric) {}

        @Override
        public void metricRemoval(KafkaMetric metric) {}

        @Override
        public void close() {
            EVENTS.add("closed");
        }
    }
}
