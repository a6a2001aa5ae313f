/// Lets the node that received a request of the admin API act for the whole cluster.
///
/// A user's action is a Kafka request, which passes the authorizer, the limits, the quotas and the
/// handler of the responsible node. State that the Kafka protocol does not expose is read with a
/// [NodeQuery]. Both reach other nodes through the inter-node port.
@NullMarked
package io.moldau.broker.admin.cluster;

import org.jspecify.annotations.NullMarked;
