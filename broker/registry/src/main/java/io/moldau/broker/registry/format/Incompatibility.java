package io.moldau.broker.registry.format;

import org.jspecify.annotations.NullMarked;

/// A reason why a reader cannot read all data of a writer.
///
/// @param location the field, as a path
/// @param rule a sentence about "the reader" and "the writer"
@NullMarked
public record Incompatibility(String location, String rule) {
    /// A check may stop after this many.
    public static final int REPORTED_MAX = 10;

    private static final int LOCATION_CHARS_MAX = 200;

    /// Appends to a location, and keeps its end if it is long.
    public static String within(String location, String suffix) {
        var path = location + suffix;
        return path.length() <= LOCATION_CHARS_MAX
                ? path
                : "..." + path.substring(path.length() - LOCATION_CHARS_MAX);
    }
}
