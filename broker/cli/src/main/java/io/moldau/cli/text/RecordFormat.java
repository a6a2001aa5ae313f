package io.moldau.cli.text;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/// Formats a record with a kcat format string.
///
/// | | |
/// |---|---|
/// | `%t %p %o` | topic, partition, offset |
/// | `%k %s %h` | key, value, headers as `name=value,…`, as raw bytes; empty for null |
/// | `%K %S` | length of key and value in bytes, -1 for null |
/// | `%R` | length of the value as four bytes, big-endian |
/// | `%T` | timestamp in milliseconds |
/// | `%%` | a percent sign |
/// | `\n \r \t \0 \\ \xHH` | that byte |
///
/// Source: the manual page of kcat, option `-f`.
public final class RecordFormat {
    private static final String FIELDS = "tpoksKSRTh";

    sealed interface Part {
        @SuppressWarnings("ArrayRecordComponent") // Only fields are looked up.
        record Literal(byte[] bytes) implements Part {}

        record Field(char letter) implements Part {}
    }

    private final Part[] parts;

    private RecordFormat(List<Part> parts) {
        this.parts = parts.toArray(Part[]::new);
    }

    /// @throws IllegalArgumentException the format is invalid; the message is for the user
    public static RecordFormat parse(String format) {
        var parts = new ArrayList<Part>();
        var literal = new LiteralBytes();
        for (int i = 0; i < format.length(); i++) {
            char c = format.charAt(i);
            if (c == '%') {
                char letter = charAfter(format, i++);
                if (letter == '%') {
                    literal.add("%");
                } else if (FIELDS.indexOf(letter) >= 0) {
                    literal.moveTo(parts);
                    parts.add(new Part.Field(letter));
                } else {
                    throw new IllegalArgumentException(
                            "%%%c is not a valid format field; the fields are %s."
                                    .formatted(letter, "%t %p %o %k %s %h %K %S %R %T %%"));
                }
            } else if (c == '\\') {
                i += literal.addEscape(format, i);
            } else {
                int end = format.offsetByCodePoints(i, 1);
                literal.add(format.substring(i, end));
                i = end - 1;
            }
        }
        literal.moveTo(parts);
        return new RecordFormat(parts);
    }

    private static char charAfter(String format, int index) {
        if (index + 1 >= format.length()) {
            throw new IllegalArgumentException(
                    "The format ends with %c; write %c%c for the literal character."
                            .formatted(
                                    format.charAt(index),
                                    format.charAt(index),
                                    format.charAt(index)));
        }
        return format.charAt(index + 1);
    }

    /// Returns a format string that parses to an equivalent format.
    @Override
    public String toString() {
        var text = new StringBuilder();
        for (var part : parts) {
            switch (part) {
                case Part.Field(var letter) -> text.append('%').append(letter);
                case Part.Literal(var bytes) ->
                        text.append(HexFormat.of().withPrefix("\\x").formatHex(bytes));
            }
        }
        return text.toString();
    }

    /// Whether the format contains `%` followed by `letter`.
    public boolean hasField(char letter) {
        return List.of(parts).contains(new Part.Field(letter));
    }

    /// @param literals receives the bytes of the format itself
    public void write(
            ConsumerRecord<byte[], byte[]> record, OutputStream out, OutputStream literals)
            throws IOException {
        for (var part : parts) {
            if (part instanceof Part.Literal(var bytes)) {
                literals.write(bytes);
            } else if (part instanceof Part.Field(var letter)) {
                writeField(letter, record, out);
            }
        }
    }

    private static void writeField(
            char letter, ConsumerRecord<byte[], byte[]> record, OutputStream out)
            throws IOException {
        switch (letter) {
            case 't' -> writeText(record.topic(), out);
            case 'p' -> writeText(Integer.toString(record.partition()), out);
            case 'o' -> writeText(Long.toString(record.offset()), out);
            case 'T' -> writeText(Long.toString(record.timestamp()), out);
            case 'k' -> writeBytes(record.key(), out);
            case 's' -> writeBytes(record.value(), out);
            case 'K' -> writeText(Integer.toString(length(record.key())), out);
            case 'S' -> writeText(Integer.toString(length(record.value())), out);
            case 'R' -> out.write(ByteBuffer.allocate(4).putInt(length(record.value())).array());
            case 'h' -> writeHeaders(record, out);
            default -> throw new IllegalStateException("unknown field " + letter);
        }
    }

    private static void writeHeaders(ConsumerRecord<byte[], byte[]> record, OutputStream out)
            throws IOException {
        String separator = "";
        for (Header header : record.headers()) {
            writeText(separator + header.key() + "=", out);
            writeBytes(header.value(), out);
            separator = ",";
        }
    }

    private static int length(byte[] bytes) {
        return bytes == null ? -1 : bytes.length;
    }

    private static void writeBytes(byte[] bytes, OutputStream out) throws IOException {
        if (bytes != null) {
            out.write(bytes);
        }
    }

    private static void writeText(String text, OutputStream out) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Accumulates the literal bytes between two fields during parsing.
    private static final class LiteralBytes {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        void add(String text) {
            bytes.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        }

        /// Reads the escape at `index`.
        ///
        /// @return how many characters follow the backslash
        int addEscape(String format, int index) {
            char letter = charAfter(format, index);
            switch (letter) {
                case 'n' -> bytes.write('\n');
                case 'r' -> bytes.write('\r');
                case 't' -> bytes.write('\t');
                case '0' -> bytes.write(0);
                case '\\' -> bytes.write('\\');
                case 'x' -> {
                    bytes.write(hexByte(format, index));
                    return 3;
                }
                default ->
                        throw new IllegalArgumentException(
                                "\\%c is not a valid escape; the escapes are \\n \\r \\t \\0 \\\\ \\xHH."
                                        .formatted(letter));
            }
            return 1;
        }

        private static int hexByte(String format, int index) {
            int end = Math.min(index + 4, format.length());
            var digits = format.substring(index + 2, end);
            if (!digits.matches("[0-9a-fA-F]{2}")) {
                throw new IllegalArgumentException(
                        "\\x%s is not a valid byte; use two hexadecimal digits, such as \\x0a."
                                .formatted(digits));
            }
            return Integer.parseInt(digits, 16);
        }

        void moveTo(List<Part> parts) {
            if (bytes.size() > 0) {
                parts.add(new Part.Literal(bytes.toByteArray()));
                bytes.reset();
            }
        }
    }
}
