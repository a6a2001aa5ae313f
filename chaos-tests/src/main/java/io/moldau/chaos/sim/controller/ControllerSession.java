package io.moldau.chaos.sim.controller;

import io.moldau.quorum.controller.ControllerEffect.Reason;

/// The node's side of a session, which receives the controller's notifications.
interface ControllerSession {
    void onControllerGone();

    void onClosed(long ended, Reason reason);

    /// @param waiting the number of partitions whose leadership has not been moved yet
    void onProgress(int waiting);
}
