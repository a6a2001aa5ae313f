/// Forms a cluster without a manual format step: nodes discover each other, join an existing
/// cluster, or agree on the node that bootstraps a new one.
///
/// [ClusterDiscovery][io.moldau.quorum.bootstrap.ClusterDiscovery] is a pure state machine that
/// turns discovery responses into a result. The other classes make the gRPC calls, admit new
/// members and persist the membership. The node uses this package before and after it starts its
/// quorum replica.
@NullMarked
package io.moldau.quorum.bootstrap;

import org.jspecify.annotations.NullMarked;
