package io.moldau.cli.common;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;

/// A position in a partition, as specified on the command line.
public sealed interface OffsetTarget {
    record Earliest() implements OffsetTarget {}

    record Latest() implements OffsetTarget {}

    record At(long offset) implements OffsetTarget {}

    /// Relative to the committed offset, or to the log end offset if there is none.
    record Shift(long delta) implements OffsetTarget {}

    /// The first record whose timestamp is at least `timestampMs`.
    record Since(long timestampMs) implements OffsetTarget {}

    /// @throws CliException the text is not a valid position
    static OffsetTarget parse(String text) {
        return switch (text) {
            case "earliest", "beginning" -> new Earliest();
            case "latest", "end" -> new Latest();
            case String time when time.startsWith("@") -> new Since(timestamp(time.substring(1)));
            case String shift when shift.matches("[+-]\\d{1,18}") ->
                    new Shift(Long.parseLong(shift));
            case String offset when offset.matches("\\d{1,18}") -> new At(Long.parseLong(offset));
            default ->
                    throw CliException.usage(
                            "%s is not a valid position; use beginning, end, an offset, +N, -N or @TIME."
                                    .formatted(text.isEmpty() ? "An empty string" : text));
        };
    }

    static long timestamp(String text) {
        if (text.matches("\\d{1,18}")) {
            return Long.parseLong(text);
        }
        try {
            return text.matches(".*(Z|[+-]\\d\\d:\\d\\d)")
                    ? Instant.parse(text).toEpochMilli()
                    : LocalDateTime.parse(text)
                            .atZone(ZoneId.systemDefault())
                            .toInstant()
                            .toEpochMilli();
        } catch (DateTimeParseException invalid) {
            throw CliException.usage(
                    "%s is not a valid time; use epoch milliseconds or a timestamp such as 2026-01-31T12:00:00Z."
                            .formatted(text));
        }
    }
}
