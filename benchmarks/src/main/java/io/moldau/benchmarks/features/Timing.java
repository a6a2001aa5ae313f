package io.moldau.benchmarks.features;

import org.jspecify.annotations.NullMarked;

/// One measurement.
///
/// @param memoryMib the peak resident memory of a command, or the growth of the nodes' peak
/// @param isCutOff true if the operation was stopped after `seconds`
@NullMarked
record Timing(double seconds, double memoryMib, boolean isCutOff) {}
