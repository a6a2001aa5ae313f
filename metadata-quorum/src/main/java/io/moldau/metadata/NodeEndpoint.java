package io.moldau.metadata;

import org.apache.kafka.common.security.auth.SecurityProtocol;

/// The address at which clients reach one listener of a node.
///
/// @param host the advertised host; if empty, responses contain the address that the client
///   connected to
/// @param port the advertised port, or else the bound port
public record NodeEndpoint(
        String listener, String host, int port, SecurityProtocol securityProtocol) {
    /// The name of the only endpoint of a controller-only node, which is its inter-node port.
    /// Client listeners have upper-case names, so this endpoint is never returned to a client.
    public static final String CONTROLLER_ONLY = "controller";
}
