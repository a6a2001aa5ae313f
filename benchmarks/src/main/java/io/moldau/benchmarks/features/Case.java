package io.moldau.benchmarks.features;

import org.jspecify.annotations.NullMarked;

/// One use of a feature, such as a command or a request.
///
/// @param name unique among all suites, such as `topics list`
/// @param unit what the sizes count, in the plural
@NullMarked
record Case(
        String name, String unit, int smallSize, int usualSize, Trial.Action action, Peer peer) {
    int size(Scale scale) {
        return switch (scale) {
            case SMALL -> smallSize;
            case USUAL -> usualSize;
            case TENFOLD -> Math.multiplyExact(usualSize, 10);
        };
    }
}
