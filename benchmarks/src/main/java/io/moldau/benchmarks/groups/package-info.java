/// Load tests for consumer groups (KIP-848): [GroupLoad] measures their cost to a running broker,
/// and [GroupPauses] measures how long rebalances interrupt consumption.
///
/// They use only Kafka's client and message classes and connect over the network, so they can
/// measure any broker. CONTRIBUTING.md has the commands that run them.
@NullMarked
package io.moldau.benchmarks.groups;

import org.jspecify.annotations.NullMarked;
