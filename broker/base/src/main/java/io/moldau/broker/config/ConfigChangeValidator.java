package io.moldau.broker.config;

import io.moldau.broker.config.ConfigAlteration.Operation;
import io.moldau.broker.config.ConfigAlteration.Rejected;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.TopicSetting;
import io.moldau.broker.config.definition.UpdateMode;
import io.moldau.env.UrlSecrets;
import io.moldau.metadata.NodeReports;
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
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.protocol.Errors;

/// Validates changes to the configs of topics, brokers, groups and client metrics subscriptions,
/// and computes the resulting overrides.
///
/// As in Kafka, an invalid value is rejected with `INVALID_CONFIG` for a topic and with
/// `INVALID_REQUEST` for a broker.
public record ConfigChangeValidator(BrokerConfig broker) {
    /// The rules for one type of resource.
    ///
    /// @param settings returns the definition of a setting
    /// @param fallback returns the value that applies without an override
    /// @param rejection returns the reason why a setting cannot be changed
    /// @param error the error code of a rejection
    private record ResourceRules(
            Function<String, Optional<Setting>> settings,
            Function<String, String> fallback,
            Function<String, Optional<String>> rejection,
            Errors error) {}

    /// Validates IncrementalAlterConfigs for a topic.
    ///
    /// @param current the topic's overrides before the change
    public ConfigAlteration topic(Map<String, String> current, List<Operation> operations) {
        return validateCombinations(applyAll(current, operations, topicRules()));
    }

    /// Validates the complete config of a topic, from AlterConfigs or CreateTopics.
    public ConfigAlteration replaceTopic(Map<String, String> settings) {
        return topic(Map.of(), assignments(settings));
    }

    /// Validates IncrementalAlterConfigs for one broker.
    ///
    /// @param current the broker's dynamic config before the change
    public ConfigAlteration broker(Map<String, String> current, List<Operation> operations) {
        return CommonSettings.perBrokerRejection(operations)
                .orElseGet(() -> applyAll(current, operations, brokerRules()));
    }

    /// Validates AlterConfigs for one broker. Settings that the request omits are removed, but the
    /// broker's report of its static config is kept.
    public ConfigAlteration replaceBroker(Map<String, String> current, List<Operation> operations) {
        return broker(CommonSettings.reportIn(current), operations);
    }

    /// Validates IncrementalAlterConfigs for the cluster-wide default.
    public ConfigAlteration allBrokers(Map<String, String> current, List<Operation> operations) {
        return applyAll(current, operations, clusterDefaultRules());
    }

    /// Validates AlterConfigs for the cluster-wide default.
    public ConfigAlteration replaceAllBrokers(
            Map<String, String> current, List<Operation> operations) {
        var kept = ReplicationDefaults.keptOnReplacement(current);
        return ReplicationDefaults.checkOmission(
                current, applyAll(kept, operations, clusterDefaultRules()));
    }

    /// Validates IncrementalAlterConfigs for a group.
    public ConfigAlteration group(Map<String, String> current, List<Operation> operations) {
        var changed = resource(ResourceSettings.GROUP, current, operations);
        return changed instanceof ConfigAlteration.Accepted(var after)
                ? new GroupConfigLimits(broker).rejection(operations, after).orElse(changed)
                : changed;
    }

    /// Validates IncrementalAlterConfigs for a client metrics subscription.
    public static ConfigAlteration clientMetrics(
            Map<String, String> current, List<Operation> operations) {
        return resource(ResourceSettings.CLIENT_METRICS, current, operations);
    }

    private static ConfigAlteration resource(
            ResourceSettings kind, Map<String, String> current, List<Operation> operations) {
        return applyAll(
                current,
                operations,
                new ResourceRules(
                        kind::find,
                        name -> kind.find(name).flatMap(Setting::defaultValue).orElse(""),
                        kind::unknownNameError,
                        Errors.INVALID_CONFIG));
    }

    private static List<Operation> assignments(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(entry -> new Operation(OpType.SET, entry.getKey(), entry.getValue()))
                .toList();
    }

    private ResourceRules topicRules() {
        return new ResourceRules(
                name -> SettingTable.topic(name).map(TopicSetting::setting),
                name -> broker.topicValue(name, Map.of()),
                ConfigChangeValidator::unknownTopicSetting,
                Errors.INVALID_CONFIG);
    }

    private ResourceRules brokerRules() {
        return new ResourceRules(
                name ->
                        SettingClassifier.definition(name)
                                .or(() -> Optional.of(Setting.custom(name))),
                name ->
                        ListenerSettings.contains(name)
                                ? ListenerSettings.fallback(name, broker.layers())
                                : String.join(",", broker.getList(SettingTable.require(name))),
                ConfigChangeValidator::unchangeable,
                Errors.INVALID_REQUEST);
    }

    private ResourceRules clusterDefaultRules() {
        ResourceRules perBroker = brokerRules();
        return new ResourceRules(
                perBroker.settings(),
                perBroker.fallback(),
                name -> perBroker.rejection().apply(name).or(() -> perBrokerOnly(name)),
                perBroker.error());
    }

    private static Optional<String> perBrokerOnly(String name) {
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
        if (NodeReports.isReport(name)) {
            return Optional.of(name + " is reported by the broker and cannot be changed.");
        }
        if (name.equals(SaslConfigs.SASL_JAAS_CONFIG)) {
            return Optional.of(
                    name
                            + " has no effect without a prefix; set listener.name.LISTENER.MECHANISM."
                            + name
                            + " instead.");
        }
        if (setting.isEmpty()) {
            return SettingClassifier.dynamicChangeRejection(name);
        }
        return setting.filter(known -> known.updateMode() == UpdateMode.READ_ONLY).isPresent()
                ? Optional.of(
                        name
                                + " cannot be changed while the broker runs; set it in the static"
                                + " configuration and restart the broker.")
                : Optional.empty();
    }

    private static ConfigAlteration applyAll(
            Map<String, String> current, List<Operation> operations, ResourceRules rules) {
        Set<String> seen = new HashSet<>();

        for (Operation operation : operations) {
            if (!seen.add(operation.name())) {
                return new Rejected(
                        Errors.INVALID_REQUEST,
                        operation.name() + " is changed twice in one request");
            }
        }
        Map<String, String> settings = new HashMap<>(current);
        for (Operation operation : operations) {
            Optional<Rejected> rejected = apply(operation, settings, rules);
            if (rejected.isPresent()) {
                return rejected.get();
            }
        }
        return new ConfigAlteration.Accepted(Map.copyOf(settings));
    }

    /// Applies one operation to `settings`. Deleting a setting that is not set is not an error,
    /// even if its name is unknown.
    private static Optional<Rejected> apply(
            Operation operation, Map<String, String> settings, ResourceRules rules) {
        if (operation.op() == OpType.DELETE) {
            settings.remove(operation.name());
            return Optional.empty();
        }
        if (operation.value() == null) {
            return Optional.of(
                    new Rejected(Errors.INVALID_REQUEST, operation.name() + " requires a value"));
        }
        Optional<String> rejection = rules.rejection().apply(operation.name());
        if (rejection.isPresent()) {
            return rejection.map(reason -> new Rejected(rules.error(), reason));
        }
        Setting setting = rules.settings().apply(operation.name()).orElseThrow();
        if (operation.op() != OpType.SET && setting.type() != ConfigDef.Type.LIST) {
            return Optional.of(
                    new Rejected(
                            Errors.INVALID_CONFIG,
                            "%s is not allowed because %s is not a list"
                                    .formatted(operation.op(), operation.name())));
        }
        String value =
                switch (operation.op()) {
                    case SET ->
                            setting.type() == ConfigDef.Type.LIST
                                    ? normalized(operation.value())
                                    : trimmed(operation.value());
                    case APPEND ->
                            appended(currentList(operation, settings, rules), operation.value());
                    case SUBTRACT ->
                            without(currentList(operation, settings, rules), operation.value());
                    case DELETE -> throw new AssertionError("handled above");
                };
        var stored = settings.get(operation.name());
        if (stored != null
                && UrlSecrets.isMasked(value)
                && value.equals(UrlSecrets.hideInSetting(operation.name(), stored))) {
            return Optional.empty(); // A tool writes back what it has read.
        }
        try {
            var parsed = setting.parse(value);
            // The controller reads only digits, whereas `+2` is valid too.
            boolean isWholeNumber = parsed instanceof Number && !(parsed instanceof Double);
            settings.put(operation.name(), isWholeNumber ? setting.format(parsed) : value);
        } catch (ConfigException invalid) {
            return Optional.of(new Rejected(rules.error(), invalid.getMessage()));
        }
        return Optional.empty();
    }

    /// Removes the white space and control characters around a value. The validation ignores both,
    /// so they must not reach the code that reads the stored value.
    private static String trimmed(String value) {
        return value.strip().trim();
    }

    /// Returns the list that APPEND or SUBTRACT starts from: the override, or else the fallback
    /// value.
    private static String currentList(
            Operation operation, Map<String, String> settings, ResourceRules rules) {
        String override = settings.get(operation.name());
        return override != null ? override : rules.fallback().apply(operation.name());
    }

    /// Normalizes a list: removes the white space around items, and duplicates.
    private static String normalized(String list) {
        List<String> items = items(list);
        return String.join(",", items.contains("") ? items : new LinkedHashSet<>(items));
    }

    private static String appended(String list, String added) {
        Set<String> items = new LinkedHashSet<>(items(list));
        items.addAll(items(added));
        return String.join(",", items);
    }

    private static String without(String list, String removed) {
        List<String> items = new ArrayList<>(items(list));
        items.removeAll(items(removed));
        return String.join(",", items);
    }

    private static List<String> items(String list) {
        return list.isBlank() ? List.of() : List.of(trimmed(list).split("\\s*,\\s*", -1));
    }

    /// Validates the constraints that involve several topic settings.
    private ConfigAlteration validateCombinations(ConfigAlteration change) {
        if (change instanceof ConfigAlteration.Accepted(var settings)) {
            long minLagMs = Long.parseLong(broker.topicValue("min.compaction.lag.ms", settings));
            long maxLagMs = Long.parseLong(broker.topicValue("max.compaction.lag.ms", settings));
            if (minLagMs > maxLagMs) {
                return new Rejected(
                        Errors.INVALID_CONFIG,
                        "min.compaction.lag.ms=%s must not exceed max.compaction.lag.ms=%s"
                                .formatted(minLagMs, maxLagMs));
            }
        }
        return change;
    }
}
