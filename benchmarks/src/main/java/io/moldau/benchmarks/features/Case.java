package io.moldau.benchmarks.features;

import org.jspecify.annotations.NullMarked;

/// One use of a feature, such as a command or a request.
///
/// @param name unique among all suites, such as `topics list`
/// @param unit what the sizes count, in the plural
@NullMarked
record Case(String name, String unit, int smallSize, int usualSize, Action action, Peer peer) {
    /// Prepares the input, times one operation with its [Trial], and verifies the result.
    interface Action {
        void run(Trial trial) throws Exception;
    }

    int size(Scale scale) {
        return switch (scale) {
            case SMALL -> smallSize;
            case USUAL -> usualSize;
            case TENFOLD -> Math.multiplyExact(usualSize, 10);
        };
    }
}
