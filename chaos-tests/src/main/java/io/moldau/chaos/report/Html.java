package io.moldau.chaos.report;

import java.util.Locale;

/// Formats text, counts and times for the report.
final class Html {
    private static final long MILLI = 1_000_000L;
    private static final long SECOND = 1_000_000_000L;
    private static final long MINUTE = 60 * SECOND;

    private Html() {}

    static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    /// Formats a count with narrow spaces as thousands separators.
    static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count).replace(',', '\u202f');
    }

    /// Formats a duration in a unit that suits its magnitude.
    static String duration(long nanos) {
        if (nanos < SECOND) {
            return Math.round((double) nanos / MILLI) + " ms";
        }
        if (nanos < 2 * MINUTE) {
            return String.format(Locale.ROOT, "%.1f s", (double) nanos / SECOND);
        }
        if (nanos < 120 * MINUTE) {
            return String.format(
                    Locale.ROOT, "%s min %02d s", nanos / MINUTE, nanos % MINUTE / SECOND);
        }
        return String.format(
                Locale.ROOT, "%s h %02d min", nanos / (60 * MINUTE), nanos / MINUTE % 60);
    }

    /// Formats the time since the start of the run as `m:ss` or `h:mm:ss`.
    static String elapsedTime(long nanos) {
        long seconds = nanos / SECOND;
        long minutes = seconds / 60;
        return minutes < 60
                ? String.format(Locale.ROOT, "%s:%02d", minutes, seconds % 60)
                : String.format(
                        Locale.ROOT, "%s:%02d:%02d", minutes / 60, minutes % 60, seconds % 60);
    }
}
