package io.moldau.broker.coordinator;

/// The coordinator-specific callbacks of [Slots]: loading state from the store, handling timers,
/// and resigning. They are called on the coordinator shard's serial executor.
public interface Protocol<S extends Slot> {
    /// Loads the state of `id` from the store, or creates it if the store has none.
    S restore(String id, int coordinatorEpoch);

    /// Called when the entry's timer fires, which may be earlier than its current deadline.
    void onTime(S slot);

    /// Called when another node has become the coordinator or this node shuts down. Must fail all
    /// pending requests.
    void onResigned(S slot);

    /// Creates the exception for a request whose id another node coordinates.
    RuntimeException elsewhere(String id);
}
