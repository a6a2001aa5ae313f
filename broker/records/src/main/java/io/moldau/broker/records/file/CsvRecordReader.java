package io.moldau.broker.records.file;

import static io.moldau.broker.records.file.InputFields.in;
import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.codec.ExportChecksum;
import io.moldau.broker.records.codec.Importer.Imported;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/// Reads CSV with the columns that [RecordCsv] writes, of which only `value` is required.
public final class CsvRecordReader implements RecordReader {
    private final CsvTable table;
    private final InputRecord.Encoders encoders;
    private boolean isChecked;

    /// @param delimiter null to detect it
    public CsvRecordReader(
            InputStream in, @Nullable Character delimiter, InputRecord.Encoders encoders)
            throws IOException {
        this.table = new CsvTable(in, delimiter);
        this.encoders = encoders;
    }

    @Override
    public long line() {
        return table.line();
    }

    @Override
    public @Nullable InputRecord next() throws IOException {
        if (!isChecked) {
            checkColumns(table.columns());
            isChecked = true;
        }
        var cells = table.next();
        if (cells == null) {
            return null;
        }
        var row = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        row.putAll(cells);
        var headers = in("headers", () -> headers(row.getOrDefault("headers", "")));
        var key = in("key", () -> encode(row, "key", encoders.key(), headers));
        var value = in("value", () -> encode(row, "value", encoders.value(), headers));
        return new InputRecord(
                InputFields.partition(row.get("partition")),
                InputFields.timestampMs(row.get("timestamp"), false),
                key.bytes(),
                value.bytes(),
                Imported.validHeaders(headers, key, value),
                InputFields.isUncommitted(row.get("transaction")));
    }

    private static void checkColumns(List<String> columns) {
        var advice =
                "The first row must name the column value, and may name key, headers, timestamp and partition. To send each row as a JSON object, use --format csv-rows.";
        for (var name : columns) {
            if (RecordCsv.COLUMNS.stream().noneMatch(name::equalsIgnoreCase)
                    || columns.stream().filter(name::equalsIgnoreCase).count() > 1) {
                throw new CodecException(
                        "The column %s is unknown or repeated. %s".formatted(quote(name), advice));
            }
        }
        if (!columns.isEmpty() && columns.stream().noneMatch("value"::equalsIgnoreCase)) {
            throw new CodecException(advice);
        }
    }

    /// Without an encoding, a cell is text, and an empty key is null.
    private Imported encode(
            Map<String, String> row, String name, Encoder selected, List<Header> headers) {
        requireUnedited(row, name);
        var cell = row.getOrDefault(name, "");
        var encoding = row.getOrDefault(name + "Encoding", "").strip().toLowerCase(Locale.ROOT);
        var bytes =
                switch (encoding) {
                    case "" -> cell.isEmpty() && name.equals("key") ? null : Bytes.fromText(cell);
                    case "text" -> Bytes.fromText(cell);
                    case "escaped" -> Bytes.fromText(CsvEscapes.unescape(cell));
                    case "base64" -> Bytes.fromBase64(cell.replace("'", ""));
                    case "null" -> {
                        if (!cell.isBlank()) {
                            throw new CodecException(
                                    "The encoding is null, but the cell is not empty.");
                        }
                        yield null;
                    }
                    default ->
                            throw new CodecException(
                                    "The encoding %s is not text, escaped, base64 or null."
                                            .formatted(quote(encoding)));
                };
        boolean isExported =
                !row.getOrDefault("offset", "").isBlank()
                        || !row.getOrDefault(name + "Format", "").isBlank();
        if (isExported) {
            selected.requireSchemaId(bytes, headers);
        }
        var encoder =
                bytes == null || isExported || encoding.equals("base64")
                        ? selected
                        : selected.forText(headers);
        if (bytes == null || !encoder.hasFormat()) {
            return Imported.unchanged(bytes);
        }
        // Bytes in another format can be valid text by chance.
        if (encoding.equals("base64")
                || !row.getOrDefault(name + "Format", "").strip().matches("|text|json")) {
            throw new CodecException(
                    "Bytes cannot be encoded again. Omit --%s-format to send them as they are."
                            .formatted(name));
        }
        var text = table.cell(Bytes.toText(ByteBuffer.wrap(bytes)));
        return Imported.ofText(encoder, encoder.explaining(() -> encoder.encodeCell(text)));
    }

    private static void requireUnedited(Map<String, String> row, String name) {
        var checksum = row.getOrDefault(name + "Checksum", "").strip();
        var decoded = row.getOrDefault(name + "Decoded", "");
        if (!checksum.isEmpty()
                && !decoded.isBlank()
                && !ExportChecksum.parse(checksum).matchesDecoded(RecordCsv.comparable(decoded))) {
            throw new CodecException(
                    "%sDecoded was changed, by an edit or by a spreadsheet, but only JSON can be encoded again. Export with --format json to edit it, or remove the column to send the bytes."
                            .formatted(name));
        }
    }

    private static List<Header> headers(String cell) {
        var invalid =
                new CodecException(
                        "Write them as [{\"a\": \"1\"}, {\"b\": {\"base64\": \"/w==\"}}].");
        if (!((cell.isBlank() ? List.of() : JsonValues.parse(cell)) instanceof List<?> list)) {
            throw invalid;
        }
        var headers = new ArrayList<Header>();
        for (var each : list) {
            if (!(each instanceof Map<?, ?> entries)) {
                throw invalid;
            }
            entries.forEach((name, value) ->
                    headers.add(
                            new RecordHeader(
                                    (String) name,
                                    switch (value) {
                                        case null -> null;
                                        case String text -> Bytes.fromText(text);
                                        case Map<?, ?> map
                                                when map.get("base64") instanceof String base64 ->
                                                Bytes.fromBase64(base64);
                                        default -> throw invalid;
                                    })));
        }
        return headers;
    }

    @Override
    public boolean canContinue() {
        return isChecked && table.canContinue();
    }
}
