package io.moldau.broker.app;

import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.internode.StoredPeers;
import io.moldau.quorum.bootstrap.StoredMembership;
import io.moldau.quorum.common.QuorumStartException;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.OptionalInt;

/// The cluster to which a metadata directory belongs.
///
/// @param port the node's inter-node port when it became a member; empty if it started standalone
///   and no other node has requested to join
public record StoredCluster(String clusterId, OptionalInt port) {
    /// Returns the settings with which the node stays reachable for the members that its metadata
    /// has on other machines, even if the settings no longer name them.
    ///
    /// @throws StartupException if the directory is unreadable or corrupt
    public static BrokerConfig reachableByPeers(BrokerConfig config) {
        if (!config.isOnLoopbackByDefault() || read(config).isEmpty()) {
            return config;
        }
        try {
            return StoredPeers.read(config.quorumDir()).includesOtherMachines()
                    ? config.onAllInterfaces()
                    : config;
        } catch (QuorumStartException corrupt) {
            throw StartupException.dataDirectory(corrupt.getMessage(), corrupt);
        } catch (IOException unreadable) {
            throw StartupException.unreadableMetadata(config.quorumDir(), unreadable);
        }
    }

    /// Reads the directory without changing it.
    ///
    /// @return empty if the node belongs to no cluster yet
    /// @throws StartupException if the directory is unreadable or corrupt
    static Optional<StoredCluster> read(BrokerConfig config) {
        var directory = config.quorumDir();
        try {
            var membership = StoredMembership.read(directory).flatMap(StoredMembership::membership);
            if (membership.isPresent()) {
                var port = OptionalInt.of(membership.get().address().port());
                return Optional.of(new StoredCluster(membership.get().clusterId(), port));
            }
            return QuorumIdentity.find(directory)
                    .map(QuorumIdentity::clusterId)
                    .map(id -> new StoredCluster(id, OptionalInt.empty()));
        } catch (IllegalStateException | QuorumStartException corrupt) {
            throw StartupException.dataDirectory(corrupt.getMessage(), corrupt);
        } catch (IOException | UncheckedIOException | IllegalArgumentException unreadable) {
            throw StartupException.unreadableMetadata(directory, unreadable);
        }
    }
}
