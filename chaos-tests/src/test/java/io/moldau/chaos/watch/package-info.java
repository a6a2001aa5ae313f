/// Monitoring tests: alerts, dashboards and consumer lag.
///
/// A real Prometheus scrapes real nodes. The tests use `chaos.run`, `chaos.load`, the admin view of
/// `chaos.cluster`, kafka-clients and an in-process node.
package io.moldau.chaos.watch;
