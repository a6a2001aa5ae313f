package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.controller.ControllerEvent.Member;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Compares sets of voters by how they are spread over racks. Nothing is known about the location
/// of a node without `broker.rack`, so such a node is never the reason for a change.
record VoterRacks(ClusterImage image) {
    private @Nullable String rackOf(Member member) {
        var node = image.node(member.nodeId());
        return node == null ? null : node.rack();
    }

    /// Returns the number of other voters in the member's rack. For a member without a rack it is
    /// 0.5: worse than an unused rack, and better than a shared one.
    double othersInRack(Member member, List<Member> voters) {
        var rack = rackOf(member);
        return rack == null
                ? 0.5
                : (double)
                        voters.stream()
                                .filter(voter ->
                                        !voter.equals(member) && rack.equals(rackOf(voter)))
                                .count();
    }

    /// Returns true if the voters are spread better with `observer` in place of one of them.
    boolean improvesSpread(Member observer, List<Member> voters) {
        double others = othersInRack(observer, voters);
        return rackOf(observer) != null
                && voters.stream().anyMatch(voter -> othersInRack(voter, voters) >= others + 1);
    }

    /// Returns true if three of the members keep their majority after the failure of any rack, but
    /// no five of them do.
    boolean onlyThreeTolerateARack(List<Member> members) {
        var counts = new HashMap<String, Integer>();
        int usableOfFive = 0;
        for (var member : members) {
            var rack = rackOf(member);
            if (rack == null || counts.merge(rack, 1, Integer::sum) <= 2) {
                usableOfFive++;
            }
        }
        return counts.size() >= 3 && usableOfFive < 5;
    }

    /// Returns true if one of three or more racks has a majority of the voters.
    boolean oneRackDominates(List<Member> voters) {
        return voters.stream().map(this::rackOf).filter(Objects::nonNull).distinct().count() >= 3
                && voters.stream()
                        .anyMatch(voter -> 2 * (othersInRack(voter, voters) + 1) > voters.size());
    }
}
