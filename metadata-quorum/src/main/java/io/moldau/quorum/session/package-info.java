/// Sessions between each node and the controller, which carry heartbeats and detect failures. They
/// correspond to Kafka's BrokerRegistration and BrokerHeartbeat requests.
///
/// [NodeSession][io.moldau.quorum.session.NodeSession] is the node's side: it registers the node
/// and keeps a session with the current quorum leader.
/// [SessionHost][io.moldau.quorum.session.SessionHost] is the controller's side. The remaining
/// classes carry sessions over gRPC and run the controller.
@NullMarked
package io.moldau.quorum.session;

import org.jspecify.annotations.NullMarked;
