package io.moldau.broker.records.file;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.Cells;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.Numbers;
import io.moldau.broker.records.value.TimeValue;
import io.moldau.broker.records.value.Times;
import io.moldau.broker.records.value.UntypedText;
import io.moldau.env.TextFile;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the fields that the JSON and the CSV form of a record share.
final class InputFields {
    /// A line may hold a record of 10 MiB, even if each byte is escaped.
    static final int RECORD_CHARS_MAX = 64 << 20;

    /// As milliseconds, these are before 1973 or after 5138.
    private static final Pattern OTHER_UNIT =
            Pattern.compile("[0-9]{2,11}|(19|20)[0-9]{10}|20[0-9]{12}|[0-9]{15,}");

    private static final Pattern DIGITS = Pattern.compile("[0-9]+");

    private InputFields() {}

    /// Names the field in the message of a failure.
    static <T> T in(String field, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (CodecException invalid) {
            throw new CodecException("%s: %s".formatted(field, invalid.getMessage()));
        }
    }

    /// @param text read by [TextFile#markingMalformed]
    static String requireDecodable(String text) {
        if (Bytes.hasUnpairedSurrogate(text)) {
            throw new CodecException("The text is not UTF-8. Save the file as UTF-8.");
        }
        return text;
    }

    /// @param line one that cannot contain U+0000: JSON, or the names of columns
    static void requireNoZeroBytes(String line) {
        if (line.indexOf(0) >= 0) {
            throw new CodecException("Cannot read the line: %s.".formatted(TextFile.ZERO_BYTES));
        }
    }

    static @Nullable Integer partition(@Nullable Object field) {
        if (field == null || field.toString().isBlank()) {
            return null;
        }
        long partition =
                in(
                        "partition",
                        () ->
                                Numbers.parseInteger(
                                        Cells.integer(new UntypedText(field.toString())),
                                        Integer.SIZE));
        if (partition < 0) {
            throw new CodecException("partition: It must not be negative.");
        }
        return (int) partition;
    }

    /// @param isExported whether the record has an offset, and so a timestamp in milliseconds
    static @Nullable Long timestampMs(@Nullable Object field, boolean isExported) {
        var text = field == null ? "" : field.toString().strip();
        if (text.isEmpty() || text.equals("-1")) {
            return null;
        }
        if (!isExported && OTHER_UNIT.matcher(text).matches()) {
            throw new CodecException(
                    "timestamp: %s does not look like milliseconds since 1970. Write those, or a time like 2026-01-31T12:00:00Z."
                            .formatted(text));
        }
        try {
            long timestampMs =
                    DIGITS.matcher(text).matches()
                            ? Long.parseLong(text)
                            : in("timestamp", () -> Times.parse(TimeValue.Kind.TIMESTAMP, text))
                                    .instant()
                                    .toEpochMilli();
            if (timestampMs >= 0) {
                return timestampMs;
            }
        } catch (ArithmeticException | NumberFormatException _) {
            // Reported below.
        }
        throw new CodecException(
                "timestamp: %s is not a time. Write milliseconds since 1970, or a time with its zone, like 2026-01-31T12:00:00Z."
                        .formatted(quote(text)));
    }

    static boolean isUncommitted(@Nullable Object transaction) {
        return switch (transaction == null ? "" : transaction.toString().strip()) {
            case "", "committed" -> false;
            case "aborted", "pending" -> true;
            default ->
                    throw new CodecException(
                            "transaction: %s is not committed, aborted or pending."
                                    .formatted(quote(transaction)));
        };
    }
}
