package io.moldau.broker.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Serializes maps, iterables, numbers and booleans as single-line JSON. Any other value becomes a
/// string, and a number that is not finite becomes `null`.
///
/// [JsonOutput] writes the values, because creating a generator of Jackson takes longer than
/// writing a record. `ObjectMapper` would load several hundred classes at the start of each
/// command.
public final class Json {
    private static final JsonFactory FACTORY =
            JsonFactory.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();

    private Json() {}

    /// Returns text that can be encoded as UTF-8 and contains no [ControlCharacters].
    public static String of(@Nullable Object value) {
        var bytes = new ByteArrayOutputStream();
        try {
            new JsonOutput(bytes).value(value).drain();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot serialize a value as JSON", e);
        }
        return bytes.toString(StandardCharsets.UTF_8);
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
        return out -> new JsonOutput(new Decoding(out)).value(value).drain();
    }

    /// Each write must have whole characters.
    private static final class Decoding extends OutputStream {
        private final Writer out;

        Decoding(Writer out) {
            this.out = out;
        }

        @Override
        public void write(int b) throws IOException {
            out.write(b);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(new String(bytes, offset, length, StandardCharsets.UTF_8));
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
            if (JsonOutput.isUnprintable(c)) {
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
