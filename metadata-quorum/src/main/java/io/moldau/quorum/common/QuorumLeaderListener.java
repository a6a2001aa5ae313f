package io.moldau.quorum.common;

/// Receives changes of the quorum leader.
@FunctionalInterface
public interface QuorumLeaderListener {
    /// Called when the leader changes, or when this node becomes or ceases to be the leader. Calls
    /// are serialized on a separate thread. A listener may block, but that delays later
    /// notifications.
    ///
    /// @param term the Raft term
    /// @param leaderNodeId -1 if this node knows of no leader
    /// @param isLocalLeader true if this node is the leader and has applied all entries that
    ///   earlier leaders committed
    void onLeaderChanged(long term, int leaderNodeId, boolean isLocalLeader);
}
