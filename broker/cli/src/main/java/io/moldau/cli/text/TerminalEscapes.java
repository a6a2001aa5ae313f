package io.moldau.cli.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.text.ControlCharacters;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/// Turns a part of a record into text that a terminal only displays.
///
/// [ControlCharacters] become escapes as in JSON. A byte that is not UTF-8 becomes `\xHH`, because
/// it can be a C1 control, or form one with the next part. Tabs and line breaks (LF and CRLF) stay.
@NullMarked
public final class TerminalEscapes {
    /// Large values are converted in pieces, because the result can be six times as large.
    private static final int PIECE_CHARS = 8192;

    private TerminalEscapes() {}

    /// @param out receives the result as UTF-8
    public static void write(ByteBuffer data, Consumer<byte[]> out) {
        var decoder = UTF_8.newDecoder();
        var chars = CharBuffer.allocate(Math.min(PIECE_CHARS, data.remaining() + 1));
        while (data.hasRemaining()) {
            var result = decoder.decode(data, chars.clear(), true);
            chars.flip();
            var text = new StringBuilder();
            while (chars.hasRemaining()) {
                char c = chars.get();
                if (c == '\r') {
                    text.append(startsWithLineFeed(chars, data) ? "\r" : "\\r");
                } else if (c != '\n' && c != '\t' && ControlCharacters.contains(c)) {
                    text.append("\\u").append(HexFormat.of().toHexDigits(c));
                } else {
                    text.append(c);
                }
            }
            for (int i = 0; result.isError() && i < result.length(); i++) {
                text.append("\\x").append(HexFormat.of().toHexDigits(data.get()));
            }
            out.accept(text.toString().getBytes(UTF_8));
        }
    }

    private static boolean startsWithLineFeed(CharBuffer decoded, ByteBuffer rest) {
        return decoded.hasRemaining()
                ? decoded.charAt(0) == '\n'
                : rest.hasRemaining() && rest.get(rest.position()) == '\n';
    }
}
