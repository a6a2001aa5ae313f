package io.moldau.broker.config;

import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.TopicSetting;
import io.moldau.broker.text.EditDistance;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Recognizes keys in a broker's config that are not current broker settings: ZooKeeper settings,
/// settings that Kafka has removed, client and topic settings, and misspelled names.
final class UnrecognizedSettings {
    /// The keys that Kafka has removed, each with advice on what to set instead; the advice is
    /// empty if nothing is needed.
    private static final Map<String, String> OBSOLETE = new TreeMap<>();

    static {
        OBSOLETE.put("advertised.host.name", "set advertised.listeners instead");
        OBSOLETE.put("advertised.port", "set advertised.listeners instead");
        OBSOLETE.put("auto.include.jmx.reporter", "");
        OBSOLETE.put("broker.id.generation.enable", "omit node.id to have an id assigned");
        OBSOLETE.put("control.plane.listener.name", "");
        OBSOLETE.put("controlled.shutdown.max.retries", "");
        OBSOLETE.put("controlled.shutdown.retry.backoff.ms", "");
        OBSOLETE.put("delegation.token.master.key", "set delegation.token.secret.key instead");
        OBSOLETE.put("eligible.leader.replicas.enable", "");
        OBSOLETE.put("group.coordinator.new.enable", "");
        OBSOLETE.put("host.name", "set listeners instead");
        OBSOLETE.put("inter.broker.protocol.version", "nodes negotiate the version automatically");
        OBSOLETE.put("leader.imbalance.per.broker.percentage", "");
        OBSOLETE.put("log.message.downconversion.enable", "");
        OBSOLETE.put("log.message.format.version", "records are always stored in format v2");
        OBSOLETE.put(
                "log.message.timestamp.difference.max.ms",
                "set log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms"
                        + " instead");
        OBSOLETE.put("max.connection.creation.rate.per.ip", "");
        OBSOLETE.put("offsets.commit.required.acks", "offset commits are always replicated");
        OBSOLETE.put("port", "set listeners instead");
        OBSOLETE.put("quota.consumer.default", "set a default client quota instead");
        OBSOLETE.put("quota.producer.default", "set a default client quota instead");
        OBSOLETE.put("replica.lag.max.messages", "");
        OBSOLETE.put("reserved.broker.max.id", "");
    }

    private static final Set<String> CLIENT =
            Pattern.compile("\\s+")
                    .splitAsStream(
                            """
                            acks allow.auto.create.topics auto.commit.interval.ms auto.offset.reset
                            batch.size bootstrap.controllers bootstrap.resolve.timeout.ms
                            bootstrap.servers buffer.memory buffer.memory.allocation.strategy check.crcs
                            client.dns.lookup client.id client.rack default.api.timeout.ms
                            delivery.timeout.ms enable.auto.commit enable.idempotence enable.metrics.push
                            exclude.internal.topics fetch.max.wait.ms fetch.min.bytes group.id
                            group.instance.id group.protocol group.remote.assignor heartbeat.interval.ms
                            interceptor.classes internal.throw.on.fetch.stable.offset.unsupported
                            isolation.level key.deserializer key.serializer linger.ms max.block.ms
                            max.in.flight.requests.per.connection max.partition.fetch.bytes
                            max.poll.interval.ms max.poll.records max.request.size
                            metadata.cluster.check.enable metadata.max.age.ms metadata.max.idle.ms
                            metadata.recovery.rebootstrap.trigger.ms metadata.recovery.strategy
                            partition.assignment.strategy partitioner.adaptive.partitioning.enable
                            partitioner.availability.timeout.ms partitioner.class
                            partitioner.ignore.keys partitioner.rack.aware receive.buffer.bytes
                            reconnect.backoff.max.ms reconnect.backoff.ms retries retry.backoff.max.ms
                            retry.backoff.ms security.protocol send.buffer.bytes session.timeout.ms
                            sasl.mechanism share.acknowledgement.mode share.acquire.mode
                            transaction.timeout.ms transactional.id value.deserializer value.serializer
                            """)
                    .collect(Collectors.toUnmodifiableSet());

    /// The prefixes that are guessed for the broker default of a topic setting.
    private static final Pattern DEFAULT_PREFIX = Pattern.compile("^((log|topics?|default)\\.)+");

    /// A retention time in any unit, or without one.
    private static final Pattern RETENTION = Pattern.compile("retention(\\.[a-z]+)?");

    private UnrecognizedSettings() {}

    /// Returns the reason why a key that Kafka's broker does not define has no effect; empty for an
    /// unknown key.
    static Optional<String> reason(String key) {
        if (key.startsWith("zookeeper.")) {
            return Optional.of("is not needed: the metadata quorum is built in");
        }
        if (key.equals("admin.diagnostics.login.required")) {
            return Optional.of(
                    "was removed and has no effect: if the cluster has authentication, the diagnostic pages always need a login; delete the setting, and send credentials");
        }
        String advice = key.startsWith("password.encoder.") ? "" : OBSOLETE.get(key);
        if (advice != null) {
            return Optional.of(
                    "is obsolete and has no effect" + (advice.isEmpty() ? "" : ": " + advice));
        }
        if (CLIENT.contains(key)) {
            return Optional.of("is a client setting and has no effect on a broker");
        }
        return SettingTable.topic(key).map(UnrecognizedSettings::topicSetting);
    }

    private static String topicSetting(TopicSetting topic) {
        return "is a topic setting and has no effect on a broker"
                + topic.synonyms().stream()
                        .findFirst()
                        .map(synonym -> ": set " + synonym.name() + " instead")
                        .orElse("");
    }

    static Set<String> obsolete() {
        return OBSOLETE.keySet();
    }

    /// Returns the broker setting with the most similar name, if its edit distance is at most 2.
    static Optional<String> nearest(String key) {
        return EditDistance.correction(key, appliedNames());
    }

    /// Returns the broker default of a topic setting that `key` names with a wrong prefix or unit,
    /// such as `topic.cleanup.policy` or `log.retention.days`.
    static Optional<String> topicDefaultMeantBy(String key) {
        String name = DEFAULT_PREFIX.matcher(key).replaceFirst("");
        return EditDistance.correction(name, SettingTable.topic().stream().map(TopicSetting::name))
                .flatMap(SettingTable::topic)
                .flatMap(topic -> topic.synonymNames().stream().findFirst())
                .or(() ->
                        RETENTION.matcher(name).matches()
                                ? nearest("log." + name).or(() -> Optional.of("log.retention.ms"))
                                : Optional.empty());
    }

    /// Returns the broker setting of Moldau or Kafka with the most similar name, at any distance.
    static String mostSimilar(String key) {
        return EditDistance.mostSimilar(
                        key, Stream.concat(appliedNames(), UnsupportedKafkaSettings.names()))
                .orElseThrow();
    }

    private static Stream<String> appliedNames() {
        return SettingTable.broker().stream().map(Setting::name);
    }
}
