package io.moldau.broker.link.state;

import io.moldau.proto.link.PeerLogin;
import org.jspecify.annotations.NullMarked;

/// What the other cluster has said of its state.
///
/// @param keysProblem why the users have no keys; empty if they do
/// @param serial see `StateSerial` in `state_copy.proto`
@NullMarked
record ReceivedState(ClusterState state, String keysProblem, long serial, PeerLogin login) {
    boolean hasKeys() {
        return keysProblem.isEmpty();
    }
}
