package io.moldau.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.file.InputRecord;
import io.moldau.broker.records.file.RecordReader;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads each line as a value, or as a key and a value. Without a format, the bytes are unchanged.
final class LineRecordReader implements RecordReader {
    private static final byte[] BYTE_ORDER_MARK = "\ufeff".getBytes(UTF_8);

    private final ByteLines lines;
    private final @Nullable String delimiter;
    private final byte[] delimiterBytes;
    private final boolean emptyIsNull;
    private final InputRecord.Encoders encoders;
    private long line;
    private boolean keptByteOrderMark;
    private boolean keptCarriageReturn;
    private boolean hasOtherEncoding;

    /// @param delimiter follows the key; null if there is none
    LineRecordReader(
            InputStream in,
            @Nullable String delimiter,
            boolean emptyIsNull,
            InputRecord.Encoders encoders) {
        lines = new ByteLines(in);
        this.delimiter = delimiter;
        delimiterBytes = delimiter == null ? new byte[0] : delimiter.getBytes(UTF_8);
        this.emptyIsNull = emptyIsNull;
        this.encoders = encoders;
    }

    @Override
    public long line() {
        return line;
    }

    @Override
    public boolean canContinue() {
        return !hasOtherEncoding;
    }

    /// Names the marks of a text file that the records read so far contain.
    Optional<String> notice() {
        var marks = new ArrayList<String>();
        var options = new LinkedHashSet<String>();
        if (keptByteOrderMark) {
            marks.add("a byte order mark");
            options.add(delimiter == null ? "--value-format text" : "--key-format text");
        }
        if (keptCarriageReturn) {
            marks.add("lines that end with CRLF");
            options.add("--value-format text");
        }
        return marks.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "The input has %s, and the records keep those bytes. To remove them, set %s."
                                .formatted(String.join(" and ", marks), String.join(" ", options)));
    }

    @Override
    public @Nullable InputRecord next() throws IOException {
        byte[] value = readLine();
        if (value == null) {
            return null;
        }
        byte[] key = null;
        if (delimiter != null) {
            int at = indexOf(value, delimiterBytes);
            if (at < 0) {
                throw new CodecException(
                        "It has no key: it does not contain the delimiter %s."
                                .formatted(delimiter));
            }
            key = encode(Arrays.copyOfRange(value, 0, at), keys());
            value = Arrays.copyOfRange(value, at + delimiterBytes.length, value.length);
        }
        return InputRecord.of(
                key, emptyIsNull && value.length == 0 ? null : encode(value, values()));
    }

    private Encoder keys() {
        return encoders.key().forText();
    }

    private Encoder values() {
        return encoders.value().forText();
    }

    private static byte[] encode(byte[] bytes, Encoder encoder) {
        if (bytes.length == 0 && encoder.hasSchema()) {
            throw new CodecException(
                    "It is empty, as consume prints null. Write \"\" for an empty string, or set --empty-is-null for a tombstone.");
        }
        return encoder.hasFormat()
                ? encoder.explaining(() -> encoder.encodeText(Bytes.toText(ByteBuffer.wrap(bytes))))
                : bytes;
    }

    /// @return -1 if the line does not contain the bytes
    private static int indexOf(byte[] line, byte[] target) {
        for (int i = 0; i <= line.length - target.length; i++) {
            if (target.length == 0
                    || (line[i] == target[0]
                            && Arrays.equals(
                                    line, i, i + target.length, target, 0, target.length))) {
                return i;
            }
        }
        return -1;
    }

    /// @throws CodecException for the mark of another encoding, whose lines do not end with one
    ///   byte
    private boolean hasUtf8Mark(byte[] firstLine) throws IOException {
        var encoding = TextFile.markedEncoding(firstLine).orElse(null);
        if (encoding != null && !encoding.equals(UTF_8.name())) {
            hasOtherEncoding = true;
            throw new CodecException(
                    "The input starts with the byte order mark of %s, and lines are not converted. Convert it with 'iconv -f %s -t UTF-8'. To send such bytes unchanged, encode them for --value-format hex or base64."
                            .formatted(encoding, encoding.replaceFirst("[LB]E$", "")));
        }
        return encoding != null;
    }

    /// Returns the line without its line feed, or null at the end of the input. Text that is
    /// encoded also loses a carriage return and a byte order mark.
    private byte @Nullable [] readLine() throws IOException {
        var bytes = lines.next();
        if (bytes == null) {
            return null;
        }
        line++;
        boolean isFirstEncoded = (delimiter == null ? values() : keys()).hasFormat();
        boolean hasMark = line == 1 && hasUtf8Mark(bytes);
        boolean hasReturn = bytes.length > 0 && bytes[bytes.length - 1] == '\r';
        keptByteOrderMark |= hasMark && !isFirstEncoded;
        keptCarriageReturn |= hasReturn && !values().hasFormat();
        int start = hasMark && isFirstEncoded ? BYTE_ORDER_MARK.length : 0;
        int end = hasReturn && values().hasFormat() ? bytes.length - 1 : bytes.length;
        return end - start == bytes.length ? bytes : Arrays.copyOfRange(bytes, start, end);
    }
}
