package io.moldau.broker.config.definition;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Indexes the definitions of all broker and topic settings by name, in declaration order.
public final class SettingTable {
    private static final Map<String, Setting> BROKER =
            byName(
                    List.of(
                            NodeSettings.ALL,
                            SourceSettings.ALL,
                            DiskSettings.ALL,
                            ClusterSettings.ALL,
                            ReplicaSettings.ALL,
                            BalancerSettingDefinitions.ALL,
                            NetworkSettings.ALL,
                            TlsSettings.ALL,
                            SaslSettings.ALL,
                            TokenSettings.ALL,
                            SchemaRegistrySettings.ALL,
                            HttpProduceSettings.ALL,
                            ObjectStoreSettings.ALL,
                            TieringSettings.ALL,
                            TieringSettings.TOPIC_DEFAULTS,
                            BackupSettings.ALL,
                            QuotaSettings.ALL,
                            LimitSettings.ALL,
                            MetricsSettings.ALL,
                            LogSettings.TOPICS,
                            LogSettings.RECORDS,
                            LogSettings.SEGMENTS,
                            LogSettings.RETENTION,
                            LogSettings.FLUSHING,
                            CleanerSettings.CLEANER,
                            CleanerSettings.TOPIC_DEFAULTS,
                            GroupSettings.ALL,
                            StreamsSettings.ALL,
                            ShareSettings.ALL,
                            TransactionSettings.ALL,
                            AccessSettings.ALL));

    private static final Map<String, TopicSetting> TOPIC = topicsByName();

    private static final Map<String, List<String>> FALLBACKS = fallbacks();

    private SettingTable() {}

    public static Optional<Setting> broker(String name) {
        return Optional.ofNullable(BROKER.get(name));
    }

    /// Returns the broker setting with a computed name. Other callers use the setting's constant.
    public static Setting require(String name) {
        return broker(name)
                .orElseThrow(() -> new IllegalArgumentException("unknown setting " + name));
    }

    public static Collection<Setting> broker() {
        return BROKER.values();
    }

    public static Optional<TopicSetting> topic(String name) {
        return Optional.ofNullable(TOPIC.get(name));
    }

    public static Collection<TopicSetting> topic() {
        return TOPIC.values();
    }

    /// Returns `name`, followed by the settings that apply if it is not set, in order of
    /// precedence.
    public static List<String> fallbacks(String name) {
        return FALLBACKS.getOrDefault(name, List.of(name));
    }

    /// Derives the fallbacks from the synonym lists of the topic settings: each name falls back to
    /// the names that follow it.
    private static Map<String, List<String>> fallbacks() {
        Map<String, List<String>> tails = new HashMap<>();
        for (TopicSetting topic : TOPIC.values()) {
            List<String> names = topic.synonymNames();
            for (int i = 0; i < names.size(); i++) {
                tails.put(names.get(i), names.subList(i, names.size()));
            }
        }
        return tails;
    }

    private static Map<String, Setting> byName(List<List<Setting>> sections) {
        Map<String, Setting> settings = new LinkedHashMap<>();
        sections.stream().flatMap(List::stream).forEach(s -> settings.put(s.name(), s));
        return settings;
    }

    private static Map<String, TopicSetting> topicsByName() {
        Map<String, TopicSetting> settings = new LinkedHashMap<>();
        TopicSettings.ALL.forEach(s -> settings.put(s.name(), s));
        return settings;
    }
}
