package io.moldau.benchmarks;

/// The log implementation that a benchmark measures.
public enum LogImplementation {
    MOLDAU,
    KAFKA
}
