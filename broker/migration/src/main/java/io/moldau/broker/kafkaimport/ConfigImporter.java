package io.moldau.broker.kafkaimport;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigAlteration;
import io.moldau.broker.config.ConfigChangeValidator;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.metadata.ImportEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.Errors;

/// Selects the dynamic configs that Moldau would accept in an AlterConfigs request. Any other is
/// left out, unless it protects data or access: that prevents the import.
final class ConfigImporter {
    private static final Pattern PROTECTIVE =
            Pattern.compile(
                    "ssl\\.|sasl\\.|listener|principal|security|authorizer|^unclean\\.|^(log\\.)?(cleanup\\.policy|retention\\.|delete\\.retention|min\\.compaction|min\\.insync)");

    /// Kafka 3.x has these, and Kafka 4 and Moldau ignore them.
    private static final Pattern OBSOLETE =
            Pattern.compile("(log\\.)?message\\.(format\\.version|downconversion\\.enable)");

    private final ConfigChangeValidator validator =
            new ConfigChangeValidator(BrokerConfig.load(SettingSources.none()));
    private final Set<String> ignored;
    private final ImportFindings findings;

    /// The ignored names that have a value that cannot be applied. Only such values are left out,
    /// so that ignoring one broker's `min.insync.replicas` keeps that of the topics.
    private final Set<String> ignoredWhereRejected = new HashSet<>();

    /// @param ignored the names of the settings that the operator has chosen to leave out
    ConfigImporter(Set<String> ignored, ImportFindings findings) {
        this.ignored = ignored;
        this.findings = findings;
    }

    List<ImportEntry> entries(Map<ConfigResource, ? extends Map<String, String>> configs) {
        configs.forEach((resource, overrides) ->
                overrides.forEach((name, value) -> {
                    if (ignored.contains(name)
                            && validate(resource, name, value)
                                    instanceof ConfigAlteration.Rejected) {
                        ignoredWhereRejected.add(name);
                    }
                }));
        var entries = new ArrayList<ImportEntry>();
        var order = Comparator.comparing(ConfigResource::type).thenComparing(ConfigResource::name);
        for (var resource : configs.keySet().stream().sorted(order).toList()) {
            var accepted = new TreeMap<String, String>();
            configs.get(resource).forEach((name, value) -> add(resource, name, value, accepted));
            reportOnly(resource, accepted);
            if (!accepted.isEmpty()) {
                entries.add(new ImportEntry.Configs(resource, accepted));
            }
        }
        return entries;
    }

    /// The registry of an imported cluster is empty, so a topic would reject every record.
    private void reportOnly(ConfigResource resource, Map<String, String> accepted) {
        var rule = ValidationRule.of(resource.name(), accepted);
        if (resource.type() == ConfigResource.Type.TOPIC && rule != null && rule.rejects()) {
            accepted.put(ValidationRule.MODE, ValidationRule.REPORT);
            findings.omit(
                    "the rejection of invalid records by " + describe(resource),
                    "the schemas are not here yet, so the topic gets schema.validation.mode=report: run 'moldau schemas import', and then set it to reject");
        }
    }

    private void add(
            ConfigResource resource, String name, String value, Map<String, String> accepted) {
        var subject = "%s of %s".formatted(name, describe(resource));
        if (name.equals(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)
                && Boolean.parseBoolean(value.trim())) {
            findings.reject(
                    describe(resource),
                    "it uses tiered storage, and Moldau cannot read the objects of a Kafka plug-in: copy it with moldau link, or set remote.storage.enable=false and remote.log.delete.on.disable=true in Kafka, which deletes them");
        } else if (isIgnored(resource, name, value)) {
            findings.omit(subject, "--ignore-setting names it");
        } else if (resource.type() == ConfigResource.Type.BROKER
                && resource.isDefault()
                && name.equals(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)
                && value.trim().equals("1")) {
            findings.omit(
                    subject,
                    "Kafka stores the value 1 by default; here the default is 2 for three or more replicas");
        } else if (OBSOLETE.matcher(name).matches()) {
            findings.omit(subject, "it has no effect since Kafka 4.0");
        } else {
            switch (validate(resource, name, value)) {
                case ConfigAlteration.Accepted(var overrides) -> accepted.putAll(overrides);
                case ConfigAlteration.Rejected(_, var message)
                        when PROTECTIVE.matcher(name).find() ->
                        findings.reject(
                                subject,
                                "it protects data or access and cannot be applied (%s): change it in Kafka, or add --ignore-setting %s"
                                        .formatted(message, name));
                case ConfigAlteration.Rejected(_, var message) -> findings.omit(subject, message);
            }
        }
    }

    private boolean isIgnored(ConfigResource resource, String name, String value) {
        return ignoredWhereRejected.contains(name)
                ? validate(resource, name, value) instanceof ConfigAlteration.Rejected
                : ignored.contains(name);
    }

    private ConfigAlteration validate(ConfigResource resource, String name, String value) {
        var operations = List.of(new ConfigAlteration.Operation(OpType.SET, name, value));
        return switch (resource.type()) {
            case TOPIC -> validator.topic(Map.of(), operations);
            case BROKER ->
                    resource.isDefault()
                            ? validator.allBrokers(Map.of(), operations)
                            : validator.broker(Map.of(), operations);
            case GROUP -> validator.group(Map.of(), operations);
            case CLIENT_METRICS -> ConfigChangeValidator.clientMetrics(Map.of(), operations);
            case BROKER_LOGGER, UNKNOWN ->
                    new ConfigAlteration.Rejected(
                            Errors.INVALID_REQUEST, "its resource type is unknown");
        };
    }

    private static String describe(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER && resource.isDefault()
                ? "all brokers"
                : resource.type().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        + ' '
                        + resource.name();
    }
}
