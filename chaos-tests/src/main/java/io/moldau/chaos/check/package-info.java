/// Checks client histories for anomalies, and implements `moldau chaos check`. An anomaly has the
/// same name as in Jepsen's Kafka workload, if that workload defines it.
///
/// A history is streamed and never held in memory. The first pass checks it, and a second pass
/// collects excerpts for the anomalies.
///
/// The anomaly names are from Jepsen's reports on Redpanda 21.10.1 and Bufstream 0.1.
@NullMarked
package io.moldau.chaos.check;

import org.jspecify.annotations.NullMarked;
