package io.moldau.broker.records.value;

import static io.moldau.broker.records.value.CodecException.quote;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads dates and times in ISO 8601, and in the other spellings that leave one meaning.
@NullMarked
public final class Times {
    private static final int CHARS_MAX = 80;
    private static final int MONTHS = 12;

    /// Each 0 stands for a digit.
    private static final String PLAIN = "0000-00-00T00:00:00.000000000";

    private static final int PLAIN_SECONDS_END = PLAIN.indexOf('.');

    private static final String CLOCK =
            "(?<hour>\\d{1,2}):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?(?: ?(?<half>[AP])M)?";
    private static final Pattern TIME = Pattern.compile(CLOCK);
    private static final Pattern DATE_AND_TIME =
            Pattern.compile(
                    "(?<date>.+?)(?:(?:T|,? +)"
                            + CLOCK
                            + " ?(?<zone>Z|UTC|GMT|[+-]\\d\\d(?::?\\d\\d(?::\\d\\d)?)?)?)?");

    private static final Pattern YEAR_FIRST =
            Pattern.compile("([+-]?\\d{4,9})([-/.])(\\d{1,2})\\2(\\d{1,2})");

    /// In these centuries, no such number is also a date that ends with its year.
    private static final Pattern COMPACT = Pattern.compile("((?:19|2[01])\\d\\d)(\\d\\d)(\\d\\d)");

    private static final Pattern YEAR_LAST =
            Pattern.compile("(\\d{1,2})([-/.])(\\d{1,2})\\2(\\d{4})");
    private static final Pattern DAY_AND_NAME =
            Pattern.compile("(?<day>\\d{1,2})[- ](?<month>[A-Z]{3,9})\\.?[- ](?<year>\\d{4})");
    private static final Pattern NAME_AND_DAY =
            Pattern.compile("(?<month>[A-Z]{3,9})\\.? (?<day>\\d{1,2}),? (?<year>\\d{4})");

    private Times() {}

    /// @throws CodecException if the text is not of that kind, or is ambiguous
    public static TimeValue parse(TimeValue.Kind kind, String text) {
        return parse(kind, text, false);
    }

    /// Reads any point in time. A date is its midnight, and the default zone is UTC.
    public static TimeValue parseInstant(String text) {
        return parse(TimeValue.Kind.TIMESTAMP, text, true);
    }

    private static TimeValue parse(TimeValue.Kind kind, String original, boolean defaultsToUtc) {
        var plain = kind == TimeValue.Kind.TIMESTAMP ? plainInstant(original) : null;
        if (plain != null) {
            return plain;
        }
        var text = original.replaceAll("[\u00a0\u202f]", " ").strip().toUpperCase(Locale.ROOT);
        try {
            var value =
                    text.length() > CHARS_MAX
                            ? null
                            : switch (kind) {
                                case DURATION -> duration(text);
                                case TIME_OF_DAY -> timeOfDay(text);
                                case DATE, LOCAL_TIMESTAMP, TIMESTAMP ->
                                        dateAndTime(kind, text, defaultsToUtc);
                            };
            if (value != null) {
                return value;
            }
        } catch (DateTimeException | ArithmeticException _) {
            // Reported below.
        }
        throw new CodecException(
                "%s is not a valid %s."
                        .formatted(
                                quote(original),
                                switch (kind) {
                                    case DATE -> "date; write it like 2026-01-31";
                                    case TIME_OF_DAY -> "time of day; write it like 12:00:00";
                                    case LOCAL_TIMESTAMP ->
                                            "time without a zone; write it like 2026-01-31T12:00:00";
                                    case TIMESTAMP ->
                                            "time; write a time with its zone, like 2026-01-31T12:00:00Z";
                                    case DURATION -> "duration; write it like 1.5s";
                                }));
    }

    /// Reads the form in which times are printed, without patterns. Returns null for any other
    /// text, and for an invalid time.
    private static @Nullable TimeValue plainInstant(String text) {
        int end = text.length() - 1;
        if (end < PLAIN_SECONDS_END
                || end == PLAIN_SECONDS_END + 1
                || end > PLAIN.length()
                || text.charAt(end) != 'Z') {
            return null;
        }
        int nanos = 0;
        for (int i = 0; i < PLAIN.length(); i++) {
            char c = i < end ? text.charAt(i) : PLAIN.charAt(i);
            if (PLAIN.charAt(i) == '0' ? c < '0' || c > '9' : c != PLAIN.charAt(i)) {
                return null;
            }
            nanos = i > PLAIN_SECONDS_END ? 10 * nanos + c - '0' : 0;
        }
        try {
            var time =
                    LocalDateTime.of(
                            Integer.parseInt(text, 0, 4, 10),
                            Integer.parseInt(text, 5, 7, 10),
                            Integer.parseInt(text, 8, 10, 10),
                            Integer.parseInt(text, 11, 13, 10),
                            Integer.parseInt(text, 14, 16, 10),
                            Integer.parseInt(text, 17, 19, 10),
                            nanos);
            return TimeValue.of(TimeValue.Kind.TIMESTAMP, time.toInstant(ZoneOffset.UTC));
        } catch (DateTimeException _) {
            return null;
        }
    }

    private static @Nullable TimeValue duration(String text) {
        return text.matches("-?\\d{1,18}(\\.\\d{1,9})?S")
                ? new TimeValue(TimeValue.Kind.DURATION, Duration.parse("PT" + text))
                : null;
    }

    private static @Nullable TimeValue timeOfDay(String text) {
        var parts = TIME.matcher(text);
        return parts.matches()
                ? new TimeValue(
                        TimeValue.Kind.TIME_OF_DAY, Duration.ofNanos(clock(parts).toNanoOfDay()))
                : null;
    }

    private static @Nullable TimeValue dateAndTime(
            TimeValue.Kind kind, String text, boolean defaultsToUtc) {
        var parts = DATE_AND_TIME.matcher(text);
        var date = parts.matches() ? date(parts.group("date")) : null;
        if (date == null) {
            return null;
        }
        var time = parts.group("hour") == null ? LocalTime.MIDNIGHT : clock(parts);
        var zone = parts.group("zone");
        if ((!defaultsToUtc && (zone != null) != (kind == TimeValue.Kind.TIMESTAMP))
                || (kind == TimeValue.Kind.DATE && !time.equals(LocalTime.MIDNIGHT))) {
            return null;
        }
        var offset = zone == null || zone.matches("UTC|GMT") ? ZoneOffset.UTC : ZoneOffset.of(zone);
        return TimeValue.of(kind, date.atTime(time).toInstant(offset));
    }

    private static LocalTime clock(MatchResult parts) {
        int hour = number(parts.group("hour"));
        var half = parts.group("half");
        if (half != null && (hour < 1 || hour > 12)) {
            throw new DateTimeException("not an hour of a half day");
        }
        var fraction = parts.group("fraction");
        return LocalTime.of(
                half == null ? hour : hour % 12 + (half.equals("P") ? 12 : 0),
                number(parts.group("minute")),
                number(parts.group("second")),
                fraction == null ? 0 : number(fraction + "0".repeat(9 - fraction.length())));
    }

    private static @Nullable LocalDate date(String text) {
        var parts = YEAR_FIRST.matcher(text);
        if (parts.matches()) {
            return LocalDate.of(
                    number(parts.group(1)), number(parts.group(3)), number(parts.group(4)));
        }
        if (parts.usePattern(COMPACT).matches()) {
            return LocalDate.of(
                    number(parts.group(1)), number(parts.group(2)), number(parts.group(3)));
        }
        if (parts.usePattern(YEAR_LAST).matches()) {
            int first = number(parts.group(1));
            int second = number(parts.group(3));
            // No country puts the month first in a date with points.
            boolean isDayFirst = parts.group(2).equals(".") || first > MONTHS;
            if (!isDayFirst && second <= MONTHS && first != second) {
                throw new CodecException(
                        "%s is ambiguous, because the day or the month may be first. Write it like 2026-01-31."
                                .formatted(quote(text)));
            }
            return LocalDate.of(
                    number(parts.group(4)),
                    isDayFirst ? second : first,
                    isDayFirst ? first : second);
        }
        if (parts.usePattern(DAY_AND_NAME).matches() || parts.usePattern(NAME_AND_DAY).matches()) {
            for (var month : Month.values()) {
                if (month.name().startsWith(parts.group("month"))) {
                    return LocalDate.of(
                            number(parts.group("year")), month, number(parts.group("day")));
                }
            }
        }
        return null;
    }

    private static int number(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }
}
