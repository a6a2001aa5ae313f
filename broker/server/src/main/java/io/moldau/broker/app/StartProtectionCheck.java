package io.moldau.broker.app;

import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClientProtectionRules;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.internode.PeerProtectionHistory;
import io.moldau.broker.kafkaimport.ImportedProtection;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.decision.FeatureLevelException;
import io.moldau.quorum.ratis.QuorumIdentity;
import io.moldau.quorum.ratis.StoredMetadata;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a start at which clients would get access that they did not have. See
/// [ClientProtectionRules].
@NullMarked
public final class StartProtectionCheck {
    private static final Logger LOGGER = LoggerFactory.getLogger(StartProtectionCheck.class);

    private StartProtectionCheck() {}

    /// Must run before the node opens a log, binds a listener, reports its settings or registers.
    ///
    /// @param started the static config, with the node's id
    /// @throws StartupException if the node must not start
    static void run(BrokerConfig started, ClusterImage image) {
        check(started, image);
        var removed = started.getList(AccessSettings.CLIENT_PROTECTION_REMOVE);
        if (!removed.isEmpty()) {
            LOGGER.atWarn()
                    .addKeyValue("protection", String.join(",", removed))
                    .log("starting without the protection that client.protection.remove names");
        }
    }

    private static void check(BrokerConfig started, ClusterImage image) {
        try {
            var imported = ImportedProtection.read(started.quorumDir()).orElse(null);
            var rejection = ClientProtectionRules.startRejection(started, image, imported);
            if (rejection.isPresent()) {
                throw new StartupException(ExitReason.BAD_SETTING, rejection.get());
            }
        } catch (IOException e) {
            throw StartupException.unreadableMetadata(started.quorumDir(), e);
        }
    }

    /// The port between nodes may open before the node has loaded its metadata, and must not do so
    /// without protection on a start that is then stopped. No other start reads the metadata twice.
    ///
    /// @throws StartupException if the node must not start
    static void beforeOpening(StartPlan plan) {
        var peers = plan.peers();
        if (peers.policy().history() == PeerProtectionHistory.OPEN
                && PeerProtectionHistory.wasProtected(peers.quorumDirectory())) {
            runOffline(plan.cluster().config());
        }
    }

    /// Checks against the metadata on the node's disk, all of which it reads. Changes nothing.
    ///
    /// @return that metadata
    /// @throws StartupException if the node must not start
    public static ClusterImage runOffline(BrokerConfig config) {
        try {
            var identity =
                    QuorumIdentity.find(config.quorumDir())
                            .filter(found -> found.clusterId() != null);
            if (identity.isEmpty()) {
                check(config, ClusterImage.empty());
                return ClusterImage.empty();
            }
            var image = StoredMetadata.read(config.quorumDir(), identity.get()).image();
            check(config.withNodeId(identity.get().nodeId()), image);
            return image;
        } catch (IOException | FeatureLevelException e) {
            throw StartupException.unreadableMetadata(config.quorumDir(), e);
        }
    }
}
