package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import io.moldau.metadata.codec.ProtoValues;
import io.moldau.proto.membership.Address;
import io.moldau.proto.membership.Formed;
import io.moldau.proto.membership.Member;
import io.moldau.proto.membership.MemberProgress;
import io.moldau.proto.membership.Waiting;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/// Converts discovery and membership types to and from their Protobuf messages.
final class MembershipCodec {
    private MembershipCodec() {}

    static Address of(HostPort address) {
        return Address.newBuilder().setHost(address.host()).setPort(address.port()).build();
    }

    static HostPort from(Address address) {
        return new HostPort(address.getHost(), address.getPort()).requireConnectable();
    }

    static Member of(ClusterPeer peer) {
        return Member.newBuilder()
                .setNodeId(peer.nodeId())
                .setDirectoryId(ProtoValues.toProto(peer.directoryId()))
                .setAddress(of(peer.address()))
                .build();
    }

    private static ClusterPeer from(Member member) {
        return new ClusterPeer(
                member.getNodeId(),
                ProtoValues.fromProto(member.getDirectoryId()),
                from(member.getAddress()));
    }

    static List<ClusterPeer> from(List<Member> members) {
        return members.stream().map(MembershipCodec::from).toList();
    }

    static List<Member> of(List<ClusterPeer> peers) {
        return peers.stream().map(MembershipCodec::of).toList();
    }

    static io.moldau.proto.membership.InitialMembership of(InitialMembership initialMembership) {
        return io.moldau.proto.membership.InitialMembership.newBuilder()
                .setClusterId(initialMembership.clusterId())
                .addAllVoters(of(initialMembership.voters()))
                .addAllFormerMembers(
                        initialMembership.formerMembers().stream()
                                .map(ProtoValues::toProto)
                                .toList())
                .build();
    }

    static InitialMembership from(io.moldau.proto.membership.InitialMembership initialMembership) {
        return new InitialMembership(
                initialMembership.getClusterId(),
                from(initialMembership.getVotersList()),
                initialMembership.getFormerMembersList().stream()
                        .map(ProtoValues::fromProto)
                        .toList());
    }

    static io.moldau.proto.membership.DiscoveryResponse of(DiscoveryResponse response) {
        var wire =
                io.moldau.proto.membership.DiscoveryResponse.newBuilder()
                        .setDirectoryId(ProtoValues.toProto(response.directoryId()));
        response.nodeId().ifPresent(wire::setNodeId);
        response.clusterId().ifPresent(wire::setClusterId);
        response.address().ifPresent(address -> wire.setAddress(of(address)));
        response.progress().forEach(member -> wire.addProgress(of(member)));
        switch (response.state()) {
            case DiscoveryResponse.Waiting(var seen, var addresses, var brokerOnly) ->
                    wire.setWaiting(
                            Waiting.newBuilder()
                                    .setBrokerOnly(brokerOnly)
                                    .addAllSeen(seen.stream().map(ProtoValues::toProto).toList())
                                    .addAllAddresses(
                                            addresses.stream().map(MembershipCodec::of).toList()));
            case DiscoveryResponse.Formed(var initialMembership, var members, var isLeader) ->
                    wire.setFormed(
                            Formed.newBuilder()
                                    .setInitialMembership(of(initialMembership))
                                    .addAllMembers(of(members))
                                    .setIsLeader(isLeader));
        }
        return wire.build();
    }

    static DiscoveryResponse from(io.moldau.proto.membership.DiscoveryResponse wire) {
        return new DiscoveryResponse(
                ProtoValues.fromProto(wire.getDirectoryId()),
                wire.hasNodeId() ? OptionalInt.of(wire.getNodeId()) : OptionalInt.empty(),
                wire.hasClusterId() ? Optional.of(wire.getClusterId()) : Optional.empty(),
                wire.hasAddress() ? Optional.of(from(wire.getAddress())) : Optional.empty(),
                state(wire),
                wire.getProgressList().stream().map(MembershipCodec::from).toList());
    }

    static MemberProgress of(DiscoveryResponse.MemberProgress member) {
        return MemberProgress.newBuilder()
                .setDirectoryId(ProtoValues.toProto(member.directoryId()))
                .setIncarnation(ProtoValues.toProto(member.incarnation()))
                .setCommitIndex(member.commitIndex())
                .build();
    }

    static DiscoveryResponse.MemberProgress from(MemberProgress member) {
        return new DiscoveryResponse.MemberProgress(
                ProtoValues.fromProto(member.getDirectoryId()),
                ProtoValues.fromProto(member.getIncarnation()),
                member.getCommitIndex());
    }

    static io.moldau.proto.membership.ExpectedMember of(ExpectedMember expected) {
        return io.moldau.proto.membership.ExpectedMember.newBuilder()
                .setCluster(of(expected.cluster()))
                .setMember(of(expected.member()))
                .setSender(of(expected.sender()))
                .addAllVoters(of(expected.voters()))
                .build();
    }

    static ExpectedMember from(io.moldau.proto.membership.ExpectedMember expected) {
        return new ExpectedMember(
                from(expected.getCluster()),
                from(expected.getMember()),
                from(expected.getSender()),
                from(expected.getVotersList()));
    }

    private static DiscoveryResponse.State state(
            io.moldau.proto.membership.DiscoveryResponse wire) {
        if (wire.hasFormed()) {
            var formed = wire.getFormed();
            return new DiscoveryResponse.Formed(
                    from(formed.getInitialMembership()),
                    from(formed.getMembersList()),
                    formed.getIsLeader());
        }
        var waiting = wire.getWaiting();
        return new DiscoveryResponse.Waiting(
                waiting.getSeenList().stream()
                        .map(ProtoValues::fromProto)
                        .collect(Collectors.toSet()),
                waiting.getAddressesList().stream().map(MembershipCodec::from).toList(),
                waiting.getBrokerOnly());
    }
}
