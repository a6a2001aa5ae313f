package io.moldau.chaos.differential;

/// Formats timestamps so that they can be compared: record timestamps, which are the same on both
/// clusters, and timestamps that a broker takes from its clock.
///
/// @param originMs the base of the sequence's record timestamps, which are in the ten minutes after
///   it
record SequenceTimestamps(long originMs) {
    private static final long SPAN_MS = 600_000;
    private static final double HOUR_MS = 3_600_000;

    String format(long timeMs) {
        if (timeMs < originMs) {
            return Long.toString(timeMs); // A sentinel such as -1.
        }
        if (timeMs < originMs + SPAN_MS) {
            return "T+" + (timeMs - originMs);
        }
        if (timeMs == Long.MAX_VALUE) {
            return "(never)";
        }
        // Token lifetimes are whole hours, so rounding removes the duration of the run.
        long hours = Math.round((timeMs - System.currentTimeMillis()) / HOUR_MS);
        return hours > 0 ? "(in " + hours + " h)" : "(a time)";
    }
}
