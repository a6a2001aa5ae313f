package io.moldau.broker.app.backup;

import io.moldau.broker.app.remote.ObjectStoreSetup;
import io.moldau.broker.backup.format.BackupSelector;
import io.moldau.broker.backup.format.KeyRing;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.backup.restore.RestorePlanner;
import io.moldau.broker.backup.restore.RestoreRequest;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigAlteration;
import io.moldau.broker.config.ConfigChangeValidator;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.Source;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/// The options with which `moldau restore` starts a node.
///
/// @param replicationFactor 0 for that in the backup, or the number of brokers if that is lower
/// @param topicConfigs replace the settings of every topic
/// @param brokersMin how many brokers must run before the restore begins, besides those of
///   `cluster.join`
public record RestoreOptions(
        String url,
        BackupSelector selector,
        int replicationFactor,
        Map<String, String> topicConfigs,
        int brokersMin) {
    /// Reads the backup, and checks the key and the list of objects. Changes nothing.
    ///
    /// @throws InvalidSettingException if the store's settings or the topic settings are invalid
    public StoredBackup check(BrokerConfig config) throws IOException {
        StoreConfig source;
        try {
            source = ObjectStoreSetup.storeAt(url, config);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSettingException(
                    "The store of --from cannot be used: %s.".formatted(invalid.getMessage()));
        }
        if (new ConfigChangeValidator(config).replaceTopic(topicConfigs)
                instanceof ConfigAlteration.Rejected(_, var message)) {
            throw new InvalidSettingException("--topic-config is invalid: " + message);
        }
        var keys = KeyRing.read(BackupSetup.keyFile(config));
        try (var store = ObjectStores.open(source, new StoreStats())) {
            return RestorePlanner.open(store, selector, keys);
        }
    }

    /// Returns the warnings about retention that a restore of the backup would give now.
    public List<String> retentionWarnings(StoredBackup backup, BrokerConfig config, long nowMs) {
        var restore =
                Restore.newBuilder()
                        .setBegunMs(nowMs)
                        .setSource(Source.newBuilder().setBackupId(backup.id()));
        for (var topic : backup.topics()) {
            restore.addTopicsBuilder()
                    .setName(topic.name())
                    .putAllConfigs(backup.manifest().getTopicDefaultsMap())
                    .putAllConfigs(
                            backup.metadata()
                                    .image()
                                    .configs(
                                            new ConfigResource(
                                                    ConfigResource.Type.TOPIC, topic.name())))
                    .putAllConfigs(topicConfigs);
        }
        return RetentionWarnings.of(restore.build(), config);
    }

    RestoreRequest request(BrokerConfig config) {
        return new RestoreRequest(
                OtherStores.relative(url, config),
                selector,
                null,
                0,
                replicationFactor,
                topicConfigs);
    }

    /// Returns true unless the options name another backup.
    boolean allows(Source source, BrokerConfig config) {
        return (selector.id() == null || selector.id().equals(source.getBackupId()))
                && (selector.clusterId() == null
                        || selector.clusterId().equals(source.getClusterId()))
                && OtherStores.relative(url, config)
                        .equals(OtherStores.relative(source.getUrl(), config));
    }
}
