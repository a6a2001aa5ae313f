package io.moldau.broker.link.state;

import org.jspecify.annotations.NullMarked;

/// The connection on which a request of the other cluster has arrived.
///
/// @param principal such as `User:link`
/// @param isConfidential true if it uses TLS or does not leave the machine
@NullMarked
public record PeerConnection(String principal, boolean isConfidential) {}
