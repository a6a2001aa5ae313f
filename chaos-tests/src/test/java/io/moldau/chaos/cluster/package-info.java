/// Tests of multi-process clusters: bootstrap, failover, rolling restarts and expansion.
///
/// The tests use `chaos.run`, `chaos.load` and kafka-clients.
package io.moldau.chaos.cluster;
