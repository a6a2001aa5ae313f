package io.moldau.cli.common;

import io.moldau.broker.text.Durations;
import java.math.BigDecimal;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.regex.Pattern;

/// A time on the command line, and how it was read.
///
/// @param timestampMs not negative, because ListOffsets gives negative timestamps other meanings
/// @param explanation a sentence that states the instant
public record TimeArgument(long timestampMs, String explanation) {
    private static final Pattern DATE =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:[T ]([\\d:.]+) ?(Z|[+-][\\d:]+)?)?");

    /// Parses a time; one without a zone is in this machine's.
    public static TimeArgument parse(String text) {
        return parse(text, Clock.system(ZoneId.systemDefault()));
    }

    /// @param clock gives the current time, and the zone of a time that has none
    /// @throws CliException the text is invalid or ambiguous
    public static TimeArgument parse(String text, Clock clock) {
        long nowMs = clock.millis();
        if (text.equals("now")) {
            return of(text, nowMs, "", nowMs);
        }
        // Both forms cover the years 2001 to 2286. Another number could be in either unit, or be a
        // date such as 20260131, a duration or microseconds.
        if (text.matches("[1-9]\\d{9}(\\.\\d{1,9})?")) {
            return of(
                    text,
                    new BigDecimal(text).movePointRight(3).longValue(),
                    " (epoch seconds)",
                    nowMs);
        }
        if (text.matches("[1-9]\\d{12}|0")) {
            return of(text, Long.parseLong(text), " (epoch milliseconds)", nowMs);
        }
        if (text.matches("[+-]?[\\d.]+")) {
            throw CliException.usage(
                    "The time %s is ambiguous; use epoch seconds (10 digits), epoch milliseconds (13 digits), a date such as 2026-01-31T12:00:00Z, or a time before now such as -90m."
                            .formatted(text));
        }
        if (text.startsWith("-")) {
            var ageMs = Durations.parseMs(text.substring(1)).orElseThrow(() -> invalid(text));
            return of(text, nowMs - ageMs.min(BigDecimal.valueOf(nowMs)).longValue(), "", nowMs);
        }
        try {
            return parseDate(text, clock.getZone(), nowMs);
        } catch (DateTimeException _) {
            throw invalid(text);
        }
    }

    private static TimeArgument parseDate(String text, ZoneId zone, long nowMs) {
        var parts = DATE.matcher(text);
        if (!parts.matches()) {
            throw invalid(text);
        }
        var date = LocalDate.parse(parts.group(1));
        var inZone = " (read in the time zone %s)".formatted(zone);
        if (parts.group(2) == null) {
            return of(text, date.atStartOfDay(zone).toInstant().toEpochMilli(), inZone, nowMs);
        }
        var time = date.atTime(LocalTime.parse(parts.group(2)));
        if (parts.group(3) != null) {
            return of(
                    text, time.toInstant(ZoneOffset.of(parts.group(3))).toEpochMilli(), "", nowMs);
        }
        var offsets = zone.getRules().getValidOffsets(time);
        if (offsets.size() != 1) {
            throw CliException.usage(
                    "The time %s %s in the time zone %s, because the clocks change; add an offset, such as %s."
                            .formatted(
                                    text,
                                    offsets.isEmpty() ? "does not occur" : "occurs twice",
                                    zone,
                                    time.atOffset(zone.getRules().getOffset(time))));
        }
        return of(text, time.toInstant(offsets.getFirst()).toEpochMilli(), inZone, nowMs);
    }

    private static TimeArgument of(String text, long epochMs, String reading, long nowMs) {
        long timestampMs = Math.max(0, epochMs);
        return new TimeArgument(
                timestampMs,
                "@%s is %s%s%s."
                        .formatted(
                                text,
                                Instant.ofEpochMilli(timestampMs),
                                reading,
                                timestampMs > nowMs ? ", which is in the future" : ""));
    }

    private static CliException invalid(String text) {
        return CliException.usage(
                "%s is not a valid time; use a date such as 2026-01-31T12:00:00Z, epoch seconds or milliseconds, or a time before now in %s, such as -1h."
                        .formatted(text.isEmpty() ? "An empty string" : text, Durations.UNITS));
    }
}
