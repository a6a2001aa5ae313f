package io.moldau.quorum.controller;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class ControllerCorePropertyTest {
    /// After any sequence of faults has ended, exactly the crashed and hung nodes are fenced.
    /// During the faults, no node that has a session and sends heartbeats is fenced, see
    /// [ControllerWorld].
    @Property(tries = 300)
    void fencesWhoeverIsAwayAndNoOneElse(@ForAll long seed) {
        var world = new ControllerWorld(seed);
        world.begin();
        for (int i = 0; i < 1_000; i++) {
            world.misfortune();
            world.pass();
        }

        world.calm();
        for (int i = 0; i < 200; i++) {
            world.pass();
        }

        for (int node = 1; node <= ControllerWorld.NODES; node++) {
            assertThat(world.isFencedIffAway(node)).as("node %s", node).isTrue();
        }
    }
}
