package io.moldau.chaos.sim.controller;

import io.moldau.quorum.controller.ControllerEffect.Reason;

/// The node's side of a session, which receives the controller's notifications.
interface ControllerSession {
    void onControllerChanged();

    void onClosed(long sessionId, Reason reason);

    /// @param remainingPartitions the number of partitions whose leadership has not been moved yet
    void onShutdownProgress(int remainingPartitions);
}
