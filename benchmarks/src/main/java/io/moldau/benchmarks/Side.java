package io.moldau.benchmarks;

/// The log implementation that a benchmark measures.
public enum Side {
    MOLDAU,
    KAFKA
}
