package io.moldau.quorum;

/// The components that the state machine notifies.
record StateMachineContext(
        PublishedState board,
        Failure failure,
        Submitter submitter,
        AppliedIndex applied,
        Leadership leadership,
        Standing standing) {

    /// Receives events that may change this node's membership in the quorum.
    interface Standing {
        void membershipChanged();

        /// Called when an entry without commands, such as a new configuration, has been committed.
        void committed();

        /// Called when Ratis has shut down on this node.
        ///
        /// @param dismissed true if the other nodes reported that this node is no longer a voter
        void ended(boolean dismissed);
    }
}
