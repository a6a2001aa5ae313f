/// The end-to-end comparison with Apache Kafka that `benchmarks/compare` runs.
///
/// `WorkloadRunner` starts a `Cluster` of each system in turn and runs each `Workload` against it.
/// `Alternation` instead lets running clusters take turns, and `Ratio` compares its paired rounds.
/// Workloads use only the Kafka Java client, and broker CPU time is read from the operating system,
/// so both systems are measured in the same way. `Report` renders the results.
package io.moldau.benchmarks.compare;
