package io.moldau.chaos.differential;

/// Times of records, which both clusters get alike, and times that they take from their clocks.
///
/// @param originMs of the sequence; its records are of the minutes after it
record Times(long originMs) {
    private static final long SPAN_MS = 600_000;
    private static final double HOUR_MS = 3_600_000;

    String tell(long timeMs) {
        if (timeMs < originMs) {
            return Long.toString(timeMs); // -1 and the like.
        }
        if (timeMs < originMs + SPAN_MS) {
            return "T+" + (timeMs - originMs);
        }
        if (timeMs == Long.MAX_VALUE) {
            return "(never)";
        }
        // Token lifetimes are drawn in whole hours, so rounding removes the duration of the run.
        long hours = Math.round((timeMs - System.currentTimeMillis()) / HOUR_MS);
        return hours > 0 ? "(in " + hours + " h)" : "(a time)";
    }
}
