package io.moldau.broker.replication;

import io.moldau.broker.replication.LeaderEffect.ProposeIsr;
import io.moldau.broker.replication.LeaderEvent.FollowerOpened;
import io.moldau.metadata.MetadataCommand.IsrMember;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tracks the ISR on the leader and proposes changes to it.
///
/// At most one proposal is in flight. A proposal is valid only in the partition epoch that it
/// names. Until that epoch ends, any proposal made in it may still commit, even a rejected one,
/// because an earlier copy of it may still arrive. Every proposed replica is therefore treated as
/// an ISR member until the partition epoch increases. After a failed proposal, the next one
/// increases the epoch, even if it only proposes the current ISR.
class IsrTracker {
    private static final long NONE = -1;

    private final int nodeId;
    private final ReplicationSettings settings;
    private PartitionImage image;
    private NodeEpochs nodes = _ -> NodeEpochs.NOT_ELIGIBLE;
    private int minIsr = Integer.MAX_VALUE;

    private long lastProposalId;
    private long pendingId = NONE;
    private long pendingSinceMs;
    private long notBeforeMs = Long.MIN_VALUE;
    private boolean hasUnresolvedProposal;

    IsrTracker(int nodeId, ReplicationSettings settings, PartitionImage image) {
        this.nodeId = nodeId;
        this.settings = settings;
        this.image = image;
    }

    /// Returns true if the image has a newer partition epoch, which resolves all earlier proposals.
    boolean onImage(PartitionImage newImage) {
        if (newImage.partitionEpoch() <= image.partitionEpoch()) {
            return false;
        }
        image = newImage;
        pendingId = NONE;
        hasUnresolvedProposal = false;
        notBeforeMs = Long.MIN_VALUE;
        return true;
    }

    void updateNodes(NodeEpochs newNodes, int newMinIsr) {
        nodes = newNodes;
        minIsr = newMinIsr;
    }

    boolean hasMinIsr() {
        return image.isr().size() >= Math.min(minIsr, image.replicas().size());
    }

    /// Returns true while the quorum relies on replicas outside the ISR to have all committed
    /// records; see [io.moldau.metadata.election.LogComparison#synced()].
    boolean needsConfirmation() {
        return !image.syncedReplicas().isEmpty();
    }

    boolean hasOpenProposal() {
        return pendingId != NONE || hasUnresolvedProposal;
    }

    boolean isComparisonMember(int node) {
        var comparison = image.comparison();
        return comparison != null && comparison.lastInSync().contains(node);
    }

    boolean isInElr(int node) {
        return image.elr().contains(node);
    }

    /// Returns true if the follower's node has registered again since it sent the request.
    boolean isStale(FollowerOpened event) {
        return event.nodeEpoch() < nodes.epochOf(event.node());
    }

    /// Handles the result of a proposal. An accepted proposal stays in flight until the image
    /// reflects it.
    void onProposalResult(long proposalId, boolean accepted, long nowMs) {
        if (proposalId == pendingId && !accepted) {
            abandonProposal(nowMs);
        }
    }

    private void abandonProposal(long nowMs) {
        pendingId = NONE;
        hasUnresolvedProposal = true;
        notBeforeMs = nowMs + settings.retryBackoffMs();
    }

    /// Returns the ISR change to propose now, or null if none is due or a proposal is in flight.
    @Nullable ProposeIsr maybePropose(
            LeaderReplica leader, FollowerProgress[] followers, long nowMs) {
        if (pendingId != NONE && nowMs - pendingSinceMs > settings.requestTimeoutMs()) {
            abandonProposal(nowMs);
        }
        if (pendingId != NONE || nowMs < notBeforeMs) {
            return null;
        }
        if (!needsChange(leader, followers, nowMs)
                && !hasUnresolvedProposal
                && !(needsConfirmation() && hasMinIsr())) {
            return null;
        }
        long ownEpoch = nodes.epochOf(nodeId);
        return ownEpoch == NodeEpochs.NOT_ELIGIBLE
                ? null
                : propose(ownEpoch, leader, followers, nowMs);
    }

    private boolean needsChange(LeaderReplica leader, FollowerProgress[] followers, long nowMs) {
        boolean changed = false;
        for (var follower : followers) {
            changed |= belongsInIsr(leader, follower, nowMs) != follower.inIsr();
        }
        return changed;
    }

    private boolean belongsInIsr(LeaderReplica leader, FollowerProgress follower, long nowMs) {
        long epoch = nodes.epochOf(follower.node);
        if (epoch == NodeEpochs.NOT_ELIGIBLE) {
            return false;
        }
        if (follower.inIsr()) {
            return leader.staysInSync(follower, nowMs);
        }
        if (hasMinIsr() && nodes.isExcludedFromIsr(follower.node, image.isr().size())) {
            return false;
        }
        // A follower that is too slow to stay in the ISR would be removed again immediately.
        return leader.isSameIncarnation(follower, epoch)
                && leader.mayJoin(follower)
                && leader.keepsUp(follower, nowMs);
    }

    private ProposeIsr propose(
            long ownEpoch, LeaderReplica leader, FollowerProgress[] followers, long nowMs) {
        var members = new ArrayList<IsrMember>(followers.length + 1);
        for (int node : image.replicas()) {
            if (node == nodeId) {
                members.add(new IsrMember(nodeId, ownEpoch));
                continue;
            }
            for (var follower : followers) {
                if (follower.node == node && belongsInIsr(leader, follower, nowMs)) {
                    members.add(new IsrMember(node, nodes.epochOf(node)));
                    follower.onProposed();
                }
            }
        }
        pendingId = ++lastProposalId;
        pendingSinceMs = nowMs;
        return new ProposeIsr(
                pendingId, image.leaderEpoch(), image.partitionEpoch(), List.copyOf(members));
    }
}
