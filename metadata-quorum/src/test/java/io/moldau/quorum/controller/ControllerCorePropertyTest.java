package io.moldau.quorum.controller;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class ControllerCorePropertyTest {
    /// After any sequence of faults has ended, exactly the crashed and hung nodes are fenced.
    /// During the faults, no node that has a session and sends heartbeats is fenced, see
    /// [ControllerSimulation].
    @Property(tries = 300)
    void fencesExactlyTheUnavailableNodes(@ForAll long seed) {
        var simulation = new ControllerSimulation(seed);
        simulation.begin();
        for (int i = 0; i < 1_000; i++) {
            simulation.injectFault();
            simulation.advance();
        }

        simulation.stopFaults();
        for (int i = 0; i < 200; i++) {
            simulation.advance();
        }

        for (int node = 1; node <= ControllerSimulation.NODES; node++) {
            assertThat(simulation.isFencedIffUnavailable(node)).as("node %s", node).isTrue();
        }
    }
}
