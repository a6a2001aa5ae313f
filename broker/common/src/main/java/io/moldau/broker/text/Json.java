package io.moldau.broker.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Serializes maps, iterables, numbers and booleans as single-line JSON. Any other value becomes a
/// string, and a number that is not finite becomes `null`.
///
/// It uses Jackson's streaming generator. `ObjectMapper` would load several hundred classes at the
/// start of each command.
public final class Json {
    private static final JsonFactory FACTORY =
            JsonFactory.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();

    private Json() {}

    /// Returns text that can be encoded as UTF-8 and contains no [ControlCharacters].
    public static String of(@Nullable Object value) {
        return generate(out -> write(out, value));
    }

    /// Writes one JSON value.
    @FunctionalInterface
    public interface Content {
        void writeTo(JsonGenerator out) throws IOException;
    }

    /// Like [#of], for content that writes itself.
    public static String generate(Content content) {
        var text = new StringWriter();
        try (var generator = FACTORY.createGenerator(text)) {
            content.writeTo(generator);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot serialize a value as JSON", e);
        }
        return escapeUnprintable(text.toString());
    }

    /// Like [#of], without the whole text in memory. The value must not change.
    public static TextContent content(@Nullable Object value) {
        return out -> {
            try (var generator = FACTORY.createGenerator(new EscapingWriter(out))) {
                write(generator, value);
            }
        };
    }

    /// Applies [#escapeUnprintable] to each piece, which may end inside a surrogate pair.
    private static final class EscapingWriter extends Writer {
        private final Writer out;
        private String held = "";

        EscapingWriter(Writer out) {
            this.out = out;
        }

        @Override
        public void write(char[] chars, int offset, int length) throws IOException {
            if (length == 0 || (held.isEmpty() && isPrintableAscii(chars, offset, length))) {
                out.write(chars, offset, length);
                return;
            }
            int end = Character.isHighSurrogate(chars[offset + length - 1]) ? length - 1 : length;
            out.write(escapeUnprintable(held.concat(new String(chars, offset, end))));
            held = new String(chars, offset + end, length - end);
        }

        /// The generator has escaped the characters below the space.
        private static boolean isPrintableAscii(char[] chars, int offset, int length) {
            int bits = 0;
            for (int i = offset; i < offset + length; i++) {
                bits |= chars[i] + 1;
            }
            return bits < 0x80;
        }

        @Override
        public void flush() {}

        /// Nothing is held, because JSON does not end inside a string.
        @Override
        public void close() {}
    }

    private static void write(JsonGenerator out, @Nullable Object value) throws IOException {
        switch (value) {
            case null -> out.writeNull();
            case Boolean bool -> out.writeBoolean(bool);
            case Double number when !Double.isFinite(number) -> out.writeNull();
            case Float number when !Float.isFinite(number) -> out.writeNull();
            case Number number -> out.writeNumber(number.toString());
            case Map<?, ?> map -> {
                out.writeStartObject();
                for (var entry : map.entrySet()) {
                    out.writeFieldName(String.valueOf(entry.getKey()));
                    write(out, entry.getValue());
                }
                out.writeEndObject();
            }
            case Iterable<?> elements -> {
                out.writeStartArray();
                for (var element : elements) {
                    write(out, element);
                }
                out.writeEndArray();
            }
            default -> out.writeString(value.toString());
        }
    }

    /// Escapes the control characters above U+001F, and unpaired surrogates. Jackson's
    /// `CharacterEscapes` sees one `char` at a time, so it cannot tell these from a surrogate pair.
    /// All of them can occur only inside a JSON string, where an escape is equivalent.
    private static String escapeUnprintable(String json) {
        StringBuilder escaped = null;
        int copiedEnd = 0;
        int index = 0;
        while (index < json.length()) {
            int c = json.codePointAt(index);
            if (ControlCharacters.contains(c)
                    || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
                if (escaped == null) {
                    escaped = new StringBuilder();
                }
                escaped.append(json, copiedEnd, index)
                        .append("\\u")
                        .append(HexFormat.of().toHexDigits((char) c));
                copiedEnd = index + 1;
            }
            index += Character.charCount(c);
        }
        return escaped == null ? json : escaped.append(json, copiedEnd, json.length()).toString();
    }
}
