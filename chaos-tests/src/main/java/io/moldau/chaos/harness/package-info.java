/// The harness behind `moldau chaos run`. It starts a cluster and a workload, injects faults,
/// checks the history, and produces the progress output, the report and the exit status.
///
/// It uses all other `chaos` packages except the simulator.
@NullMarked
package io.moldau.chaos.harness;

import org.jspecify.annotations.NullMarked;
