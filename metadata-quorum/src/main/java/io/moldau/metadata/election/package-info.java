/// The state and the rules of an election that compares the logs of a partition's replicas.
///
/// It replaces the election of the last known leader when no in-sync or eligible replica is online.
/// See docs/internals/log-comparison.md and KIP-966.
package io.moldau.metadata.election;
