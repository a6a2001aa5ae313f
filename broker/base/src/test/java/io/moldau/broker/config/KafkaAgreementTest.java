package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;

/// Compares our setting definitions with those that Kafka reports.
class KafkaAgreementTest {
    /// Defaults that differ on purpose: the cluster can assign the node id, thread counts depend on
    /// the machine, socket buffers adapt, separate controllers are optional, and an unresponsive
    /// node is fenced sooner. Uploads start sooner, on fewer threads. The listener is on loopback.
    private static final Set<String> DIFFERENT_DEFAULT =
            Set.of(
                    "listeners",
                    "node.id",
                    "process.roles",
                    "group.coordinator.threads",
                    "num.io.threads",
                    "num.network.threads",
                    "socket.send.buffer.bytes",
                    "socket.receive.buffer.bytes",
                    "controller.listener.names",
                    "broker.session.timeout.ms",
                    "remote.log.manager.task.interval.ms",
                    "remote.log.manager.copier.thread.pool.size",
                    "remote.log.manager.expiration.thread.pool.size");

    private static final Set<String> DIFFERENT_VALID_VALUES =
            Set.of(
                    "authorizer.class.name",
                    "controller.quorum.bootstrap.servers",
                    "controller.quorum.voters",
                    "node.id",
                    "broker.id",
                    "broker.session.timeout.ms",
                    "leader.replication.throttled.replicas",
                    "follower.replication.throttled.replicas",
                    "remote.log.manager.task.interval.ms",
                    "remote.list.offsets.request.timeout.ms",
                    "max.connections.per.ip.overrides");

    /// Kafka allows dynamic changes of these; here they are read-only.
    private static final Set<String> READ_ONLY_HERE =
            Set.of(
                    "config.providers",
                    "principal.builder.class",
                    "sasl.mechanism.inter.broker.protocol",
                    "ssl.endpoint.identification.algorithm",
                    "ssl.engine.factory.class",
                    "listeners",
                    "listener.security.protocol.map",
                    "num.io.threads",
                    "num.network.threads");

    /// One setting from a list that was captured from a running Kafka broker.
    record KafkaSetting(
            String name, String type, String defaultValue, String allowed, String updateMode) {}

    private static Stream<KafkaSetting> lines(String file) {
        try (var in = KafkaAgreementTest.class.getResourceAsStream(file)) {
            var text =
                    new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return text.lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(KafkaAgreementTest::parse);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static KafkaSetting parse(String line) {
        List<String> cells = List.of(line.split(" \\| ?", -1));
        return new KafkaSetting(
                cells.get(0).strip(),
                cells.get(1).strip(),
                cells.get(2).strip(),
                cells.get(3).strip(),
                cells.size() > 4 ? cells.get(4).strip() : "");
    }

    @Test
    void coversEveryBrokerSettingOfKafka() {
        assertThat(lines("kafka-broker-settings.txt").flatMap(KafkaAgreementTest::brokerDiffers))
                .isEmpty();
    }

    /// With every prefix, a setting is either applied or reported with a reason. One that restricts
    /// access is never merely ignored, unless it configures a broker's outgoing connections.
    @Test
    void classifiesEveryBrokerSettingOfKafkaInEverySpelling() {
        var names = lines("kafka-broker-settings.txt").map(KafkaSetting::name).toList();

        for (String prefix : List.of("", "listener.name.ext.", "listener.name.ext.plain.")) {
            for (String name : names) {
                var settings = new HashMap<>(Map.of("listeners", "EXT://:9092"));
                settings.putIfAbsent(prefix + name, "x");
                var effect = new SettingClassifier(settings).classify(prefix + name);

                assertThat(effect.reason()).as(prefix + name).doesNotContain("not a known");
                if (name.matches("(ssl|sasl|principal|authorizer|super)\\..*")
                        && !UnsupportedKafkaSettings.contains(name)) {
                    assertThat(effect.status())
                            .as(prefix + name)
                            .isNotEqualTo(SettingEffect.Status.IGNORED);
                }
            }
        }
    }

    /// Guards against mistaking a setting such as `KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND` for a
    /// variable of a start script.
    @Test
    void readsEveryBrokerSettingFromTheEnvironment() {
        var names =
                Stream.concat(
                        lines("kafka-broker-settings.txt").map(KafkaSetting::name),
                        SettingTable.broker().stream().map(Setting::name));

        assertThat(names)
                .allSatisfy(name -> {
                    String variable = "KAFKA_" + name.replace('.', '_').toUpperCase(Locale.ROOT);
                    assertThat(TestSettings.ofVariables(Map.of(variable, "x")))
                            .containsExactly(Map.entry(name, "x"));
                });
    }

    @Test
    void knowsEveryTopicSettingOfKafka() {
        assertThat(lines("kafka-topic-settings.txt").flatMap(KafkaAgreementTest::topicDiffers))
                .isEmpty();
    }

    private static Stream<String> brokerDiffers(KafkaSetting kafka) {
        var ours = SettingTable.broker(kafka.name());
        boolean isUnsupported = UnsupportedKafkaSettings.contains(kafka.name());
        if (ours.isPresent() == isUnsupported) {
            return Stream.of(kafka.name() + " must be in exactly one table");
        }
        return ours.stream()
                .flatMap(setting ->
                        Stream.concat(differs(setting, kafka), modeDiffers(setting, kafka)));
    }

    private static Stream<String> modeDiffers(Setting ours, KafkaSetting kafka) {
        return READ_ONLY_HERE.contains(kafka.name())
                ? Stream.empty()
                : difference(kafka, ours.updateMode().toString(), kafka.updateMode());
    }

    private static Stream<String> topicDiffers(KafkaSetting kafka) {
        return SettingTable.topic(kafka.name())
                .map(topic -> differs(topic.setting(), kafka))
                .orElseGet(() -> Stream.of(kafka.name() + " is not known"));
    }

    private static Stream<String> differs(Setting ours, KafkaSetting kafka) {
        var differences = difference(kafka, ours.type().toString(), kafka.type());
        if (!DIFFERENT_DEFAULT.contains(kafka.name())) {
            var value = ours.typedDefault().map(ours::format).orElse("<null>");
            differences =
                    Stream.concat(differences, difference(kafka, value, kafka.defaultValue()));
        }
        if (!DIFFERENT_VALID_VALUES.contains(kafka.name())) {
            var allowed = ours.validator().map(Object::toString).orElse("");
            differences = Stream.concat(differences, difference(kafka, allowed, kafka.allowed()));
        }
        return differences;
    }

    private static Stream<String> difference(KafkaSetting kafka, String ours, String theirs) {
        return ours.equals(theirs)
                ? Stream.empty()
                : Stream.of(kafka.name() + ": Kafka has " + theirs + ", we have " + ours);
    }

    @Test
    void knowsEveryTopicSettingThatClientsCanName() throws IllegalAccessException {
        for (var constant : TopicConfig.class.getFields()) {
            if (constant.getName().endsWith("_CONFIG")) {
                var name = (String) constant.get(null);
                boolean removed = name.equals("message.downconversion.enable");
                assertThat(SettingTable.topic(name).isPresent()).as(name).isNotEqualTo(removed);
            }
        }
    }

    @Test
    void recognizesEveryClientSetting() {
        var names =
                Stream.concat(
                        ProducerConfig.configNames().stream(),
                        ConsumerConfig.configNames().stream());

        assertThat(names)
                .allMatch(name ->
                        UnrecognizedSettings.reason(name)
                                        .orElse("")
                                        .startsWith("is a client setting")
                                || SettingTable.broker(name).isPresent()
                                || UnsupportedKafkaSettings.contains(name));
    }

    /// The expected values are the `synonyms={…}` that the tools print for Kafka 4.3.1 with the
    /// same settings.
    @Test
    void describesTheSameSynonymsAsKafka() {
        // given
        var config =
                BrokerConfig.load(
                        SettingSources.of(
                                Map.of(
                                        "log.retention.hours", "100",
                                        "log.retention.minutes", "77",
                                        "log.flush.interval.messages", "5")));

        // when
        var changed =
                config.withDynamicConfigs(
                        Map.of("log.retention.ms", "20"), Map.of("log.retention.ms", "10"));

        // then
        assertThat(synonyms(config.describeTopic(Map.of()), "retention.ms"))
                .isEqualTo("4620000 DEFAULT_CONFIG []");
        assertThat(synonyms(config.describeTopic(Map.of()), "flush.messages"))
                .isEqualTo(
                        "5 STATIC_BROKER_CONFIG [log.flush.interval.messages=5"
                                + " STATIC_BROKER_CONFIG,"
                                + " log.flush.interval.messages=9223372036854775807"
                                + " DEFAULT_CONFIG]");
        assertThat(synonyms(config.describeBroker(), "log.retention.minutes"))
                .isEqualTo(
                        "77 STATIC_BROKER_CONFIG [log.retention.minutes=77 STATIC_BROKER_CONFIG,"
                                + " log.retention.hours=100 STATIC_BROKER_CONFIG,"
                                + " log.retention.hours=168 DEFAULT_CONFIG]");
        assertThat(synonyms(changed.describeBroker(), "log.retention.ms"))
                .isEqualTo(
                        "10 DYNAMIC_BROKER_CONFIG [log.retention.ms=10 DYNAMIC_BROKER_CONFIG,"
                                + " log.retention.ms=20 DYNAMIC_DEFAULT_BROKER_CONFIG,"
                                + " log.retention.minutes=77 STATIC_BROKER_CONFIG,"
                                + " log.retention.hours=100 STATIC_BROKER_CONFIG,"
                                + " log.retention.hours=168 DEFAULT_CONFIG]");
        assertThat(synonyms(changed.describeTopic(Map.of("retention.ms", "7")), "retention.ms"))
                .startsWith("7 TOPIC_CONFIG [retention.ms=7 TOPIC_CONFIG, log.retention.ms=10");
        assertThat(synonyms(changed.describeClusterDefault(), "log.retention.ms"))
                .isEqualTo(
                        "20 DYNAMIC_DEFAULT_BROKER_CONFIG [log.retention.ms=20"
                                + " DYNAMIC_DEFAULT_BROKER_CONFIG]");
        assertThat(changed.describeClusterDefault()).hasSize(1);
    }

    private static String synonyms(List<ConfigEntry> entries, String name) {
        var entry = entries.stream().filter(e -> e.name().equals(name)).findFirst().orElseThrow();
        return entry.value().orElse("null")
                + " "
                + entry.source()
                + " "
                + entry.synonyms().stream()
                        .map(s -> s.name() + "=" + s.value().orElse("null") + " " + s.source())
                        .toList();
    }
}
