package io.moldau.broker.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.RecordModel.ExportFormat;
import io.moldau.broker.admin.model.RecordModel.RecordData;
import io.moldau.broker.admin.model.RecordModel.TopicRecord;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.file.RecordCsv;
import io.moldau.broker.records.file.RecordJson;
import io.moldau.broker.text.ControlCharacters;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// Converts the records of a read into the elements of its response.
@FunctionalInterface
interface RecordRenderer<T> {
    /// @param bytes the approximate size in the response
    record Rendered<T>(T value, long bytes) {}

    Rendered<T> render(StoredRecord record, RecordView view);

    static RecordRenderer<TopicRecord> model(int truncateBytes) {
        return (record, view) -> {
            var model = record.toModel(view, truncateBytes);
            long bytes =
                    record.truncatedBytes(truncateBytes)
                            + addedBytes(model.key())
                            + addedBytes(model.value());
            for (var header : model.headers()) {
                bytes += escapeBytes(header.key()) + addedBytes(header.value());
            }
            return new Rendered<>(model, bytes);
        };
    }

    static RecordRenderer<String> lines(ExportFormat format) {
        var modelType = JsonType.of(TopicRecord.class);
        return (record, view) -> {
            var transaction =
                    record.transaction() == null ? null : JsonType.nameOf(record.transaction());
            var line =
                    switch (format) {
                        case JSON -> jsonLine(view, transaction);
                        case JSONL ->
                                JsonWriter.write(modelType, record.toModel(view, Integer.MAX_VALUE))
                                        + "\n";
                        case CSV -> RecordCsv.row(view, transaction);
                    };
            return new Rendered<>(line, line.length());
        };
    }

    private static String jsonLine(RecordView view, @Nullable String transaction) {
        var out = new ByteArrayOutputStream();
        try {
            RecordJson.write(view, transaction, out);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to an array", e);
        }
        return out.toString(UTF_8);
    }

    /// Returns the size that the decoded form and JSON add to the bytes.
    private static long addedBytes(@Nullable RecordData data) {
        if (data == null) {
            return 0;
        }
        var decoded = data.decoded() == null ? "" : data.decoded().text();
        var error = data.error() == null ? "" : data.error();
        return escapeBytes(data.text()) + decoded.length() + escapeBytes(decoded) + error.length();
    }

    /// A control character takes six bytes.
    private static long escapeBytes(@Nullable String text) {
        return text == null ? 0 : 5 * text.chars().filter(ControlCharacters::contains).count();
    }
}
