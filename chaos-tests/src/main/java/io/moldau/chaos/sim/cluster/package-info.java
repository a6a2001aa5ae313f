/// The simulated nodes and the cluster that they form.
///
/// Each node runs the production partition, replication and log code ([SimBroker]), and serves
/// consumers through the production request handlers ([SimConsumerEndpoint]). Anything else that
/// runs on a node is a [NodeComponent]. This package uses `broker.api` and the production packages
/// below it, and the lower-level `sim` packages.
@NullMarked
package io.moldau.chaos.sim.cluster;

import org.jspecify.annotations.NullMarked;
