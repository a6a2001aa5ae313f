package io.moldau.broker.records.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// Converts between bytes and text. No method replaces a character or moves a buffer's position.
public final class Bytes {
    private static final int CHECKED_CHARS = 1_024;

    private Bytes() {}

    public static byte[] toArray(ByteBuffer bytes) {
        var array = new byte[bytes.remaining()];
        bytes.get(bytes.position(), array);
        return array;
    }

    public static boolean isUtf8(ByteBuffer bytes) {
        var decoder = UTF_8.newDecoder();
        var in = bytes.duplicate();
        var out = CharBuffer.allocate(Math.min(in.remaining(), CHECKED_CHARS));
        while (in.hasRemaining()) {
            if (decoder.decode(in, out.clear(), true).isError()) {
                return false;
            }
        }
        return true;
    }

    /// Returns null unless the bytes are UTF-8.
    public static @Nullable String textOrNull(ByteBuffer bytes) {
        var text =
                bytes.hasArray()
                        ? new String(
                                bytes.array(),
                                bytes.arrayOffset() + bytes.position(),
                                bytes.remaining(),
                                UTF_8)
                        : new String(toArray(bytes), UTF_8);
        return text.indexOf('\ufffd') < 0 || isUtf8(bytes) ? text : null;
    }

    public static String toText(ByteBuffer bytes) {
        var text = textOrNull(bytes);
        if (text == null) {
            throw new CodecException("The bytes are not UTF-8 text.");
        }
        return text;
    }

    public static boolean hasUnpairedSurrogate(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                if (!Character.isSupplementaryCodePoint(text.codePointAt(i))) {
                    return true;
                }
                i++;
            }
        }
        return false;
    }

    public static byte[] fromText(String text) {
        return requireEncodable(text).getBytes(UTF_8);
    }

    public static String requireEncodable(String text) {
        if (hasUnpairedSurrogate(text)) {
            throw new CodecException(
                    "The text has an unpaired surrogate, which UTF-8 cannot encode.");
        }
        return text;
    }

    public static String toBase64(ByteBuffer bytes) {
        return Base64.getEncoder().encodeToString(toArray(bytes));
    }

    public static byte[] fromBase64(String text) {
        try {
            return Base64.getDecoder().decode(text.strip());
        } catch (IllegalArgumentException _) {
            throw new CodecException("%s is not Base64.".formatted(CodecException.quote(text)));
        }
    }
}
