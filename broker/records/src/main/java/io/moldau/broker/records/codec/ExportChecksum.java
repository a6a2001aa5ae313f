package io.moldau.broker.records.codec;

import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.Edits;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The checksums of exported bytes and of their decoded form. They show which of the two a user has
/// edited, also where no schema is available.
@NullMarked
public record ExportChecksum(int bytes, int decoded) {
    private static final Pattern TEXT = Pattern.compile("crc(:\\p{XDigit}{8}){2}");

    public static ExportChecksum of(ByteBuffer bytes, @Nullable Object decoded) {
        return new ExportChecksum(crc(bytes), Edits.checksum(decoded));
    }

    public static ExportChecksum parse(String text) {
        if (!TEXT.matcher(text).matches()) {
            throw new CodecException(
                    "The checksum %s is malformed. Restore or remove it."
                            .formatted(CodecException.quote(text)));
        }
        return new ExportChecksum(
                HexFormat.fromHexDigits(text, 4, 12), HexFormat.fromHexDigits(text, 13, 21));
    }

    private static int crc(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    public boolean matchesBytes(byte @Nullable [] other) {
        return other != null && crc(ByteBuffer.wrap(other)) == bytes;
    }

    public boolean matchesDecoded(@Nullable Object other) {
        return Edits.checksum(other) == decoded;
    }

    /// No spreadsheet takes it for a number or a date.
    @Override
    public String toString() {
        return "crc:"
                + HexFormat.of().toHexDigits(bytes)
                + ":"
                + HexFormat.of().toHexDigits(decoded);
    }
}
