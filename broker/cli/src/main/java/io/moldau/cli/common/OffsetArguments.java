package io.moldau.cli.common;

import io.moldau.broker.admin.model.OffsetTarget;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;

/// Parses positions in a partition, as specified on the command line.
public final class OffsetArguments {
    private OffsetArguments() {}

    /// @throws CliException the text is not a valid position
    public static OffsetTarget parse(String text) {
        return switch (text) {
            case "earliest", "beginning" -> new OffsetTarget.Earliest();
            case "latest", "end" -> new OffsetTarget.Latest();
            case String time when time.startsWith("@") ->
                    new OffsetTarget.Since(timestamp(time.substring(1)));
            case String shift when shift.matches("[+-]\\d{1,18}") ->
                    new OffsetTarget.Shift(Long.parseLong(shift));
            case String offset when offset.matches("\\d{1,18}") ->
                    new OffsetTarget.At(Long.parseLong(offset));
            default ->
                    throw CliException.usage(
                            "%s is not a valid position; use beginning, end, an offset, +N, -N or @TIME."
                                    .formatted(text.isEmpty() ? "An empty string" : text));
        };
    }

    public static long timestamp(String text) {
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
