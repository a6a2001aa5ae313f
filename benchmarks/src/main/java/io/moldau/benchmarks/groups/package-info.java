/// [LargeStateLoad] measures nodes with many groups, offsets and transactions. It starts its own
/// Moldau nodes, and uses only Kafka's client and message classes. `benchmarks/large-state` runs
/// it.
@NullMarked
package io.moldau.benchmarks.groups;

import org.jspecify.annotations.NullMarked;
