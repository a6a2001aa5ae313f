package io.moldau.broker.config;

import io.moldau.broker.config.definition.BackupSettings;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.TopicSetting;
import io.moldau.broker.setting.RecordRetention;
import io.moldau.broker.setting.RecordRetention.Loss;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TopicImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;

/// What a proposed change of the settings of a topic, a node or the cluster does to the retention
/// of each topic. Not thread-safe.
@NullMarked
public final class RetentionChange {
    /// Stands for a node that has no dynamic settings of its own.
    private static final int ANY_NODE = -1;

    private final BrokerConfig current;
    private final ClusterImage image;
    private final ConfigResource resource;
    private final Map<String, String> set = new HashMap<>();
    private final Collection<String> reset;
    private final Map<Integer, NodeConfigs> byNode = new HashMap<>();

    private record NodeConfigs(BrokerConfig before, BrokerConfig after) {}

    /// Ignores the values that cannot be parsed, because the change itself rejects them.
    ///
    /// @param current this node's effective config
    public RetentionChange(
            BrokerConfig current,
            ClusterImage image,
            ConfigResource resource,
            Map<String, String> set,
            Collection<String> reset) {
        this.current = current;
        this.image = image;
        this.resource = resource;
        this.reset = reset;
        set.forEach((name, value) -> {
            var setting =
                    isOfTopic()
                            ? SettingTable.topic(name).map(TopicSetting::setting)
                            : SettingTable.broker(name);
            if (RecordRetention.isRetentionSetting(name)
                    && setting.flatMap(each -> each.tryParse(value)).isPresent()) {
                this.set.put(name, value);
            }
        });
    }

    private boolean isOfTopic() {
        return resource.type() == ConfigResource.Type.TOPIC;
    }

    /// Returns what one of the topic's replicas keeps now, and would not keep.
    public List<Loss> lossesOf(TopicImage topic) {
        var overrides = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
        return topic.partitions().stream()
                .flatMap(partition -> partition.replicas().stream())
                .distinct()
                .flatMap(node -> losses(node, overrides).stream())
                .distinct()
                .toList();
    }

    /// Returns the losses of a topic without overrides, for a change of broker settings.
    public List<Loss> lossesByDefault() {
        return losses(changedNode(), Map.of());
    }

    /// Returns the new `backup.retention.ms` if it keeps fewer backups than the current one.
    public OptionalLong lowerBackupRetentionMs() {
        var configs = configsOf(changedNode());
        long before = configs.before().getLong(BackupSettings.RETENTION_MS);
        long after = configs.after().getLong(BackupSettings.RETENTION_MS);
        return after >= 0 && (before < 0 || after < before)
                ? OptionalLong.of(after)
                : OptionalLong.empty();
    }

    private int changedNode() {
        return isOfTopic() || resource.isDefault() ? ANY_NODE : Integer.parseInt(resource.name());
    }

    private List<Loss> losses(int node, Map<String, String> overrides) {
        var configs = byNode.computeIfAbsent(node, this::configsOf);
        return retention(configs.after(), isOfTopic() ? changed(overrides) : overrides)
                .lossesSince(retention(configs.before(), overrides));
    }

    static RecordRetention retention(BrokerConfig config, Map<String, String> overrides) {
        return RecordRetention.of(name -> config.topicValue(name, overrides));
    }

    private NodeConfigs configsOf(int node) {
        var cluster = CommonSettings.clusterWideConfig(image);
        var own = CommonSettings.perBrokerConfig(node, image);
        var before = current.withDynamicConfigs(cluster, own);
        if (isOfTopic()) {
            return new NodeConfigs(before, before);
        }
        return new NodeConfigs(
                before,
                current.withDynamicConfigs(
                        resource.isDefault() ? changed(cluster) : cluster,
                        resource.name().equals(Integer.toString(node)) ? changed(own) : own));
    }

    private Map<String, String> changed(Map<String, String> settings) {
        var result = new HashMap<>(settings);
        result.keySet().removeAll(reset);
        result.putAll(set);
        return result;
    }
}
