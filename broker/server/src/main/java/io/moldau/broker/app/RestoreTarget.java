package io.moldau.broker.app;

import io.moldau.broker.app.backup.RestoreStage;
import io.moldau.broker.app.directory.DataInspection;
import io.moldau.broker.app.directory.MetaProperties;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.metadata.decision.FeatureLevelException;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.bootstrap.FormedClusterQuery;
import io.moldau.quorum.ratis.QuorumIdentity;
import io.moldau.quorum.ratis.StoredMetadata;
import java.io.IOException;
import java.util.Optional;

/// The state of a stopped node's directories, as `moldau restore` needs it.
///
/// @param clusterId empty for new directories
public record RestoreTarget(Optional<String> clusterId, RestoreStage stage) {
    /// Changes nothing.
    ///
    /// @throws StartupException if a start would reject the directories, or their cluster has data
    ///   of its own
    public static RestoreTarget inspect(BrokerConfig config) {
        var data = DataInspection.of(config);
        var stage = data.pendingImport().isPresent() ? RestoreStage.IN_USE : storedStage(config);
        if (stage == RestoreStage.IN_USE) {
            throw StartupException.dataDirectory(
                    RestoreStage.rejection(
                            data.identity()
                                    .map(MetaProperties::clusterId)
                                    .or(data::clusterId)
                                    .orElse("")));
        }
        return new RestoreTarget(data.clusterId(), stage);
    }

    /// Returns true if a node in `cluster.join` already belongs to a cluster. Changes nothing.
    public static boolean joinsRunningCluster(BrokerConfig config) {
        var addresses = config.cluster().join();
        if (addresses.isEmpty()) {
            return false;
        }
        try (var channels = PeerChannels.open(InterNodePort.plan(config).protection())) {
            return FormedClusterQuery.isAnyFormed(addresses, channels);
        }
    }

    static RestoreStage storedStage(BrokerConfig config) {
        try {
            var identity =
                    QuorumIdentity.find(config.quorumDir())
                            .filter(found -> found.clusterId() != null);
            if (identity.isEmpty()) {
                return RestoreStage.EMPTY;
            }
            var stored = StoredMetadata.read(config.quorumDir(), identity.get());
            return RestoreStage.of(stored.image());
        } catch (IOException | FeatureLevelException e) {
            throw StartupException.unreadableMetadata(config.quorumDir(), e);
        }
    }
}
