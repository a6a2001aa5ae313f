package io.moldau.peer;

/// The result of a TCP connection attempt to a node's inter-node port.
public enum ProbeResult {
    /// A process is listening on the port.
    CONNECTED,
    /// The host refused the connection: the process has terminated.
    REFUSED,
    /// No response within the timeout. The node may be down, partitioned or unresponsive.
    TIMED_OUT
}
