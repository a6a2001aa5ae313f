package io.moldau.broker.link.state;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.CommonSettings;
import io.moldau.broker.config.ReadProtection;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.proto.link.CopiedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// The settings of the brokers. They are not copied, but the topics' settings depend on them, and a
/// difference is named.
@NullMarked
final class BrokerSettings {
    /// The starts of the names of the settings that decide what a client may do. None is a secret.
    private static final List<String> COMPARED =
            List.of(
                    "auto.create.topics.enable",
                    "alter.config.policy.",
                    "create.topic.policy.",
                    "delete.topic.enable",
                    "group.",
                    "max.acls",
                    "max.committed.offsets",
                    "max.config.resources",
                    "max.groups",
                    "max.partitions",
                    "max.quota.entities",
                    "max.schema.versions",
                    "max.scram.users",
                    "max.topics",
                    "max.transactional.ids",
                    "num.partitions",
                    "offset.metadata.max.bytes",
                    "offsets.retention.minutes",
                    "principal.builder.class",
                    "producer.id.expiration.ms",
                    "sasl.enabled.mechanisms",
                    "socket.request.max.bytes",
                    "ssl.principal.mapping.rules",
                    "super.users",
                    "topic.trash.retention.ms",
                    "transaction.max.timeout.ms",
                    "transactional.id.expiration.ms");

    private BrokerSettings() {}

    static CopiedState.Brokers of(ClusterImage image, BrokerConfig config) {
        var defaults = new TreeMap<String, String>();
        for (var setting : SettingTable.topic()) {
            if (!TopicConfigs.namesBrokers(setting.name())) {
                defaults.put(setting.name(), config.topicValue(setting.name(), Map.of()));
            }
        }
        if (PartitionRules.hasDefaultMinIsr(image)) {
            defaults.remove(TopicConfigs.MIN_ISR);
        }
        var settings = new TreeMap<String, String>();
        for (var entry : config.describeBroker()) {
            if (COMPARED.stream().anyMatch(entry.name()::startsWith)) {
                settings.put(entry.name(), entry.value().orElse(""));
            }
        }
        var protection = ReadProtection.of(image, config);
        return CopiedState.Brokers.newBuilder()
                .putAllTopicDefaults(defaults)
                .putAllSettings(settings)
                .setHasStore(CommonSettings.brokersWithoutStore(image).isEmpty())
                .setRequiresLogin(protection.requiresLogin())
                .setHasAuthorizer(config.hasAuthorizer())
                .setHasAuthorizerPlugin(config.authorizerPlugin().isPresent())
                .setAllowsIfNoAcl(protection.allowsIfNoAcl())
                .setDelegationTokens(image.tokens().size())
                .build();
    }

    /// Describes each setting that has different values.
    static List<String> differences(CopiedState.Brokers here, CopiedState.Brokers there) {
        var differences = new ArrayList<String>();
        new TreeMap<>(here.getSettingsMap())
                .forEach((name, value) -> {
                    var other = there.getSettingsOrDefault(name, value);
                    if (!value.equals(other)) {
                        differences.add(
                                "%s is '%s' here and '%s' in the other cluster"
                                        .formatted(name, value, other));
                    }
                });
        return differences;
    }
}
