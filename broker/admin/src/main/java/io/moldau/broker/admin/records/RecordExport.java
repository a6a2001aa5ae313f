package io.moldau.broker.admin.records;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.RecordModel.RecordData;
import io.moldau.broker.admin.model.RecordModel.TopicRecord;
import io.moldau.broker.text.ControlCharacters;
import io.moldau.broker.text.Json;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Formats exported records. JSON Lines preserves every byte; CSV is for spreadsheets.
final class RecordExport {
    private static final JsonType RECORD = JsonType.of(TopicRecord.class);

    /// Spreadsheets keep 15 digits of a number.
    private static final long EXACT_NUMBER_LIMIT = 1_000_000_000_000_000L;

    /// A character that starts a formula, also in full width, at the start of a cell. A spreadsheet
    /// whose list separator is `;` ignores the quotes and starts a cell after each `;`.
    private static final Pattern FORMULA =
            Pattern.compile("(^|;)(?=[\\s\\p{Z}\"]*+[=+\\-@\uff1d\uff0b\uff0d\uff20])");

    private RecordExport() {}

    static String jsonLines(List<TopicRecord> records) {
        var lines = new StringBuilder();
        records.forEach(record -> lines.append(JsonWriter.write(RECORD, record)).append('\n'));
        return lines.toString();
    }

    /// The byte order mark makes spreadsheets read the file as UTF-8. A null key or value has the
    /// encoding `null`.
    static String csv(List<TopicRecord> records) {
        var csv =
                new StringBuilder(
                        "\ufeffpartition,offset,timestamp,transaction,key,keyEncoding,value,valueEncoding,headers\r\n");
        for (var record : records) {
            var headers =
                    record.headers().stream()
                            .map(header ->
                                    Collections.singletonMap(header.key(), content(header.value())))
                            .toList();
            var cells =
                    List.of(
                            Integer.toString(record.partition()),
                            (record.offset() < EXACT_NUMBER_LIMIT ? "" : "'") + record.offset(),
                            Instant.ofEpochMilli(record.timestampMs()).toString().replace("+", ""),
                            record.transaction() == null
                                    ? ""
                                    : JsonType.nameOf(record.transaction()),
                            cell(content(record.key())),
                            encoding(record.key()),
                            cell(content(record.value())),
                            encoding(record.value()),
                            cell(Json.of(headers)));
            csv.append(String.join(",", cells)).append("\r\n");
        }
        return csv.toString();
    }

    private static @Nullable String content(@Nullable RecordData data) {
        if (data == null) {
            return null;
        }
        return data.text() == null ? data.base64() : data.text();
    }

    private static String encoding(@Nullable RecordData data) {
        if (data == null) {
            return "null";
        }
        return data.text() == null ? "base64" : "text";
    }

    /// Quotes a text, replaces its control characters, and puts an apostrophe before a formula.
    private static String cell(@Nullable String text) {
        if (text == null) {
            return "";
        }
        var inert = FORMULA.matcher(ControlCharacters.replace(text)).replaceAll("$1'");
        return '"' + inert.replace("\"", "\"\"") + '"';
    }
}
