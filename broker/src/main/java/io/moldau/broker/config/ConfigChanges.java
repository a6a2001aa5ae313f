package io.moldau.broker.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.protocol.Errors;

/// Validates changes to the configs of topics, brokers, groups and client metrics subscriptions,
/// and computes the resulting overrides.
///
/// As in Kafka, an invalid value is rejected with `INVALID_CONFIG` for a topic and with
/// `INVALID_REQUEST` for a broker.
public final class ConfigChanges {
    /// The rules for one type of resource.
    ///
    /// @param settings returns the definition of a setting
    /// @param fallback returns the value that applies without an override
    /// @param refusal returns the reason why a setting cannot be changed
    /// @param error the error code of a rejection
    private record Target(
            Function<String, Optional<Setting>> settings,
            Function<String, String> fallback,
            Function<String, Optional<String>> refusal,
            Errors error) {}

    private final BrokerConfig broker;

    public ConfigChanges(BrokerConfig broker) {
        this.broker = broker;
    }

    /// Validates IncrementalAlterConfigs for a topic.
    ///
    /// @param current the topic's overrides before the change
    public ConfigChange topic(Map<String, String> current, List<ConfigChange.Step> steps) {
        return conflict(changed(current, steps, topics()));
    }

    /// Validates the complete config of a topic, from AlterConfigs or CreateTopics.
    public ConfigChange replaceTopic(Map<String, String> settings) {
        return topic(Map.of(), assignments(settings));
    }

    /// Validates IncrementalAlterConfigs for one broker.
    ///
    /// @param current the broker's dynamic config before the change
    public ConfigChange broker(Map<String, String> current, List<ConfigChange.Step> steps) {
        return CommonSettings.refusalForOneNode(steps)
                .orElseGet(() -> changed(current, steps, brokers()));
    }

    /// Validates AlterConfigs for one broker. Settings that the request omits are removed, but the
    /// broker's report of its static config is kept.
    public ConfigChange replaceBroker(Map<String, String> current, List<ConfigChange.Step> steps) {
        return broker(CommonSettings.reportIn(current), steps);
    }

    /// Validates IncrementalAlterConfigs for the cluster-wide default.
    public ConfigChange allBrokers(Map<String, String> current, List<ConfigChange.Step> steps) {
        return CommonSettings.kept(current, changed(current, steps, allNodes()));
    }

    /// Validates AlterConfigs for the cluster-wide default.
    public ConfigChange replaceAllBrokers(
            Map<String, String> current, List<ConfigChange.Step> steps) {
        return CommonSettings.kept(current, changed(Map.of(), steps, allNodes()));
    }

    /// Validates IncrementalAlterConfigs for a group.
    public ConfigChange group(Map<String, String> current, List<ConfigChange.Step> steps) {
        var changed = resource(ResourceSettings.GROUP, current, steps);
        return changed instanceof ConfigChange.Accepted(var after)
                ? new GroupLimits(broker).refusal(steps, after).orElse(changed)
                : changed;
    }

    /// Validates IncrementalAlterConfigs for a client metrics subscription.
    public static ConfigChange clientMetrics(
            Map<String, String> current, List<ConfigChange.Step> steps) {
        return resource(ResourceSettings.CLIENT_METRICS, current, steps);
    }

    private static ConfigChange resource(
            ResourceSettings kind, Map<String, String> current, List<ConfigChange.Step> steps) {
        return changed(
                current,
                steps,
                new Target(
                        kind::find,
                        name -> kind.find(name).flatMap(Setting::defaultValue).orElse(""),
                        kind::unknown,
                        Errors.INVALID_CONFIG));
    }

    private static List<ConfigChange.Step> assignments(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(entry -> new ConfigChange.Step(OpType.SET, entry.getKey(), entry.getValue()))
                .toList();
    }

    private Target topics() {
        return new Target(
                name -> SettingTable.topic(name).map(TopicSetting::setting),
                name -> broker.topicValue(name, Map.of()),
                ConfigChanges::unknownTopicSetting,
                Errors.INVALID_CONFIG);
    }

    private Target brokers() {
        return new Target(
                name ->
                        SettingClassifier.definition(name)
                                .or(() -> Optional.of(Setting.foreign(name))),
                name ->
                        ListenerSettings.contains(name)
                                ? ListenerSettings.fallback(name, broker.layers())
                                : String.join(",", broker.getList(name)),
                ConfigChanges::unchangeable,
                Errors.INVALID_REQUEST);
    }

    private Target allNodes() {
        Target each = brokers();
        return new Target(
                each.settings(),
                each.fallback(),
                name -> each.refusal().apply(name).or(() -> ownOfEach(name)),
                each.error());
    }

    private static Optional<String> ownOfEach(String name) {
        return SettingClassifier.definition(name)
                .filter(setting -> setting.updateMode() == UpdateMode.PER_BROKER)
                .map(_ -> name + " cannot be set for the whole cluster; set it for each node.");
    }

    private static Optional<String> unknownTopicSetting(String name) {
        return SettingTable.topic(name).isPresent()
                ? Optional.empty()
                : Optional.of("Unknown topic config name: " + name);
    }

    private static Optional<String> unchangeable(String name) {
        Optional<Setting> setting = SettingClassifier.definition(name);
        if (CommonSettings.isReport(name)) {
            return Optional.of(name + " is reported by the broker and cannot be changed.");
        }
        if (setting.isEmpty()) {
            return SettingClassifier.dynamicChangeRejection(name);
        }
        return setting.filter(known -> known.updateMode() == UpdateMode.READ_ONLY).isPresent()
                ? Optional.of(
                        name
                                + " cannot be changed while the broker runs; set it in the static configuration and restart the broker.")
                : Optional.empty();
    }

    private static ConfigChange changed(
            Map<String, String> current, List<ConfigChange.Step> steps, Target target) {
        Set<String> seen = new HashSet<>();
        Map<String, String> settings = new HashMap<>(current);
        for (ConfigChange.Step step : steps) {
            if (!seen.add(step.name())) {
                return new ConfigChange.Refused(
                        Errors.INVALID_REQUEST, step.name() + " is changed twice in one request");
            }
            Optional<ConfigChange.Refused> refused = apply(step, settings, target);
            if (refused.isPresent()) {
                return refused.get();
            }
        }
        return new ConfigChange.Accepted(Map.copyOf(settings));
    }

    /// Applies one operation to `settings`. Deleting a setting that is not set is not an error,
    /// even if its name is unknown.
    private static Optional<ConfigChange.Refused> apply(
            ConfigChange.Step step, Map<String, String> settings, Target target) {
        if (step.op() == OpType.DELETE) {
            settings.remove(step.name());
            return Optional.empty();
        }
        if (step.value() == null) {
            return Optional.of(
                    new ConfigChange.Refused(
                            Errors.INVALID_REQUEST, step.name() + " requires a value"));
        }
        Optional<String> refusal = target.refusal().apply(step.name());
        if (refusal.isPresent()) {
            return refusal.map(why -> new ConfigChange.Refused(target.error(), why));
        }
        Setting setting = target.settings().apply(step.name()).orElseThrow();
        if (step.op() != OpType.SET && setting.type() != ConfigDef.Type.LIST) {
            return Optional.of(
                    new ConfigChange.Refused(
                            Errors.INVALID_CONFIG,
                            step.op() + " is not allowed because " + step.name() + " is not a list"));
        }
        String value =
                switch (step.op()) {
                    case SET ->
                            setting.type() == ConfigDef.Type.LIST
                                    ? listed(step.value())
                                    : step.value().strip();
                    case APPEND -> appended(before(step, settings, target), step.value());
                    case SUBTRACT -> without(before(step, settings, target), step.value());
                    case DELETE -> throw new AssertionError("handled above");
                };
        return check(setting, value)
                .map(why -> new ConfigChange.Refused(target.error(), why))
                .or(() -> {
                    settings.put(step.name(), value);
                    return Optional.empty();
                });
    }

    /// Returns the list that APPEND or SUBTRACT starts from: the override, or else the fallback
    /// value.
    private static String before(
            ConfigChange.Step step, Map<String, String> settings, Target target) {
        String own = settings.get(step.name());
        return own != null ? own : target.fallback().apply(step.name());
    }

    /// Normalizes a list: removes the white space around items, and duplicates.
    private static String listed(String list) {
        List<String> items = items(list);
        return String.join(",", items.contains("") ? items : new LinkedHashSet<>(items));
    }

    private static String appended(String list, String more) {
        Set<String> items = new LinkedHashSet<>(items(list));
        items.addAll(items(more));
        return String.join(",", items);
    }

    private static String without(String list, String less) {
        List<String> items = new ArrayList<>(items(list));
        items.removeAll(items(less));
        return String.join(",", items);
    }

    private static List<String> items(String list) {
        return list.isBlank() ? List.of() : List.of(list.strip().split("\\s*,\\s*", -1));
    }

    private static Optional<String> check(Setting setting, String value) {
        try {
            setting.parse(value);
            return Optional.empty();
        } catch (ConfigException refused) {
            return Optional.of(refused.getMessage());
        }
    }

    /// Validates the constraints that involve several topic settings.
    private ConfigChange conflict(ConfigChange change) {
        if (change instanceof ConfigChange.Accepted(var settings)) {
            long least = Long.parseLong(broker.topicValue("min.compaction.lag.ms", settings));
            long most = Long.parseLong(broker.topicValue("max.compaction.lag.ms", settings));
            if (least > most) {
                return new ConfigChange.Refused(
                        Errors.INVALID_CONFIG,
                        "min.compaction.lag.ms=%s must not exceed max.compaction.lag.ms=%s"
                                .formatted(least, most));
            }
        }
        return change;
    }

    /// Returns the error message for an invalid topic setting, or empty if it is valid.
    public static Optional<String> checkTopic(String name, String value) {
        return unknownTopicSetting(name)
                .or(() -> check(SettingTable.topic(name).orElseThrow().setting(), value));
    }
}
