package io.moldau.chaos.proxy;

/// The direction of data on a proxied connection.
enum ProxyDirection {
    /// From the connecting node to the target.
    FORWARD,
    /// From the target to the connecting node.
    BACKWARD
}
