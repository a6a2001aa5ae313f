/// Load generators that keep running through broker failures and record what was acknowledged.
///
/// The package contains producers, groups that commit offsets, readers that verify the result, and
/// two checkers for the short in-memory histories of integration tests. Long chaos runs write a
/// history file instead, which `chaos.check` checks. The package uses kafka-clients and the anomaly
/// types of `chaos.check`.
package io.moldau.chaos.load;
