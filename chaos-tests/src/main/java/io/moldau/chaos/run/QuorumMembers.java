package io.moldau.chaos.run;

import io.moldau.proto.quorum.MemberState;
import io.moldau.proto.quorum.QuorumDescription;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// The voters and observers of the metadata quorum according to one node, each ordered by node id.
public record QuorumMembers(List<Member> voters, List<Member> observers) {
    /// A node that joins with an empty disk is a new member with another directory id.
    public record Member(int nodeId, String directoryId) {
        @Override
        public String toString() {
            return nodeId + "/" + directoryId;
        }
    }

    static QuorumMembers of(QuorumDescription description) {
        return new QuorumMembers(
                members(description.getVotersList()), members(description.getObserversList()));
    }

    private static List<Member> members(List<MemberState> states) {
        return states.stream()
                .map(state ->
                        new Member(
                                state.getNodeId(),
                                HexFormat.of().formatHex(state.getDirectoryId().toByteArray())))
                .sorted(Comparator.comparingInt(Member::nodeId).thenComparing(Member::directoryId))
                .toList();
    }

    public List<Integer> voterIds() {
        return voters.stream().map(Member::nodeId).toList();
    }

    public List<Integer> observerIds() {
        return observers.stream().map(Member::nodeId).toList();
    }

    /// Returns the node id of each member, in ascending order.
    public List<Integer> ids() {
        return Stream.concat(voterIds().stream(), observerIds().stream()).sorted().toList();
    }

    /// A member has both roles until the change of its role is committed.
    boolean isChanging() {
        return !Collections.disjoint(voters, observers);
    }
}
