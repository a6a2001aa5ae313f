/// Runs Kafka's unmodified command-line tools against the broker.
///
/// The package contains a runner for the tools of any Kafka release, scripts with the output
/// recorded from Kafka 4.3.1, and the tests that compare the two. The tests use `chaos.run`,
/// processes and kafka-clients.
package io.moldau.chaos.tools;
