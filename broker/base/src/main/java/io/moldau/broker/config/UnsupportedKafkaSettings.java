package io.moldau.broker.config;

import io.moldau.broker.config.definition.SettingTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The Kafka broker settings that this broker does not apply: those that are harmless to ignore,
/// each with the reason, and those that stop the startup if they are enabled.
///
/// A setting that gets an effect moves from here into one of the `*Settings` lists.
final class UnsupportedKafkaSettings {
    private static final Pattern BLANK = Pattern.compile("\\s+");
    private static final Pattern LISTENER_PREFIX =
            Pattern.compile("^listener\\.name\\.[^.]+\\.([^.]+\\.)?(?=sasl\\.)");
    private static final String WILDCARD = "*";

    /// Honored if `remote.storage.url` is set.
    static final String REMOTE_STORAGE_SYSTEM = "remote.log.storage.system.enable";

    /// Reasons by name. A name that ends in `*` is a prefix.
    private static final Map<String, String> IGNORED = new LinkedHashMap<>();

    static {
        ignore(
                "has no effect: the metadata quorum is built in and has its own timing and"
                        + " snapshots",
                """
                broker.heartbeat.interval.ms controller.performance.*
                controller.quorum.append.linger.ms controller.quorum.auto.join.enable
                controller.quorum.election.backoff.max.ms controller.quorum.fetch.*
                controller.quorum.request.timeout.ms controller.quorum.retry.backoff.ms
                controller.socket.timeout.ms initial.broker.registration.timeout.ms
                internal.metadata.* metadata.log.max.record.bytes.between.snapshots
                metadata.log.max.snapshot.interval.ms metadata.log.segment.bytes
                metadata.log.segment.ms metadata.max.idle.interval.ms metadata.max.retention.bytes
                metadata.max.retention.ms server.max.startup.time.ms
                """);
        ignore(
                "has no effect: offsets and transactions are stored in the metadata quorum, on a"
                        + " majority of its voters",
                """
                add.partitions.to.txn.retry.backoff.max.ms add.partitions.to.txn.retry.backoff.ms
                group.coordinator.append.linger.ms group.coordinator.cached.buffer.max.bytes
                offsets.commit.timeout.ms offsets.load.buffer.size
                transaction.state.log.load.buffer.size transaction.state.log.min.isr
                """);
        ignore(
                "has no effect: followers use a streaming fetch, so there are no replica"
                        + " fetchers",
                """
                num.replica.fetchers replica.fetch.backoff.ms replica.fetch.max.bytes
                replica.fetch.min.bytes replica.fetch.response.max.bytes replica.fetch.wait.max.ms
                replica.socket.receive.buffer.bytes replica.socket.timeout.ms
                """);
        ignore(
                "has no effect: it configures the Kafka client inside a broker, and nodes connect"
                        + " to each other with their own protocol",
                """
                request.timeout.ms sasl.client.callback.handler.class sasl.kerberos.kinit.cmd
                sasl.kerberos.min.time.before.relogin sasl.kerberos.ticket.renew.jitter
                sasl.kerberos.ticket.renew.window.factor sasl.login.* sasl.oauthbearer.assertion.*
                sasl.oauthbearer.client.credentials.* sasl.oauthbearer.header.urlencode
                sasl.oauthbearer.jwt.retriever.class sasl.oauthbearer.scope
                sasl.oauthbearer.token.endpoint.url socket.connection.setup.timeout.max.ms
                socket.connection.setup.timeout.ms
                """);
        ignore(
                "has no effect: it tunes a thread pool or queue of Kafka that this broker does not"
                        + " have",
                """
                background.threads delete.records.purgatory.purge.interval.requests
                fetch.purgatory.purge.interval.requests group.consumer.assignor.offload.enable
                group.coordinator.background.threads
                group.streams.assignor.offload.enable
                producer.purgatory.purge.interval.requests queued.max.requests
                """);
        ignore(
                "has no effect: this task runs on the broker's own schedule",
                """
                group.consumer.regex.refresh.interval.ms
                log.flush.start.offset.checkpoint.interval.ms
                replica.high.watermark.checkpoint.interval.ms unclean.leader.election.interval.ms
                """);
        ignore(
                "has no effect: retention is first applied at the start, so correct it before",
                "log.initial.task.delay.ms");
        ignore(
                "has no effect: producer state is removed at the first retention check after producer.id.expiration.ms",
                "producer.id.expiration.check.interval.ms");
        ignore(
                "has no effect: replication throttles use a fixed window",
                "replication.quota.window.num replication.quota.window.size.seconds");
        ignore(
                "has no effect: replicas move between log directories one at a time, at a steady rate",
                """
                alter.log.dirs.replication.quota.window.num
                alter.log.dirs.replication.quota.window.size.seconds
                num.replica.alter.log.dirs.threads
                """);
        ignore(
                "has no effect: the replicas of a failed log directory leave the ISR at once and"
                        + " the node keeps running",
                "log.dir.failure.timeout.ms");
        ignore(
                "has no effect: topology descriptions are stored with their streams groups",
                "group.streams.topology.description.plugin.class");
        ignore("has no effect: segment files grow as they are written", "log.preallocate");
        ignore(
                "has no effect: these reporters need Kafka's server classes and export nothing; use JMX or /metrics",
                "kafka.metrics.polling.interval.secs kafka.metrics.reporters");
        ignore(
                "has no effect: the set of metrics and their windows are fixed",
                "metrics.num.samples metrics.recording.level metrics.sample.window.ms");

        ignore(
                "has no effect: the leaders of partitions save the state of share groups in the"
                        + " metadata quorum",
                """
                share.coordinator.* group.share.assignor.offload.enable
                group.share.dlq.manager.class.name group.share.initialize.retry.interval.ms
                group.share.persister.class.name share.fetch.purgatory.purge.interval.requests
                """);
        ignore(
                "has no effect: tiered storage is built in and loads no plug-in; name the store with remote.storage.url and remote.storage.s3.*",
                """
                remote.log.storage.manager.* rsm.config.*
                """);
        ignore(
                "has no effect: the state of remote segments is in the metadata quorum and in the objects",
                """
                remote.log.metadata.* rlmm.config.*
                """);
        ignore(
                "has no effect: a new replica always copies only the leader's local records",
                "follower.fetch.last.tiered.offset.enable");
        ignore(
                "has no effect: it tunes a part of Kafka's tiered storage that this broker does not have",
                """
                remote.fetch.max.wait.ms remote.log.index.file.cache.*
                remote.log.manager.copy.quota.* remote.log.manager.fetch.quota.*
                remote.log.manager.follower.thread.pool.size remote.log.manager.task.retry.*
                remote.log.manager.thread.pool.size remote.log.reader.max.pending.tasks
                """);
        ignore(
                "has no effect: only stable APIs and features are served",
                "unstable.api.versions.enable unstable.feature.versions.enable");
        ignore(
                "has no effect: two-phase commit is not supported",
                "transaction.two.phase.commit.enable");
        ignore(
                "has no effect: its default always applies",
                "transaction.partition.verification.enable");
    }

    /// Settings that protect data or access and are not supported. Each is refused unless it is
    /// empty or `false`.
    private static final Map<String, String> REFUSED = new LinkedHashMap<>();

    static {
        REFUSED.put(
                "client.quota.callback.class",
                "is not supported: the quotas of that class would not be enforced");

        REFUSED.put(
                REMOTE_STORAGE_SYSTEM,
                "requires remote.storage.url, such as s3://BUCKET/PREFIX; without it, all records would stay on local disks. Objects that a plug-in of Kafka wrote cannot be read");
        REFUSED.put(
                "sasl.server.callback.handler.class",
                "applies only to one mechanism of one listener, as in Kafka: set"
                        + " listener.name.LISTENER.MECHANISM.sasl.server.callback.handler.class");
        REFUSED.put(
                "zookeeper.metadata.migration.enable",
                "is not supported: the metadata in ZooKeeper would not be migrated");
    }

    /// Kafka allows dynamic changes of these. Scripts rely on that, and ignoring the change is
    /// harmless.
    private static final Set<String> CHANGEABLE =
            Set.of(
                    "background.threads",
                    "follower.fetch.last.tiered.offset.enable",
                    "group.consumer.assignor.offload.enable",
                    "group.coordinator.cached.buffer.max.bytes",
                    "group.share.assignor.offload.enable",
                    "group.streams.assignor.offload.enable",
                    "log.preallocate",
                    "num.replica.fetchers",
                    "remote.fetch.max.wait.ms",
                    "remote.log.index.file.cache.total.size.bytes",
                    "remote.log.manager.follower.thread.pool.size",
                    "sasl.kerberos.kinit.cmd",
                    "sasl.kerberos.min.time.before.relogin",
                    "sasl.kerberos.ticket.renew.jitter",
                    "sasl.kerberos.ticket.renew.window.factor",
                    "sasl.login.refresh.buffer.seconds",
                    "sasl.login.refresh.min.period.seconds",
                    "sasl.login.refresh.window.factor",
                    "sasl.login.refresh.window.jitter",
                    "share.coordinator.cached.buffer.max.bytes",
                    "transaction.partition.verification.enable");

    private UnsupportedKafkaSettings() {}

    private static void ignore(String reason, String names) {
        BLANK.splitAsStream(names.strip()).forEach(name -> IGNORED.put(name, reason));
    }

    /// Returns the effect of a Kafka setting that is not applied; empty for any other key.
    static Optional<SettingEffect> effect(String key, String value) {
        if (SettingTable.broker(key).isPresent()) {
            return Optional.empty();
        }
        if (REFUSED.containsKey(key)) {
            boolean isOff = value.isBlank() || value.equalsIgnoreCase("false");
            return Optional.of(
                    isOff
                            ? SettingEffect.ignored("has no effect: it is turned off")
                            : SettingEffect.refused(REFUSED.get(key)));
        }
        return IGNORED.entrySet().stream()
                .filter(entry -> matches(entry.getKey(), key))
                .findFirst()
                .map(entry -> SettingEffect.ignored(entry.getValue()));
    }

    private static boolean matches(String pattern, String key) {
        return pattern.endsWith(WILDCARD)
                ? key.regionMatches(0, pattern, 0, pattern.length() - 1)
                : key.equals(pattern);
    }

    static boolean contains(String key) {
        return effect(key, "").isPresent();
    }

    /// Returns the effect of a setting that is stored and ignored if it is changed dynamically;
    /// empty for any other key. The SASL settings may have the prefix of a listener and a
    /// mechanism.
    static Optional<SettingEffect> ofDynamicChange(String key) {
        var name = LISTENER_PREFIX.matcher(key).replaceFirst("");
        return CHANGEABLE.contains(name) ? effect(name, "") : Optional.empty();
    }

    /// Returns the names of the settings that are not applied, without the prefixes.
    static Stream<String> names() {
        return Stream.concat(IGNORED.keySet().stream(), REFUSED.keySet().stream())
                .filter(name -> !name.endsWith(WILDCARD));
    }

    /// Returns the ignored names and prefixes, grouped by reason.
    static Map<String, Set<String>> ignoredByReason() {
        Map<String, Set<String>> byReason = new LinkedHashMap<>();
        IGNORED.forEach(
                (name, reason) -> byReason.computeIfAbsent(reason, _ -> new TreeSet<>()).add(name));
        return byReason;
    }
}
