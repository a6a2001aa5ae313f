package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.world.Luck;

/// The timeouts of a simulated group.
///
/// @param sessionTimeoutMs a member is removed after this long without a heartbeat
/// @param heartbeatMs the heartbeat interval
/// @param rebalanceTimeoutMs the time that a member has to complete a rebalance
record Pace(int sessionTimeoutMs, int heartbeatMs, int rebalanceTimeoutMs) {

    static Pace of(Luck luck) {
        int sessionMs = (int) luck.between(200, 900);
        int heartbeatMs = Math.max(30, sessionMs / 6);
        // A member that learns of a rebalance from its next heartbeat can still rejoin in time.
        int rebalanceMs = (int) (2L * heartbeatMs + luck.between(100, 700));
        return new Pace(sessionMs, heartbeatMs, rebalanceMs);
    }
}
