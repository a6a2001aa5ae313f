package io.moldau.metadata;

import io.moldau.metadata.backup.Backups;
import io.moldau.proto.tiering.Claim;
import io.moldau.proto.tiering.StoreState;
import java.util.Comparator;
import java.util.List;

/// What an image says about the ownership of the cluster's objects; see `store.proto`.
public record StoreClaims(ClusterImage image) {
    public StoreState state() {
        return image.tieredLogs().state().getStore();
    }

    /// Returns true if the store may have objects of this cluster other than claims, or is about to
    /// get some. After a move, only the claim tells the nodes which store is the current one.
    public boolean isStoreInUse() {
        var backups = image.backups().state();
        return !image.tieredLogs().topics().isEmpty()
                || image.tieredLogs().state().getDroppedPrefixesCount() > 0
                || backups.getLastNumber() > 0
                || backups.hasRequest()
                || state().hasMove()
                || state().hasCompletedMove();
    }

    public long lastSequence() {
        var proposed = state().getProposedList();
        return proposed.isEmpty() ? 0 : proposed.getLast().getSequence();
    }

    public long writtenSequence() {
        return state().getWritten().getSequence();
    }

    /// Returns the first claim that is proposed after all changes in this image.
    public long coveringSequence() {
        return lastSequence() + (state().getChanged() ? 1 : 0);
    }

    /// Returns true if an object with this name must be that of another cluster, given that the
    /// image is not older than the object.
    public boolean isForeign(Claim listed) {
        var proposed = state().getProposedList();
        return (proposed.isEmpty() || listed.getSequence() >= proposed.getFirst().getSequence())
                && proposed.stream().noneMatch(claim -> hasSameName(claim, listed));
    }

    public static boolean hasSameName(Claim first, Claim second) {
        return first.getSequence() == second.getSequence() && first.getNonce() == second.getNonce();
    }

    /// Returns true if the claim is current, and was proposed after the node's registration. No
    /// copy of the cluster from before that registration has such a claim.
    public boolean covers(Claim claim, int nodeId) {
        var node = image.node(nodeId);
        return state().hasWritten()
                && claim.getSequence() >= Math.max(1, state().getFirstSequence())
                && node != null
                && claim.getNodeEpoch() >= node.nodeEpoch();
    }

    /// Returns the backups that may need segments which a previous owner has committed.
    public Backups foreignBackups() {
        return new Backups(
                image.backups().byNumber().headMap(state().getForeignBackup(), true),
                image.backups().state());
    }

    public boolean coversLiveBrokers() {
        return liveBrokers().stream().allMatch(node -> covers(state().getWritten(), node.id()));
    }

    /// Returns the live broker that has been registered longest, or -1. It has the first turn to
    /// write a claim, because a node that has just started may have been given another store.
    public int oldestBroker() {
        return oldestBrokers(1).stream().findFirst().orElse(-1);
    }

    public List<Integer> oldestBrokers(int count) {
        return liveBrokers().stream()
                .sorted(Comparator.comparingLong(NodeImage::nodeEpoch))
                .limit(count)
                .map(NodeImage::id)
                .toList();
    }

    /// Returns the live brokers that are not ready in the current pause of a move.
    public List<Integer> awaitedBrokers() {
        var move = state().getMove();
        return liveBrokers().stream()
                .filter(node ->
                        move.getPaused()
                                && !move.getReadyNodeEpochsList().contains(node.nodeEpoch()))
                .map(NodeImage::id)
                .sorted()
                .toList();
    }

    private List<NodeImage> liveBrokers() {
        return image.brokers().stream().filter(node -> !node.fenced()).toList();
    }
}
