package io.moldau.env;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/// A text in UTF-8, after a line with its CRC-32C as eight hexadecimal digits.
@NullMarked
public final class ChecksummedText {
    private ChecksummedText() {}

    public static ByteBuffer encode(String text) {
        return UTF_8.encode(withChecksum(text));
    }

    /// Returns the text, or empty if the checksum is missing or does not match.
    public static Optional<String> decode(ByteBuffer bytes) {
        var content = UTF_8.decode(bytes).toString();
        var text = content.substring(content.indexOf('\n') + 1);
        return content.equals(withChecksum(text)) ? Optional.of(text) : Optional.empty();
    }

    private static String withChecksum(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue()) + '\n' + text;
    }
}
