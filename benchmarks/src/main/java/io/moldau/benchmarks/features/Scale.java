package io.moldau.benchmarks.features;

import org.jspecify.annotations.NullMarked;

/// The three sizes of a case's input.
@NullMarked
enum Scale {
    SMALL,
    USUAL,
    TENFOLD
}
