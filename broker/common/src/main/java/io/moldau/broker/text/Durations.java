package io.moldau.broker.text;

import java.math.BigDecimal;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses durations with units, such as `90s`, `1.5h` and `1d12h`.
///
/// Units are lower case, because `M` could be minutes or months. Months and years have no fixed
/// length, and so no unit.
public final class Durations {
    /// The units, for messages.
    public static final String UNITS = "ms, s, min, h, d or w";

    private static final Map<String, Long> UNIT_MS =
            Map.of(
                    "ms", 1L,
                    "s", 1_000L,
                    "m", 60_000L,
                    "min", 60_000L,
                    "h", 3_600_000L,
                    "d", 86_400_000L,
                    "w", 604_800_000L);
    private static final Pattern PART = Pattern.compile("\\G(\\d{1,19}(?:\\.\\d{1,9})?) ?([a-z]+)");

    private Durations() {}

    /// Returns the exact number of milliseconds, or empty if the text is not a duration. The units
    /// must be in descending order.
    public static Optional<BigDecimal> parseMs(String text) {
        var totalMs = BigDecimal.ZERO;
        long previousUnitMs = Long.MAX_VALUE;
        var part = PART.matcher(text);
        while (part.find()) {
            var unitMs = UNIT_MS.get(part.group(2));
            if (unitMs == null || unitMs >= previousUnitMs) {
                break;
            }
            totalMs =
                    totalMs.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMs)));
            if (part.end() == text.length()) {
                return Optional.of(totalMs);
            }
            previousUnitMs = unitMs;
        }
        return Optional.empty();
    }
}
