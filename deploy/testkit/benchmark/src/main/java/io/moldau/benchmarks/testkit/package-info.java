/// Compares the startup time of the test kit with that of other brokers for application tests. It
/// is not shipped.
package io.moldau.benchmarks.testkit;
