package io.moldau.broker.backup.work;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.format.KeyRing;
import io.moldau.broker.backup.format.StoreListing;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.StoreAccess;
import io.moldau.broker.tiering.read.StoreCalls;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.proto.backup.BackupChange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// What the background work of backups and restores uses on one node.
///
/// @param store the cluster's own store, or null if the node can only restore
/// @param access null if `store` is
/// @param otherStores returns the store with a URL. The owner closes it.
/// @param logConfigs returns the effective settings of a topic with these overrides
/// @param freeBytes asks a node how many bytes each of its file systems can take before producers
///   are rejected; none if it has no directory for new replicas
/// @param transfers runs the transfers of records. Its threads must never be interrupted, because
///   that would close segment files.
/// @param control runs the other blocking calls
/// @param random must be secure and thread-safe
public record BackupContext(
        ReplicaManager replicas,
        MetadataStore metadata,
        @Nullable ObjectStore store,
        @Nullable StoreAccess access,
        Function<String, ObjectStore> otherStores,
        KeyRing.Source keys,
        Function<Map<String, String>, LogConfig> logConfigs,
        IntFunction<CompletableFuture<List<Long>>> freeBytes,
        BackupOptions options,
        Executor transfers,
        Executor control,
        Clock clock,
        LongSupplier random) {
    public int nodeId() {
        return replicas.nodeId();
    }

    /// Returns the epoch with which this node is registered, or -1.
    public long nodeEpoch(ClusterImage image) {
        var node = image.node(nodeId());
        return node == null ? -1 : node.nodeEpoch();
    }

    public BackupStore ownBackups() throws BackupException {
        return new BackupStore(storeAt(""), metadata.image().clusterId());
    }

    /// @param url empty for the cluster's own store
    public ObjectStore storeAt(String url) throws BackupException {
        if (!url.isEmpty()) {
            try {
                return otherStores.apply(url);
            } catch (IllegalArgumentException e) {
                throw new BackupException(
                        "The store of the backup cannot be used: %s.".formatted(e.getMessage()));
            }
        }
        if (store == null) {
            throw new BackupException(
                    "Node %s has no object store. Set remote.storage.url on every broker."
                            .formatted(nodeId()));
        }
        return store;
    }

    /// Returns an empty listing of the cluster's own store, with the state in `image`.
    public StoreListing listing(ClusterImage image) throws BackupException {
        return new StoreListing(ownBackups(), image, otherStores, image.backups().corruptKeys());
    }

    /// Asks the verification to compare all backups with the store. If the request is lost, the
    /// next periodic comparison finds the same.
    public void requestRecheck() {
        var _ = submit(BackupChange.newBuilder().setRecheck(true));
    }

    /// Returns the defaults of the topic settings that delete records.
    public Map<String, String> topicDefaults() {
        return topicDefaults(logConfigs.apply(Map.of()));
    }

    /// @param defaults the settings of a topic without overrides
    public static Map<String, String> topicDefaults(LogConfig defaults) {
        return Map.of(
                TopicConfig.RETENTION_MS_CONFIG,
                Long.toString(defaults.retentionMs()),
                TopicConfig.RETENTION_BYTES_CONFIG,
                Long.toString(defaults.retentionBytes()),
                TopicConfig.CLEANUP_POLICY_CONFIG,
                defaults.cleanupPolicy());
    }

    /// Runs a blocking call that transfers no records.
    public <T> CompletableFuture<T> call(StoreCalls.Call<T> call) {
        return Activity.call(control, call);
    }

    public CompletableFuture<Outcome> submit(BackupChange.Builder change) {
        return submit(Role.NONE, change);
    }

    public CompletableFuture<Outcome> submit(Role role, BackupChange.Builder change) {
        return submit(role, new MetadataCommand.ChangeBackups(change.build()));
    }

    /// A rejection fails the future with an `ApiException`.
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        return metadata.submit(role, command)
                .thenApply(outcome -> {
                    if (outcome instanceof Outcome.Rejected(var error, var message)) {
                        throw error.exception(message);
                    }
                    return outcome;
                });
    }
}
