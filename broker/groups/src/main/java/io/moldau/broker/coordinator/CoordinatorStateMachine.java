package io.moldau.broker.coordinator;

/// The coordinator-specific callbacks of [CoordinatorRuntime]: loading state from the store,
/// handling timers, and resigning. They are called on the coordinator shard's serial executor.
public interface CoordinatorStateMachine<S extends CoordinatorEntry> {
    /// Loads the state of `id` from the store, or creates it if the store has none.
    S restore(String id, int coordinatorEpoch);

    /// Called when the entry's timer fires, which may be earlier than its current deadline.
    void onTimer(S entry);

    /// Called when another node has become the coordinator or this node shuts down. Must fail all
    /// pending requests.
    void onResigned(S entry);

    /// Creates the exception for a request whose id another node coordinates.
    RuntimeException notCoordinator(String id);
}
