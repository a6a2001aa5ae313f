package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Impairment;
import io.moldau.quorum.controller.ControllerEvent.Member;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tracks which members of the quorum a change of the voters may rely on. A member is **healthy**
/// if its node has a session, is eligible, is not impaired, and has applied what the controller had
/// applied one or two session timeouts ago.
final class MemberHealth {
    private final int self;
    private final ControllerSettings settings;
    private final NodeLivenessTracker liveness;
    private Set<Member> healthy = Set.of();
    private long changedAtMs;
    private long requiredIndex = -1;
    private long nextRequiredIndex = -1;
    private long nextSampleMs = Long.MIN_VALUE;

    MemberHealth(int self, ControllerSettings settings, NodeLivenessTracker liveness) {
        this.self = self;
        this.settings = settings;
        this.liveness = liveness;
    }

    void update(Membership membership, ClusterImage image, long nowMs) {
        if (nowMs >= nextSampleMs) {
            requiredIndex = nextRequiredIndex < 0 ? image.appliedIndex() : nextRequiredIndex;
            nextRequiredIndex = image.appliedIndex();
            nextSampleMs = nowMs + settings.sessionTimeoutMs();
        }
        var current =
                Stream.concat(membership.voters().stream(), membership.observers().stream())
                        .filter(member -> isHealthy(member, image))
                        .collect(Collectors.toSet());
        if (!current.equals(healthy)) {
            healthy = current;
            changedAtMs = nowMs;
        }
    }

    private boolean isHealthy(Member member, ClusterImage image) {
        var node = image.node(member.nodeId());
        return node != null
                && node.eligible()
                && !node.isImpaired()
                && canVote(member, image)
                && (node.id() == self || liveness.appliedIndex(node.id()) >= requiredIndex);
    }

    /// Returns true if all were healthy at the last [#update].
    boolean areHealthy(List<Member> members) {
        return healthy.containsAll(members);
    }

    /// Returns the time since a member last became healthy or unhealthy.
    long unchangedForMs(long nowMs) {
        return nowMs - changedAtMs;
    }

    /// Returns true if the member can be expected to count toward a majority.
    boolean canVote(Member member, ClusterImage image) {
        var node = image.node(member.nodeId());
        boolean isStalled = node != null && node.hasImpairment(Impairment.Cause.METADATA_STALLED);
        return member.nodeId() == self || (isRunning(member, image) && !isStalled);
    }

    boolean isRunning(Member member, ClusterImage image) {
        return isRegistered(member, image) && liveness.hasSession(member.nodeId());
    }

    static boolean isRegistered(Member member, ClusterImage image) {
        var node = image.node(member.nodeId());
        return node != null && node.directoryId().equals(member.directoryId());
    }
}
