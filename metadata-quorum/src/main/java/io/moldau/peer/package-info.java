/// The transport between the nodes of a cluster: one port and one gRPC server per node, one
/// connection to each other node, and optional mutual TLS and shared-secret authentication.
///
/// This package contains only the sockets and their configuration. The quorum, the controller and
/// record replication each register their own gRPC services.
@NullMarked
package io.moldau.peer;

import org.jspecify.annotations.NullMarked;
