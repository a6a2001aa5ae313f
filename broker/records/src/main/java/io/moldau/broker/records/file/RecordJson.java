package io.moldau.broker.records.file;

import io.moldau.broker.records.codec.Decoded;
import io.moldau.broker.records.codec.ExportChecksum;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.text.JsonOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Writes a record as one line of JSON, which [JsonRecordReader] reads back.
///
/// The bytes are in `key` and `value` if they are UTF-8, and otherwise in `keyBase64` and
/// `valueBase64`. Further fields, such as `valueDecoded`, describe them.
public final class RecordJson {
    /// Large data is converted in pieces, so that it is not in memory twice. A multiple of 3, so
    /// that Base64 needs no padding between them.
    private static final int PIECE_BYTES = 3 << 14;

    private RecordJson() {}

    /// @param transaction the outcome of the record's transaction, if it is known
    public static void write(RecordView record, @Nullable String transaction, OutputStream out)
            throws IOException {
        write(record, transaction, new JsonOutput(out));
    }

    /// The same for an output that is used for many records. It is drained after each.
    public static void write(RecordView record, @Nullable String transaction, JsonOutput out)
            throws IOException {
        var position = record.position();
        out.ascii("{\"topic\":").string(position.topic());
        out.ascii(",\"partition\":").number(position.partition());
        out.ascii(",\"offset\":").number(position.offset());
        out.ascii(",\"timestamp\":").number(position.timestampMs());
        writeBytes(",\"key", record.bytes(RecordPart.KEY), out);
        writeBytes(",\"value", record.bytes(RecordPart.VALUE), out);
        out.ascii(",\"headers\":[");
        var start = "{\"name\":";
        for (var header : record.headers()) {
            out.ascii(start).string(header.key());
            writeBytes(
                    ",\"value",
                    header.value() == null ? null : ByteBuffer.wrap(header.value()),
                    out);
            out.ascii('}');
            start = ",{\"name\":";
        }
        out.ascii(']');
        writeDecoded(",\"key", record, RecordPart.KEY, out);
        writeDecoded(",\"value", record, RecordPart.VALUE, out);
        if (transaction != null) {
            out.ascii(",\"transaction\":").string(transaction);
        }
        out.ascii("}\n").drain();
    }

    /// @param start the comma, the quote and the start of each field's name
    private static void writeDecoded(
            String start, RecordView record, RecordPart part, JsonOutput out) throws IOException {
        var decoded = record.decoded(part);
        if (decoded instanceof Decoded.Failed failed) {
            out.ascii(start).ascii("Error\":").value(failed.message());
            out.ascii(start)
                    .ascii("Checksum\":")
                    .value(ExportChecksum.of(record.bytes(part), null));
        } else if (decoded
                instanceof
                Decoded.Value(var format, var isGuess, var schemaId, var typeName, var value)) {
            out.ascii(start).ascii("Format\":").string(format.label());
            out.ascii(start).ascii("Guessed\":").value(isGuess);
            if (schemaId != null) {
                out.ascii(start).ascii("SchemaId\":").number(schemaId);
            }
            out.ascii(start).ascii("Decoded\":").value(value);
            if (typeName != null) {
                out.ascii(start).ascii("Type\":").string(typeName);
            }
            out.ascii(start)
                    .ascii("Checksum\":")
                    .value(ExportChecksum.of(record.bytes(part), value));
        }
    }

    /// @param start as for [#writeDecoded]
    private static void writeBytes(String start, @Nullable ByteBuffer bytes, JsonOutput out)
            throws IOException {
        out.ascii(start);
        if (bytes == null) {
            out.ascii("\":null");
            return;
        }
        var text = bytes.remaining() <= PIECE_BYTES ? Bytes.textOrNull(bytes) : null;
        if (text != null) {
            out.ascii("\":").string(text);
        } else {
            writePieces(bytes, bytes.remaining() > PIECE_BYTES && Bytes.isUtf8(bytes), out);
        }
    }

    private static void writePieces(ByteBuffer bytes, boolean isText, JsonOutput out)
            throws IOException {
        out.ascii(isText ? "\":\"" : "Base64\":\"");
        for (int start = bytes.position(); start < bytes.limit(); ) {
            int end = start + Math.min(PIECE_BYTES, bytes.limit() - start);
            while (isText && end < bytes.limit() && (bytes.get(end) & 0xc0) == 0x80) {
                end--; // The byte continues a character.
            }
            var piece = bytes.slice(start, end - start);
            if (isText) {
                out.escaped(Bytes.toText(piece));
            } else {
                out.ascii(Bytes.toBase64(piece));
            }
            start = end;
        }
        out.ascii('"');
    }
}
