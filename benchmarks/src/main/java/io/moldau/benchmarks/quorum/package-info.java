/// The benchmark of large clusters that `benchmarks/quorum` runs.
///
/// A `QuorumNode` is a node without a broker. A `NodeHost` is a JVM that runs several of them, and
/// is controlled through a `HostProcess`. `LargeQuorumRun` measures one cluster size.
package io.moldau.benchmarks.quorum;
