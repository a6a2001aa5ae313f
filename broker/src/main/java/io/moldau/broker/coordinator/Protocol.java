package io.moldau.broker.coordinator;

/// What is plugged into [Slots]: how a core comes from the store, and what it does when time has
/// passed or its seat has gone. Called by tasks of the strand.
public interface Protocol<S extends Slot> {
    /// The core as the store knows it, or a new one.
    S restore(String id, int coordinatorEpoch);

    /// The time has come that the core asked to be woken at, or an earlier one.
    void onTime(S slot);

    /// Another node coordinates it, or this one stops: sends away whoever waits.
    void onResigned(S slot);

    /// For who asks for an id that another node coordinates.
    RuntimeException elsewhere(String id);
}
