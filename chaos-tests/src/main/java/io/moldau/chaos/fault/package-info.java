/// Fault injection for a cluster of real processes: the fault kinds, the schedule that is generated
/// from a seed, and the code that injects and reverts each kind.
///
/// The injectors use `chaos.run` for processes, `chaos.proxy` for the network, Kafka's admin
/// client, and the files of stopped nodes.
///
/// The schedule stays within the broker's fault model. It corrupts the disk of at most one node,
/// and only if all replicas are in sync and all earlier corruption has been detected. No other
/// process fault runs until the cluster has recovered.
@NullMarked
package io.moldau.chaos.fault;

import org.jspecify.annotations.NullMarked;
