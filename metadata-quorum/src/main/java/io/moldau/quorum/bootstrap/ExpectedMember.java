package io.moldau.quorum.bootstrap;

import java.util.List;

/// The part of a discovery request that says which member the sender expects at the address.
///
/// @param cluster the sender's cluster
/// @param voters the voters of that cluster, as the sender knows them
public record ExpectedMember(
        InitialMembership cluster,
        ClusterPeer member,
        ClusterPeer sender,
        List<ClusterPeer> voters) {
    public ExpectedMember {
        voters = List.copyOf(voters);
    }
}
