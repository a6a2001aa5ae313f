/// Protection of the inter-node port: the policy ([PeerProtectionPolicy]), and the certificates and
/// password that Kafka's controller or inter-broker listener provides for it.
///
/// The handshakes themselves are in `io.moldau.peer`.
@NullMarked
package io.moldau.broker.internode;

import org.jspecify.annotations.NullMarked;
