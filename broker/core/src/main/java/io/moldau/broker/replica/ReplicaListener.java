package io.moldau.broker.replica;

import io.moldau.log.PartitionLog;

/// Receives the events of a replica that affect client requests. Called on the replica's shard
/// thread.
public interface ReplicaListener {
    /// Called when the replica has a new role, before that role starts.
    ///
    /// @param wasLeader whether the replica was the leader in its previous role
    void onRoleChanged(boolean wasLeader);

    /// Called when the new role has started and can serve requests.
    void onRoleStarted();

    /// Called when the high watermark has advanced from `previousOffset` to `offset`.
    void onCommitted(long previousOffset, long offset);

    /// Called when the records below [ReplicaLogHandle#ackableEndOffset()] have become durable.
    void onFlushed();

    /// Called when uncommitted bytes were appended by a client or replicated from the leader.
    void onBytesAppended(int bytes);

    /// Called when records were sent to a follower.
    void onBytesSent(int bytes);

    /// Called when the leader's log starts after this follower's. Returns the offset up to which
    /// this replica may delete its records now; [Replica#followLeaderStart()] asks again.
    long onLeaderStartAdvanced(long offset);

    /// Called when the ISR is smaller than `min.insync.replicas`.
    void onUnderMinIsr();

    /// Called when a follower's log end offset or log start offset may have advanced, or a follower
    /// may have left the ISR or ELR.
    void onFollowersChanged();

    /// Called when the log was opened, or taken over from the replica of another shard.
    void onLogOpened(PartitionLog log);

    /// Called when corruption was detected in the log.
    void onLogCorrupted();

    /// Called when the log has failed, just before the role ends.
    void onLogFailed(String reason);
}
