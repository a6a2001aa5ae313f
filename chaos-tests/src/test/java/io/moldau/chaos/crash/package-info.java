/// Tests that kill a single broker with `kill -9` under load and check its recovery.
///
/// The tests use `chaos.run`, `chaos.load` and kafka-clients.
package io.moldau.chaos.crash;
