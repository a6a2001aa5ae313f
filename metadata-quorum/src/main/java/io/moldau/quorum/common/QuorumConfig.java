package io.moldau.quorum.common;

import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The configuration of a node's quorum replica.
///
/// @param dir the quorum's directory; created if it is missing
/// @param group the initial membership. It applies at the first start; later starts only check the
///   cluster id, because the quorum then stores its own membership
/// @param server this node's inter-node port; `null` for a single node, which may open it later,
///   see `MetadataQuorum.openTo`
/// @param channels the connections to other nodes; `null` exactly when `server` is
/// @param address the advertised address of `server`; `null` if the other nodes already know it
/// @param snapshotThreshold the number of entries between two snapshots of a small state
public record QuorumConfig(
        Path dir,
        int nodeId,
        Group group,
        @Nullable PeerServer server,
        @Nullable PeerChannels channels,
        @Nullable HostPort address,
        int snapshotThreshold,
        Timeouts timeouts,
        PeerGuard guard) {
    private static final int SNAPSHOT_THRESHOLD = 20_000;

    /// When a leader is replaced. Values below [#MIN_MS] are raised to it.
    ///
    /// @param electionMs a voter that receives no heartbeat starts an election after a random time
    ///   between this and twice this
    /// @param stallMs for how long a leader that sends heartbeats may commit or apply nothing
    public record Timeouts(long electionMs, long stallMs) {
        public static final long MIN_MS = 500;
        public static final Timeouts DEFAULTS = new Timeouts(1_000, 1_000);

        public Timeouts {
            electionMs = Math.max(electionMs, MIN_MS);
            stallMs = Math.max(stallMs, MIN_MS);
        }

        /// Returns the longest wait before an election. A leader without responses steps down after
        /// the same time.
        public long electionMsMax() {
            return 2 * electionMs;
        }

        /// Returns a time within which a majority replaces its leader, even after two split votes.
        /// It does not fall with the election timeout, because a commit then takes no less time.
        public long failoverMs() {
            return 7 * Math.max(electionMs, DEFAULTS.electionMs);
        }

        /// Returns the time after which a command that has not been committed fails.
        public long submitMs() {
            return failoverMs() + 3_000;
        }
    }

    /// The quorum that a node creates or joins at its first start.
    public sealed interface Group {
        /// The cluster that the directory must belong to, or `null` to accept the stored cluster
        /// id.
        @Nullable String clusterId();

        /// A single-node quorum.
        ///
        /// @param clusterId `null` to generate one
        record Standalone(@Nullable String clusterId) implements Group {}

        /// A new quorum with these initial voters, including this node. All of them must be given
        /// the same list.
        record Bootstrapping(String clusterId, List<QuorumMember> voters) implements Group {
            public Bootstrapping {
                voters = List.copyOf(voters);
            }
        }

        /// An existing quorum, which the node joins as an observer, see `QuorumMembership.add`.
        ///
        /// @param members the quorum's voters
        record Joining(String clusterId, List<QuorumMember> members) implements Group {
            public Joining {
                members = List.copyOf(members);
            }
        }
    }

    /// A single-node quorum that uses the stored cluster id or generates one.
    public static QuorumConfig of(Path dir, int nodeId) {
        return new QuorumConfig(
                dir,
                nodeId,
                new Group.Standalone(null),
                null,
                null,
                null,
                SNAPSHOT_THRESHOLD,
                Timeouts.DEFAULTS,
                PeerGuard.NONE);
    }

    public QuorumConfig withGroup(Group newGroup) {
        return new QuorumConfig(
                dir,
                nodeId,
                newGroup,
                server,
                channels,
                address,
                snapshotThreshold,
                timeouts,
                guard);
    }

    /// Adds the inter-node port. The caller owns the server and the channels and closes them after
    /// the quorum.
    public QuorumConfig withPeers(PeerServer newServer, PeerChannels newChannels) {
        return new QuorumConfig(
                dir,
                nodeId,
                group,
                newServer,
                newChannels,
                address,
                snapshotThreshold,
                timeouts,
                guard);
    }

    /// Adds the advertised address, so that other nodes find this one after it restarts at a new
    /// address.
    public QuorumConfig withAddress(HostPort newAddress) {
        return new QuorumConfig(
                dir,
                nodeId,
                group,
                server,
                channels,
                newAddress,
                snapshotThreshold,
                timeouts,
                guard);
    }

    public QuorumConfig withTimeouts(Timeouts newTimeouts) {
        return new QuorumConfig(
                dir,
                nodeId,
                group,
                server,
                channels,
                address,
                snapshotThreshold,
                newTimeouts,
                guard);
    }

    public QuorumConfig withGuard(PeerGuard newGuard) {
        return new QuorumConfig(
                dir,
                nodeId,
                group,
                server,
                channels,
                address,
                snapshotThreshold,
                timeouts,
                newGuard);
    }
}
