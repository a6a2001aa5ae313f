package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// A node's description of itself, in response to a discovery request.
///
/// @param nodeId its assigned or configured id; empty if the cluster is to assign one
/// @param clusterId the cluster that it belongs to or is configured for
/// @param address its advertised address; empty while it is unknown
/// @param progress what it knows of each registered member; empty until it has caught up
public record DiscoveryResponse(
        Uuid directoryId,
        OptionalInt nodeId,
        Optional<String> clusterId,
        Optional<HostPort> address,
        State state,
        List<MemberProgress> progress) {

    public DiscoveryResponse(
            Uuid directoryId,
            OptionalInt nodeId,
            Optional<String> clusterId,
            Optional<HostPort> address,
            State state) {
        this(directoryId, nodeId, clusterId, address, state, List.of());
    }

    /// Returns true if this is the leader's response, and the directory is not a member. Only the
    /// leader's list is authoritative: a follower may not have applied an admission yet.
    boolean excludes(Uuid directory) {
        return state instanceof Formed(_, var members, var isLeader)
                && isLeader
                && !members.isEmpty()
                && members.stream().noneMatch(member -> member.directoryId().equals(directory));
    }

    /// Returns true if a node is registered with this directory, according to the leader's
    /// response. Version 0.3.0 removed an offline voter from the quorum, and left it registered.
    boolean hasRegistered(Uuid directory) {
        return progress.stream().anyMatch(node -> node.directoryId().equals(directory));
    }

    /// What a member has certainly stored.
    ///
    /// @param incarnation the incarnation id of its last registration
    /// @param commitIndex the highest commit index that it has reported, or -1
    public record MemberProgress(Uuid directoryId, Uuid incarnation, long commitIndex) {}

    /// The node's bootstrap state.
    public sealed interface State {}

    /// The node is still discovering the other nodes.
    ///
    /// @param seen the directory ids at all of its addresses, and its own; empty until every
    ///   address has responded
    /// @param addresses its configured addresses
    /// @param brokerOnly it does not take part in bootstrapping a cluster
    public record Waiting(Set<Uuid> seen, List<HostPort> addresses, boolean brokerOnly)
            implements State {}

    /// The node belongs to a cluster.
    ///
    /// @param members the current members; empty while the node does not know them
    /// @param isLeader whether the node is the quorum leader, whose member list is authoritative
    public record Formed(
            InitialMembership initialMembership, List<ClusterPeer> members, boolean isLeader)
            implements State {}
}
