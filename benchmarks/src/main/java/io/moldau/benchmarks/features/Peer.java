package io.moldau.benchmarks.features;

import org.jspecify.annotations.NullMarked;

/// What a case is compared with.
///
/// @param isFloor true if the action does only what no implementation can avoid, and false if it is
///   the tool that a user would otherwise pick
@NullMarked
record Peer(String name, boolean isFloor, Trial.Action action) {
    static Peer tool(String name, Trial.Action action) {
        return new Peer(name, /* isFloor= */ false, action);
    }

    static Peer floor(String name, Trial.Action action) {
        return new Peer(name, /* isFloor= */ true, action);
    }
}
