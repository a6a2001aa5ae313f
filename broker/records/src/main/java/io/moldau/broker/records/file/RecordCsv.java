package io.moldau.broker.records.file;

import io.moldau.broker.records.codec.Decoded;
import io.moldau.broker.records.codec.ExportChecksum;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.text.Json;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Writes a record as a row for spreadsheets, which [CsvRecordReader] reads back. No cell is a
/// formula or contains a control character.
public final class RecordCsv {
    static final List<String> COLUMNS =
            List.of(
                    "partition",
                    "offset",
                    "timestamp",
                    "transaction",
                    "key",
                    "keyEncoding",
                    "value",
                    "valueEncoding",
                    "headers",
                    "keyFormat",
                    "keyDecoded",
                    "valueFormat",
                    "valueDecoded",
                    "keyChecksum",
                    "valueChecksum");

    /// The byte order mark makes spreadsheets read the file as UTF-8.
    public static final String HEADER = "\ufeff" + String.join(",", COLUMNS) + "\r\n";

    /// Spreadsheets keep 15 digits of a number.
    private static final long EXACT_NUMBER_LIMIT = 1_000_000_000_000_000L;

    private static final Pattern NUMBER =
            Pattern.compile("-?[0-9]{1,400}([.,][0-9]{1,400})?([eE][+-]?[0-9]{1,3})?");

    private RecordCsv() {}

    /// @param transaction the outcome of the record's transaction, if it is known
    public static String row(RecordView record, @Nullable String transaction) {
        var position = record.position();
        var cells = new ArrayList<String>();
        cells.add(Integer.toString(position.partition()));
        cells.add((position.offset() < EXACT_NUMBER_LIMIT ? "" : "'") + position.offset());
        cells.add(
                position.timestampMs() < 0
                        ? ""
                        : Instant.ofEpochMilli(position.timestampMs()).toString().replace("+", ""));
        cells.add(Objects.requireNonNullElse(transaction, ""));
        for (var part : RecordPart.values()) {
            cells.addAll(bytesAndEncoding(record.bytes(part)));
        }
        var headers = new ArrayList<Map<String, Object>>();
        for (var header : record.headers()) {
            headers.add(Collections.singletonMap(header.key(), headerValue(header.value())));
        }
        cells.add(
                quote(headers.isEmpty() ? "[]" : CsvEscapes.jsonWithoutFormulas(Json.of(headers))));
        var checksums = new ArrayList<String>();
        for (var part : RecordPart.values()) {
            var decoded = record.decoded(part);
            var cell = decodedCell(decoded);
            cells.add(formatCell(decoded));
            cells.add(cell == null ? "" : quote(cell));
            checksums.add(
                    decoded instanceof Decoded.Value
                            ? ExportChecksum.of(record.bytes(part), comparable(cell)).toString()
                            : "");
        }
        cells.addAll(checksums);
        return String.join(",", cells) + "\r\n";
    }

    private static List<String> bytesAndEncoding(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return List.of("", "null");
        }
        var text = Bytes.textOrNull(bytes);
        if (text == null || text.indexOf(0) >= 0) {
            return List.of(quote(CsvEscapes.withoutFormulas(Bytes.toBase64(bytes))), "base64");
        }
        return CsvEscapes.isNeeded(text)
                ? List.of(quote(CsvEscapes.escape(text)), "escaped")
                : List.of(quote(text), "text");
    }

    private static @Nullable Object headerValue(byte @Nullable [] value) {
        if (value == null) {
            return null;
        }
        var text = Bytes.textOrNull(ByteBuffer.wrap(value));
        return text == null ? Map.of("base64", Bytes.toBase64(ByteBuffer.wrap(value))) : text;
    }

    private static String formatCell(@Nullable Decoded decoded) {
        return switch (decoded) {
            case Decoded.Value value ->
                    value.format().label() + (value.isGuess() ? " (guess)" : "");
            case Decoded.Failed _ -> "error";
            case null, default -> "";
        };
    }

    private static @Nullable String decodedCell(@Nullable Decoded decoded) {
        return switch (decoded) {
            case Decoded.Value value -> {
                var text = value.text();
                yield CsvEscapes.isNeeded(text) ? CsvEscapes.escape(text) : text;
            }
            case Decoded.Failed failed -> CsvEscapes.escape(failed.message());
            case null, default -> null;
        };
    }

    /// Returns a decoded cell without what a spreadsheet changes when it saves an equal number.
    static Object comparable(String cell) {
        var text = cell.substring(cell.startsWith("'") ? 1 : 0).strip();
        return NUMBER.matcher(text).matches() ? new BigDecimal(text.replace(',', '.')) : text;
    }

    private static String quote(String text) {
        return '"' + text.replace("\"", "\"\"") + '"';
    }
}
