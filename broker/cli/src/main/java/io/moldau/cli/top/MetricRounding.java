package io.moldau.cli.top;

import org.jspecify.annotations.Nullable;

/// Rounds metric values for both the screen and JSON. Missing and non-finite values become null.
final class MetricRounding {
    private static final double TENTHS = 10;

    private MetricRounding() {}

    static @Nullable Object toInteger(@Nullable Double value) {
        return value == null || !Double.isFinite(value) ? null : (Object) Math.round(value);
    }

    /// Rounds to one decimal place, so that a low rate is not shown as zero.
    static @Nullable Object toTenths(@Nullable Double value) {
        return value == null || !Double.isFinite(value)
                ? null
                : (Object) (Math.round(value * TENTHS) / TENTHS);
    }
}
