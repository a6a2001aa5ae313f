package io.moldau.broker.setting;

import io.moldau.broker.text.Durations;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Converts setting values such as `7d` and `10GiB` to the plain numbers that Kafka's protocol and
/// settings files require.
///
/// The name of a setting states its unit. The values of other settings, and values that are not a
/// number with a suffix, are left for the broker to validate.
public final class SettingUnits {
    private static final Map<String, Long> TIME_UNIT_MS =
            Map.of(
                    "ms",
                    1L,
                    "seconds",
                    1_000L,
                    "secs",
                    1_000L,
                    "minutes",
                    60_000L,
                    "hours",
                    3_600_000L);
    private static final Pattern SIZE_NAME =
            Pattern.compile(
                    ".*\\.(bytes|bytes\\.per\\.(second|node)|(buffer|receive)\\.size|throttled\\.rate)|.*_byte_rate");
    private static final List<String> SIZE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,19}(?:\\.\\d{1,9})?) ?([A-Za-z]+)");

    /// An exponent, as in `1e9`, is not a suffix.
    private static final Pattern HAS_SUFFIX =
            Pattern.compile("[\\d.]++ ?(?![eE][+-]?\\d)[A-Za-z].*");

    private SettingUnits() {}

    /// Returns the settings in the same order, with plain numbers.
    ///
    /// @throws InvalidSettingException a suffix is unknown or ambiguous, or the result is not a
    ///   whole number of the setting's unit
    public static Map<String, String> toPlain(Map<String, String> settings) {
        var plain = new LinkedHashMap<>(settings);
        plain.replaceAll((name, value) ->
                value != null && HAS_SUFFIX.matcher(value.strip()).matches()
                        ? convert(name, value.strip())
                        : value);
        return plain;
    }

    private static String convert(String name, String value) {
        var unit = name.substring(name.lastIndexOf('.') + 1);
        if (TIME_UNIT_MS.containsKey(unit)) {
            return whole(name, value, milliseconds(name, value), TIME_UNIT_MS.get(unit), unit);
        }
        return SIZE_NAME.matcher(name).matches()
                ? whole(name, value, bytes(name, value), 1, "bytes")
                : value;
    }

    private static BigDecimal milliseconds(String name, String value) {
        // A retention of minutes instead of months would delete the records at once.
        if (name.contains("retention") && value.matches("[\\d.]+ ?m")) {
            throw invalid(
                    name,
                    value,
                    "m could mean minutes or months; use min for minutes, or d for days");
        }
        return Durations.parseMs(value)
                .orElseThrow(() ->
                        invalid(
                                name,
                                value,
                                "use a plain number, or a duration in %s, such as 7d"
                                        .formatted(Durations.UNITS)));
    }

    private static BigDecimal bytes(String name, String value) {
        var size = SIZE.matcher(value);
        if (size.matches()) {
            for (int i = 0; i < SIZE_UNITS.size(); i++) {
                if (SIZE_UNITS.get(i).equalsIgnoreCase(size.group(2))) {
                    return new BigDecimal(size.group(1))
                            .multiply(BigDecimal.valueOf(1L << (10 * i)));
                }
            }
        }
        var reason =
                value.matches("(?i)[\\d.]+ ?[KMGT]B?")
                        ? "the unit could be a power of 1000 or of 1024; "
                        : "";
        throw invalid(
                name,
                value,
                reason + "use a plain number, or a size in KiB, MiB, GiB or TiB, such as 10GiB");
    }

    private static String whole(
            String name, String value, BigDecimal amount, long divisor, String unit) {
        try {
            return Long.toString(
                    amount.divide(BigDecimal.valueOf(divisor), 0, RoundingMode.UNNECESSARY)
                            .longValueExact());
        } catch (ArithmeticException _) {
            throw invalid(
                    name,
                    value,
                    "it must be a whole number of %s that fits in 64 bits".formatted(unit));
        }
    }

    private static InvalidSettingException invalid(String name, String value, String reason) {
        return new InvalidSettingException(
                "Invalid value %s for %s: %s.".formatted(value, name, reason));
    }
}
