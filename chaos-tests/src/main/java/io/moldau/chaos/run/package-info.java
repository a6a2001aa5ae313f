/// Runs brokers as real processes for the acceptance tests and the fault injection harness: single
/// brokers, local clusters behind proxies, and external clusters that are controlled by shell
/// commands. It also monitors them through Kafka's admin client and `/proc`.
///
/// The package never runs a broker in this process, so any executable that accepts the same command
/// line and implements the Kafka protocol can be tested.
@NullMarked
package io.moldau.chaos.run;

import org.jspecify.annotations.NullMarked;
