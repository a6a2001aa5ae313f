package io.moldau.quorum;

import io.moldau.quorum.common.LeadershipNotifier;
import io.moldau.quorum.replication.ObserverFeed;
import io.moldau.quorum.submit.AppliedIndex;
import io.moldau.quorum.submit.CommandSubmitter;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/// The components that the state machine notifies.
record StateMachineContext(
        PublishedState published,
        QuorumFailure failure,
        CommandSubmitter submitter,
        AppliedIndex applied,
        LeadershipNotifier leadership,
        ObserverFeed observers,
        LifecycleListener lifecycle) {

    /// Receives events that may change this node's membership in the quorum.
    interface LifecycleListener {
        void onMembershipCommitted(RaftConfigurationProto membership);

        /// Called when an entry without commands, such as a new configuration, has been committed.
        void onCommitted();

        /// Called when Ratis has shut down on this node.
        ///
        /// @param removed true if the other nodes reported that this node is no longer a member
        void onShutdown(boolean removed);
    }
}
