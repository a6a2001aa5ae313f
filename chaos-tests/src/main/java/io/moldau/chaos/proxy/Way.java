package io.moldau.chaos.proxy;

/// The direction of data on a proxied connection.
enum Way {
    /// From the connecting node to the target.
    FORWARD,
    /// From the target to the connecting node.
    BACKWARD
}
