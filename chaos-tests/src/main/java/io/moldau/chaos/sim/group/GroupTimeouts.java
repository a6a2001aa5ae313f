package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.world.SimRandom;

/// The timeouts of a simulated group.
///
/// @param sessionTimeoutMs a member is removed after this long without a heartbeat
/// @param heartbeatMs the heartbeat interval
/// @param rebalanceTimeoutMs the time that a member has to complete a rebalance
record GroupTimeouts(int sessionTimeoutMs, int heartbeatMs, int rebalanceTimeoutMs) {

    static GroupTimeouts of(SimRandom random) {
        int sessionMs = (int) random.between(200, 900);
        int heartbeatMs = Math.max(30, sessionMs / 6);
        // A member that learns of a rebalance from its next heartbeat can still rejoin in time.
        int rebalanceMs = (int) (2L * heartbeatMs + random.between(100, 700));
        return new GroupTimeouts(sessionMs, heartbeatMs, rebalanceMs);
    }
}
