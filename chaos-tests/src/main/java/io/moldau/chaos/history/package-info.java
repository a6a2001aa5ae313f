/// The history of client operations, with one EDN map per line. Workloads write it, and the
/// checkers of this project or other tools read it.
///
/// ```
/// {:index 0, :time 1000000, :process 0, :type :invoke, :f :send, :value [[:send 1 7]]}
/// {:index 1, :time 3000000, :process 0, :type :ok, :f :send, :value [[:send 1 [0 7]]]}
/// ```
///
/// The format is that of Jepsen's Kafka workload.
@NullMarked
package io.moldau.chaos.history;

import org.jspecify.annotations.NullMarked;
