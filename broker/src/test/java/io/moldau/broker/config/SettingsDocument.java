package io.moldau.broker.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;

/// Writes `docs/settings.md` out of the tables.
final class SettingsDocument {
    private static final String HEAD =
            """
            # Settings

            Written out of the tables in `io.moldau.broker.config`: change it there, and see CONTRIBUTING.md.

            Settings have Kafka's names. They come from the defaults, then the file given with `--config`, then the
            environment, then `--override key=value`; a later source wins. [drop-in.md](drop-in.md) describes the
            environment variables, config providers and plug-ins.

            Every setting is *honored*, *ignored* or *refused*. The sections up to "A topic's own settings" list the
            honored ones; the last two list the others. An invalid value stops the start. `moldau check --config FILE`
            prints the effect of each line of a file.

            *Changes* says whether `kafka-configs.sh` can change a setting while the broker runs: *read-only*,
            *cluster-wide* (for all nodes, or for one) or *per-broker* (for one).

            What is marked *common* is the same on every node, since one node goes on where another left off.
            Most of the nodes that were started with a value of their own decide: one that differs says so in
            its log, one that says nothing follows, and a new value in all files holds once most nodes have
            started with it. `min.insync.replicas` and `unclean.leader.election.enable` are kept by the
            cluster; the first node's file gives the first value, and `moldau configs set` changes it.
            """;

    private SettingsDocument() {}

    static String text() {
        StringBuilder text = new StringBuilder(HEAD);
        broker(text, "The node and its data", NodeSettings.ALL);
        broker(text, "How settings are read", SourceSettings.ALL);
        broker(text, "Disks", DiskSettings.ALL);
        broker(text, "The node among others", ClusterSettings.ALL);
        broker(text, "Replicas", ReplicaSettings.ALL);
        broker(text, "Listeners, sockets, threads", NetworkSettings.ALL);
        broker(text, "TLS", TlsSettings.ALL);
        broker(text, "SASL", SaslSettings.ALL);
        broker(text, "Delegation tokens", TokenSettings.ALL);
        broker(text, "Access control", AccessSettings.ALL);
        broker(text, "Quotas", QuotaSettings.ALL);
        broker(text, "Limits", LimitSettings.ALL);
        broker(text, "Metrics", MetricsSettings.ALL);
        broker(text, "Topics", LogSettings.TOPICS);
        broker(text, "Records", LogSettings.RECORDS);
        broker(text, "Segments", LogSettings.SEGMENTS);
        broker(text, "Retention", LogSettings.RETENTION);
        broker(text, "Flushing", LogSettings.FLUSHING);
        broker(
                text,
                "Compaction",
                Stream.concat(CleanerSettings.WORK.stream(), CleanerSettings.TOPICS.stream())
                        .toList());
        broker(text, "Groups, offsets, producers", GroupSettings.ALL);
        broker(text, "Transactions", TransactionSettings.ALL);
        topics(text);
        withoutEffect(text);
        refused(text);
        return text.toString();
    }

    private static void broker(StringBuilder text, String title, List<Setting> settings) {
        text.append("\n## ").append(title).append("\n\n");
        text.append("| Setting | Default | Allowed | Changes | |\n|---|---|---|---|---|\n");
        for (Setting setting : settings) {
            row(
                    text,
                    code(setting.name()),
                    defaultOf(setting),
                    allowed(setting),
                    setting.updateMode()
                            + (CommonSettings.contains(setting.name()) ? ", common" : ""),
                    words(setting));
        }
    }

    private static void topics(StringBuilder text) {
        text.append("\n## A topic's own settings\n\n");
        text.append(
                "What a topic does not set comes from the broker's settings in the last column,");
        text.append(" the first that is set.\n\n");
        text.append("| Setting | Default | Allowed | | From |\n|---|---|---|---|---|\n");
        for (TopicSetting topic : SettingTable.topic()) {
            row(
                    text,
                    code(topic.name()),
                    defaultOf(topic.setting()),
                    allowed(topic.setting()),
                    words(topic.setting()),
                    topic.synonymNames().stream()
                            .map(SettingsDocument::code)
                            .collect(Collectors.joining(", ")));
        }
    }

    private static void withoutEffect(StringBuilder text) {
        text.append("\n## Ignored settings\n\n");
        text.append(
                "Each gives one warning when it is set.\n\n"
                        + "| Settings | What the warning says |\n"
                        + "|---|---|\n");
        KafkaKeys.ignoredByReason().forEach((why, names) -> row(text, codes(names), why));
        Map<String, Set<String>> stray =
                Map.of("is obsolete and has no effect", StrayKeys.obsolete());
        stray.forEach((why, names) -> row(text, codes(names), why));
        row(text, code("zookeeper.*"), "is not needed: the metadata quorum is built in");
    }

    private static void refused(StringBuilder text) {
        text.append(
                """

                ## Refused settings

                These protect data or access and cannot be applied. The node exits with status 3 and names them, unless
                they are empty or `false`, or `ignored.settings` lists them.

                | Setting | What the error says |
                |---|---|
                """);
        KafkaKeys.refused().forEach((name, why) -> row(text, code(name), why));
        text.append(
                """

                For the same reason the node refuses:

                - a misspelled TLS, SASL or authorization setting, such as `ssl.client.auht`, or one whose listener
                  name is misspelled or not in lower case;
                - such a setting with a listener prefix, where it cannot apply to one listener;
                - a reference to a config provider that is not declared;
                - `host.name` without `listeners`.
                """);
    }

    private static void row(StringBuilder text, String... cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    private static String defaultOf(Setting setting) {
        // The machine's, so it must not stand in a document.
        if (setting.name().equals("num.io.threads")
                || setting.name().equals("num.network.threads")) {
            return "by processors";
        }
        return setting.defaultValue()
                .filter(value -> !value.isEmpty())
                .map(value -> readable(setting, value))
                .map(SettingsDocument::code)
                .orElse("");
    }

    private static String readable(Setting setting, String value) {
        boolean isLong = setting.type() == ConfigDef.Type.LONG;
        String endless = Long.toString(isLong ? Long.MAX_VALUE : Integer.MAX_VALUE);
        return value.equals(endless) ? "2^" + (isLong ? 63 : 31) + "-1" : value;
    }

    private static String allowed(Setting setting) {
        var type = setting.type().toString().toLowerCase(Locale.ROOT);
        return setting.allowed()
                .map(Object::toString)
                .filter(values -> !values.isEmpty())
                .map(values -> type + " " + code(values))
                .orElse(type);
    }

    private static String words(Setting setting) {
        return setting.documentation()
                + setting.deferred()
                        .map(what -> " *No effect yet: waits for " + what + ".*")
                        .orElse("");
    }

    private static String codes(Set<String> names) {
        return names.stream().map(SettingsDocument::code).collect(Collectors.joining(", "));
    }

    private static String code(String text) {
        return "`" + text + "`";
    }
}
