package io.moldau.broker.text;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Writes the text that [Json] describes as UTF-8. Not thread-safe.
///
/// The stream receives pieces of a few kilobytes, each with whole characters.
@NullMarked
public final class JsonOutput {
    private static final int BUFFER_BYTES_MAX = 8192;
    private static final int PIECE_CHARS = 512;

    /// The length of the longest escape.
    private static final int CHAR_BYTES_MAX = 6;

    private static final int LONG_CHARS_MAX = 20;
    private static final String SHORT_ESCAPED = "\"\\\n\r\t\b\f";
    private static final String SHORT_ESCAPES = "\"\\nrtbf";

    /// For each ASCII character, what follows its backslash; 0 if it is not escaped.
    private static final byte[] ESCAPES = escapes();

    private final OutputStream out;
    private byte[] buffer = new byte[256];
    private int size;

    public JsonOutput(OutputStream out) {
        this.out = out;
    }

    private static byte[] escapes() {
        var escapes = new byte[0x80];
        for (int c = 0; c < escapes.length; c++) {
            int at = SHORT_ESCAPED.indexOf(c);
            escapes[c] =
                    (byte)
                            (at >= 0
                                    ? SHORT_ESCAPES.charAt(at)
                                    : ControlCharacters.contains(c) ? 'u' : 0);
        }
        return escapes;
    }

    public JsonOutput value(@Nullable Object value) throws IOException {
        // The final classes come first: a failed test for an interface is slow.
        if (value instanceof String text) {
            return string(text);
        } else if (value instanceof Long number) {
            return number(number);
        } else if (value == null
                || (value instanceof Double number && !Double.isFinite(number))
                || (value instanceof Float single && !Float.isFinite(single))) {
            return ascii("null");
        } else if (value instanceof Boolean || value instanceof Number) {
            return ascii(value.toString());
        } else if (value instanceof Map<?, ?> map) {
            return object(map);
        } else if (value instanceof Iterable<?> elements) {
            return array(elements);
        }
        return string(value.toString());
    }

    private JsonOutput object(Map<?, ?> map) throws IOException {
        ascii('{');
        boolean isFirst = true;
        for (var entry : map.entrySet()) {
            if (!isFirst) {
                ascii(',');
            }
            isFirst = false;
            string(String.valueOf(entry.getKey())).ascii(':').value(entry.getValue());
        }
        return ascii('}');
    }

    private JsonOutput array(Iterable<?> elements) throws IOException {
        ascii('[');
        boolean isFirst = true;
        for (var element : elements) {
            if (!isFirst) {
                ascii(',');
            }
            isFirst = false;
            value(element);
        }
        return ascii(']');
    }

    public JsonOutput number(long number) throws IOException {
        if (number < 0) {
            return ascii(Long.toString(number));
        }
        reserve(LONG_CHARS_MAX);
        int digits = 1;
        for (long bound = 10; digits < LONG_CHARS_MAX - 1 && number >= bound; bound *= 10) {
            digits++;
        }
        long rest = number;
        for (int at = size + digits - 1; at >= size; at--) {
            buffer[at] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        size += digits;
        return this;
    }

    public JsonOutput string(String text) throws IOException {
        return ascii('"').escaped(text).ascii('"');
    }

    /// Writes a part of a string, without quotes.
    public JsonOutput escaped(String text) throws IOException {
        for (int start = 0; start < text.length(); ) {
            int end = start + Math.min(PIECE_CHARS, text.length() - start);
            reserve(CHAR_BYTES_MAX * (end - start));
            start = escapePiece(text, start, end);
        }
        return this;
    }

    /// Returns the index after the last character, which is beyond `end` within a surrogate pair.
    private int escapePiece(String text, int start, int end) {
        byte[] bytes = buffer;
        int at = size;
        int index = start;
        for (; index < end; index++) {
            char c = text.charAt(index);
            byte escape = c < 0x80 ? ESCAPES[c] : (byte) 'u';
            if (escape == 0) {
                bytes[at++] = (byte) c;
            } else if (escape != 'u') {
                bytes[at++] = '\\';
                bytes[at++] = escape;
            } else {
                int codePoint = text.codePointAt(index);
                at = encode(codePoint, bytes, at);
                index += Character.charCount(codePoint) - 1;
            }
        }
        size = at;
        return index;
    }

    /// Whether a code point is a control character or an unpaired surrogate.
    static boolean isUnprintable(int c) {
        return ControlCharacters.contains(c)
                || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE);
    }

    /// Writes a code point that is not printable ASCII, and returns the index after it.
    private static int encode(int c, byte[] bytes, int start) {
        int at = start;
        if (isUnprintable(c)) {
            bytes[at++] = '\\';
            bytes[at++] = 'u';
            for (int shift = 12; shift >= 0; shift -= 4) {
                bytes[at++] = (byte) Character.forDigit((c >> shift) & 0xf, 16);
            }
            return at;
        }
        int following = c < 0x800 ? 1 : c < 0x10000 ? 2 : 3;
        bytes[at++] = (byte) ((0xff80 >> following) | (c >> (6 * following)));
        for (int shift = 6 * (following - 1); shift >= 0; shift -= 6) {
            bytes[at++] = (byte) (0x80 | ((c >> shift) & 0x3f));
        }
        return at;
    }

    /// Writes JSON syntax, or text that needs no escapes.
    @SuppressWarnings("deprecation") // It copies the low bytes, which is right for ASCII.
    public JsonOutput ascii(String text) throws IOException {
        for (int start = 0; start < text.length(); ) {
            int length = Math.min(PIECE_CHARS, text.length() - start);
            reserve(length);
            text.getBytes(start, start + length, buffer, size);
            size += length;
            start += length;
        }
        return this;
    }

    public JsonOutput ascii(char c) throws IOException {
        reserve(1);
        buffer[size++] = (byte) c;
        return this;
    }

    private void reserve(int bytes) throws IOException {
        if (buffer.length - size < bytes) {
            makeRoom(bytes);
        }
    }

    private void makeRoom(int bytes) throws IOException {
        if (size + bytes > BUFFER_BYTES_MAX) {
            drain();
        }
        if (buffer.length - size < bytes) {
            buffer = Arrays.copyOf(buffer, Math.min(BUFFER_BYTES_MAX, 2 * (size + bytes)));
        }
    }

    /// Passes what has been written to the stream, which is not flushed.
    public void drain() throws IOException {
        out.write(buffer, 0, size);
        size = 0;
    }
}
