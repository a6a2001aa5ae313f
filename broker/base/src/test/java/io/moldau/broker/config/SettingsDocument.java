package io.moldau.broker.config;

import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.config.definition.BackupSettings;
import io.moldau.broker.config.definition.BalancerSettingDefinitions;
import io.moldau.broker.config.definition.CleanerSettings;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.DiskSettings;
import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.broker.config.definition.HttpProduceSettings;
import io.moldau.broker.config.definition.LimitSettings;
import io.moldau.broker.config.definition.LogSettings;
import io.moldau.broker.config.definition.MetricsSettings;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.config.definition.NodeSettings;
import io.moldau.broker.config.definition.ObjectStoreSettings;
import io.moldau.broker.config.definition.QuotaSettings;
import io.moldau.broker.config.definition.ReplicaSettings;
import io.moldau.broker.config.definition.SaslSettings;
import io.moldau.broker.config.definition.SchemaRegistrySettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.ShareSettings;
import io.moldau.broker.config.definition.SourceSettings;
import io.moldau.broker.config.definition.StreamsSettings;
import io.moldau.broker.config.definition.TieringSettings;
import io.moldau.broker.config.definition.TlsSettings;
import io.moldau.broker.config.definition.TokenSettings;
import io.moldau.broker.config.definition.TopicSetting;
import io.moldau.broker.config.definition.TransactionSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;

/// Generates `docs/reference/settings.md` from the setting definitions.
final class SettingsDocument {
    private static final String HEAD =
            """
            # Settings

            This page is generated from `io.moldau.broker.config.definition`; CONTRIBUTING.md has the command.

            Settings use Kafka's names. `--override key=value` takes precedence over the environment, the environment
            over the file given with `--config`, and the file over the defaults. [drop-in.md](../operate/drop-in.md) describes the
            environment variables, config providers and plug-ins.

            Every setting is *honored*, *ignored* or *refused*. The sections up to "Topic settings" list the honored
            ones, and the last two sections list the others. A node does not start if a value is invalid.
            `moldau check --config FILE` prints the effect of each setting in a file.

            The *update mode* says whether `kafka-configs.sh` can change a setting while the broker runs:

            | Update mode | Meaning |
            |---|---|
            | read-only | A change requires a restart. |
            | per-broker | It can be changed dynamically for individual nodes. |
            | cluster-wide | It can be changed dynamically for the whole cluster or for individual nodes. |

            These settings are dynamic in Kafka, but Moldau rejects a change of them:

            | Settings | Reason |
            |---|---|
            | `listeners`, `listener.security.protocol.map`, `num.io.threads`, `num.network.threads` | The listeners and shards are created at the start. |
            | `config.providers`, `principal.builder.class`, `ssl.engine.factory.class` | Only the static configuration selects plug-ins that handle secrets or identities. |
            | `sasl.mechanism.inter.broker.protocol`, `ssl.endpoint.identification.algorithm` | A node needs them to reach the quorum, which stores the dynamic settings. |
            | `sasl.jaas.config` without the prefix of a listener and a mechanism | It would have no effect. |

            A setting marked *common* has the same static value on every node, so that behavior does not change when
            one node takes over from another:

            - Each node reports the value that it was started with, and the value that the most nodes set applies to
              all. A tie goes to the lowest node id.
            - A node with a different value logs a warning. A node that does not set it uses the value of the others.
            - A new value takes effect once most of the nodes that set it have restarted with it.
            - Dynamic changes take precedence.
            - `min.insync.replicas` and `unclean.leader.election.enable` are stored in the cluster's metadata and cannot
              be set for individual nodes. The first node's settings provide the initial values; change them with
              `moldau configs set`.
            - Unless they are set, `default.replication.factor` and `min.insync.replicas`
              [follow the cluster's size](../concepts/replication.md#replication-defaults). The tables show their values for one node.
            """;

    private SettingsDocument() {}

    static String text() {
        StringBuilder text = new StringBuilder(HEAD);
        broker(text, "Node and data directories", NodeSettings.ALL);
        broker(text, "Config providers and ignored settings", SourceSettings.ALL);
        broker(text, "Disks", DiskSettings.ALL);
        broker(text, "Cluster membership and the admin endpoint", ClusterSettings.ALL);
        broker(text, "Replication", ReplicaSettings.ALL);
        broker(text, "Balancer", BalancerSettingDefinitions.ALL);
        broker(text, "Listeners, sockets and threads", NetworkSettings.ALL);
        broker(text, "TLS", TlsSettings.ALL);
        broker(text, "SASL", SaslSettings.ALL);
        broker(text, "Delegation tokens", TokenSettings.ALL);
        broker(text, "Schema registry", SchemaRegistrySettings.ALL);
        broker(text, "Produce over HTTP", HttpProduceSettings.ALL);
        broker(text, "Object store", ObjectStoreSettings.DOCUMENTED);
        text.append(
                """

                Each `remote.storage.s3.*` setting also exists as `remote.storage.next.s3.*`, for the target of a move, and as
                `backup.source.s3.*`, for the source of a restore. See [other stores](../operate/object-store.md#other-stores).
                """);
        broker(text, "Tiered storage", TieringSettings.ALL);
        broker(text, "Defaults for tiered topics", TieringSettings.TOPIC_DEFAULTS);
        broker(text, "Backups", BackupSettings.ALL);
        broker(text, "Access control", AccessSettings.ALL);
        broker(text, "Quotas", QuotaSettings.ALL);
        broker(text, "Limits", LimitSettings.ALL);
        broker(text, "Metrics", MetricsSettings.ALL);
        broker(text, "Topics", LogSettings.TOPICS);
        broker(text, "Records", LogSettings.RECORDS);
        broker(
                text,
                "Segments, retention and flushing",
                Stream.of(LogSettings.SEGMENTS, LogSettings.RETENTION, LogSettings.FLUSHING)
                        .flatMap(List::stream)
                        .toList());
        broker(
                text,
                "Compaction",
                Stream.concat(
                                CleanerSettings.CLEANER.stream(),
                                CleanerSettings.TOPIC_DEFAULTS.stream())
                        .toList());
        broker(text, "Groups, offsets and producers", GroupSettings.ALL);
        broker(text, "Share groups", ShareSettings.ALL);
        broker(text, "Streams groups", StreamsSettings.ALL);
        bounds(text);
        broker(text, "Transactions", TransactionSettings.ALL);
        topics(text);
        ignored(text);
        refused(text);
        return text.toString();
    }

    private static void broker(StringBuilder text, String title, List<Setting> settings) {
        var rows = settings.stream().filter(SettingsDocument::hasOwnRow).toList();
        if (rows.isEmpty()) {
            return;
        }
        text.append("\n## ").append(title).append("\n\n");
        text.append(
                "| Setting | Default | Valid values | Update mode | Description |\n"
                        + "|---|---|---|---|---|\n");
        for (Setting setting : rows) {
            row(
                    text,
                    code(setting.name()),
                    defaultOf(setting),
                    validValues(setting),
                    updateMode(setting),
                    setting.documentation());
        }
    }

    /// Returns false for a broker setting that is in the row of a topic setting or a group setting.
    private static boolean hasOwnRow(Setting setting) {
        return !isOnlyTopicDefault(setting) && boundOf(setting).isEmpty();
    }

    private static String updateMode(Setting setting) {
        return setting.updateMode() + (CommonSettings.contains(setting.name()) ? ", common" : "");
    }

    /// Returns true if the table of topic settings says everything about this broker setting.
    private static boolean isOnlyTopicDefault(Setting setting) {
        return updateMode(setting).equals("cluster-wide, common")
                && SettingTable.topic().stream()
                        .filter(topic -> topic.synonymNames().contains(setting.name()))
                        .map(TopicSetting::setting)
                        .anyMatch(topic ->
                                topic.documentation().equals(setting.documentation())
                                        && defaultOf(topic).equals(defaultOf(setting))
                                        && validValues(topic).equals(validValues(setting)));
    }

    /// Returns the group setting whose overrides this broker setting bounds.
    private static Optional<String> boundOf(Setting setting) {
        return SettingTable.broker().stream()
                .map(Setting::name)
                .filter(name -> name.startsWith("group."))
                .map(name -> name.substring("group.".length()))
                .filter(name -> isBound(setting, "min", name) || isBound(setting, "max", name))
                .findFirst()
                .filter(_ -> updateMode(setting).equals("read-only"));
    }

    private static boolean isBound(Setting setting, String bound, String groupSetting) {
        return GroupConfigLimits.boundName(bound, groupSetting).equals(Optional.of(setting.name()));
    }

    private static void bounds(StringBuilder text) {
        text.append(
                """

                ## Bounds of group settings

                These read-only broker settings bound the overrides of a group. A cell has the name, the default and the valid values.

                | Group setting | Lowest value | Highest value |
                |---|---|---|
                """);
        var cells = new LinkedHashMap<String, String[]>();
        for (Setting setting : SettingTable.broker()) {
            boundOf(setting)
                    .ifPresent(name -> {
                        var row =
                                cells.computeIfAbsent(name, _ -> new String[] {code(name), "", ""});
                        row[isBound(setting, "min", name) ? 1 : 2] =
                                String.join(
                                        ", ",
                                        code(setting.name()),
                                        defaultOf(setting),
                                        validValues(setting));
                    });
        }
        cells.values().forEach(row -> row(text, row));
    }

    private static void topics(StringBuilder text) {
        text.append("\n## Topic settings\n\n");
        text.append(
                "If a topic has no override, its value comes from the first broker setting in the"
                        + " last column");
        text.append(
                " that is set. A broker setting\nwithout a row of its own is cluster-wide and common, and has the default and the valid values of its topic setting.\n\n");
        text.append(
                "| Setting | Default | Valid values | Description | Broker settings |\n"
                        + "|---|---|---|---|---|\n");
        for (TopicSetting topic : SettingTable.topic()) {
            row(
                    text,
                    code(topic.name()),
                    defaultOf(topic.setting()),
                    validValues(topic.setting()),
                    topic.setting().documentation(),
                    topic.synonymNames().stream()
                            .map(SettingsDocument::code)
                            .collect(Collectors.joining(", ")));
        }
    }

    private static void ignored(StringBuilder text) {
        text.append("\n## Ignored settings\n\n");
        text.append(
                "The node logs one warning for each of these that is set. Those that are dynamic in Kafka can also be changed\nat run time: the value is stored, and the node logs the warning.\n\n"
                        + "| Settings | Why they have no effect |\n"
                        + "|---|---|\n");
        UnsupportedKafkaSettings.ignoredByReason()
                .forEach((reason, names) ->
                        row(text, codes(names), reason.replace("has no effect: ", "")));
        row(text, codes(UnrecognizedSettings.obsolete()), "obsolete");
        row(text, code("zookeeper.*"), "the metadata quorum is built in");
    }

    private static void refused(StringBuilder text) {
        text.append(
                """

                ## Refused settings

                These settings protect data or access and cannot be applied. The node reports them and exits with
                status 3, unless they are empty or `false`, or `ignored.settings` lists them.

                | Setting | Error |
                |---|---|
                """);
        for (var name : UnsupportedKafkaSettings.names().toList()) {
            UnsupportedKafkaSettings.effect(name, "true")
                    .filter(effect -> effect.status() == SettingEffect.Status.REFUSED)
                    .ifPresent(effect -> row(text, code(name), effect.reason()));
        }
        text.append(
                """

                For the same reason, these are refused too:

                - a misspelled TLS, SASL or authorization setting, such as `ssl.client.auht`, or one whose listener
                  name is misspelled or not in lower case;
                - such a setting with a listener prefix, if it cannot apply to one listener;
                - a misspelled setting that keeps records, such as `log.retention.hour`, `log.retention.days` or
                  `min.insync.replica`, or the name that it has for a topic, such as `retention.ms` or `cleanup.policy`;
                - a misspelled `log.dirs`, `metadata.log.dir`, `cluster.join` or list of controllers;
                - a reference to a config provider that is not declared;
                - `host.name` without `listeners`.
                """);
    }

    private static void row(StringBuilder text, String... cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    private static String defaultOf(Setting setting) {
        // These defaults depend on the machine, and the document must not.
        if (setting.name().equals("num.io.threads")
                || setting.name().equals("group.coordinator.threads")) {
            return "depends on the processor count";
        }
        return setting.defaultValue()
                .filter(value -> !value.isEmpty())
                .map(value -> readable(setting, value))
                .map(SettingsDocument::code)
                .orElse("");
    }

    private static String readable(Setting setting, String value) {
        boolean isLong = setting.type() == ConfigDef.Type.LONG;
        String maxValue = Long.toString(isLong ? Long.MAX_VALUE : Integer.MAX_VALUE);
        return value.equals(maxValue) ? "2^" + (isLong ? 63 : 31) + "-1" : value;
    }

    private static String validValues(Setting setting) {
        var type = setting.type().toString().toLowerCase(Locale.ROOT);
        return setting.validator()
                .map(Object::toString)
                .filter(values -> !values.isEmpty())
                .map(values -> type + " " + code(values))
                .orElse(type);
    }

    private static String codes(Set<String> names) {
        return names.stream().map(SettingsDocument::code).collect(Collectors.joining(", "));
    }

    private static String code(String text) {
        return "`" + text + "`";
    }
}
