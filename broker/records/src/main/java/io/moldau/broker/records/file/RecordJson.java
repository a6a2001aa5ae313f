package io.moldau.broker.records.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.records.codec.Decoded;
import io.moldau.broker.records.codec.ExportChecksum;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.text.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Writes a record as one line of JSON, which [JsonRecordReader] reads back.
///
/// The bytes are in `key` and `value` if they are UTF-8, and otherwise in `keyBase64` and
/// `valueBase64`. Further fields, such as `valueDecoded`, describe them.
public final class RecordJson {
    /// Large data is converted in pieces, because its JSON can be six times as large. A multiple of
    /// 3, so that Base64 needs no padding between them.
    private static final int PIECE_BYTES = 3 << 14;

    private RecordJson() {}

    /// @param transaction the outcome of the record's transaction, if it is known
    public static void write(RecordView record, @Nullable String transaction, OutputStream out)
            throws IOException {
        var position = record.position();
        write(
                "{\"topic\":"
                        + Json.of(position.topic())
                        + ",\"partition\":"
                        + position.partition()
                        + ",\"offset\":"
                        + position.offset()
                        + ",\"timestamp\":"
                        + position.timestampMs(),
                out);
        for (var part : RecordPart.values()) {
            writeBytes(part.label(), record.bytes(part), out);
        }
        write(",\"headers\":[", out);
        var separator = "";
        for (var header : record.headers()) {
            write(separator + "{\"name\":" + Json.of(header.key()), out);
            writeBytes(
                    "value", header.value() == null ? null : ByteBuffer.wrap(header.value()), out);
            out.write('}');
            separator = ",";
        }
        out.write(']');
        for (var part : RecordPart.values()) {
            writeDecoded(part.label(), record.bytes(part), record.decoded(part), out);
        }
        if (transaction != null) {
            writeField("transaction", transaction, out);
        }
        write("}\n", out);
    }

    private static void writeDecoded(
            String part, @Nullable ByteBuffer bytes, @Nullable Decoded decoded, OutputStream out)
            throws IOException {
        if (decoded instanceof Decoded.Failed failed) {
            writeField(part + "Error", failed.message(), out);
            writeField(part + "Checksum", ExportChecksum.of(bytes, null), out);
        } else if (decoded
                instanceof
                Decoded.Value(var format, var isGuess, var schemaId, var typeName, var value)) {
            writeField(part + "Format", format.label(), out);
            writeField(part + "Guessed", isGuess, out);
            if (schemaId != null) {
                writeField(part + "SchemaId", schemaId, out);
            }
            writeField(part + "Decoded", value, out);
            if (typeName != null) {
                writeField(part + "Type", typeName, out);
            }
            writeField(part + "Checksum", ExportChecksum.of(bytes, value), out);
        }
    }

    private static void writeBytes(String name, @Nullable ByteBuffer bytes, OutputStream out)
            throws IOException {
        if (bytes == null) {
            writeField(name, null, out);
            return;
        }
        boolean isText = Bytes.isUtf8(bytes);
        write(",\"" + name + (isText ? "\":\"" : "Base64\":\""), out);
        for (int start = bytes.position(); start < bytes.limit(); ) {
            int end = start + Math.min(PIECE_BYTES, bytes.limit() - start);
            while (isText && end < bytes.limit() && (bytes.get(end) & 0xc0) == 0x80) {
                end--; // The byte continues a character.
            }
            var piece = bytes.slice(start, end - start);
            if (isText) {
                var quoted = Json.of(Bytes.toText(piece)).getBytes(UTF_8);
                out.write(quoted, 1, quoted.length - 2);
            } else {
                write(Bytes.toBase64(piece), out);
            }
            start = end;
        }
        out.write('"');
    }

    private static void writeField(String name, @Nullable Object value, OutputStream out)
            throws IOException {
        write(",\"" + name + "\":" + Json.of(value), out);
    }

    private static void write(String text, OutputStream out) throws IOException {
        out.write(text.getBytes(UTF_8));
    }
}
