package io.moldau.broker.records.file;

import static io.moldau.broker.records.file.InputFields.in;
import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.codec.ExportChecksum;
import io.moldau.broker.records.codec.Importer;
import io.moldau.broker.records.codec.Importer.Imported;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.broker.records.value.ValueBudget;
import io.moldau.broker.text.Json;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/// Reads JSON Lines: what [RecordJson] writes, and the records of the admin API.
public final class JsonRecordReader implements RecordReader {
    private static final Set<String> FIELDS = fieldNames();
    private static final Set<String> HEADER_FIELDS = Set.of("name", "value", "valueBase64");

    private final Reader text;
    private final InputRecord.Encoders encoders;
    private final Importer keys;
    private final Importer values;
    private final char[] buffer = new char[8_192];
    private int position;
    private int limit;
    private long line;
    private boolean isWithinLine;

    public JsonRecordReader(InputStream in, InputRecord.Encoders encoders) throws IOException {
        this.text = TextFile.markingMalformed(in);
        this.encoders = encoders;
        keys = new Importer(encoders.key());
        values = new Importer(encoders.value());
    }

    private static Set<String> fieldNames() {
        var names =
                new HashSet<>(
                        List.of(
                                "topic",
                                "partition",
                                "offset",
                                "timestamp",
                                "headers",
                                "transaction"));
        for (var suffix :
                List.of(
                        "",
                        "Base64",
                        "Format",
                        "Guessed",
                        "SchemaId",
                        "Type",
                        "Checksum",
                        "Decoded",
                        "Error")) {
            names.add("key" + suffix);
            names.add("value" + suffix);
        }
        return names;
    }

    @Override
    public long line() {
        return line;
    }

    @Override
    public boolean canContinue() {
        return !isWithinLine;
    }

    @Override
    public @Nullable InputRecord next() throws IOException {
        String json;
        do {
            json = readLine();
        } while (json != null && json.isBlank());
        if (json == null) {
            return null;
        }
        InputFields.requireNoZeroBytes(json);
        if (json.contains("}\r{")) {
            throw new CodecException(
                    "The lines end in carriage returns. Save the file with line feeds.");
        }
        if (!JsonValues.startsWithAny(json, "{") || !json.stripTrailing().endsWith("}")) {
            throw new CodecException(
                    "The line is not a whole JSON object. Write one record per line; jq -c converts indented JSON, and jq -c '.[]' an array.");
        }
        var parsed =
                (Map<?, ?>)
                        JsonValues.parse(
                                InputFields.requireDecodable(json), ValueBudget.ofRecord());
        return record(
                parsed.containsKey("timestampMs") && parsed.containsKey("producerId")
                        ? ofApiRecord(parsed)
                        : parsed);
    }

    private InputRecord record(Map<?, ?> fields) {
        requireKnown(
                fields,
                FIELDS,
                "A record has value, and optionally key, headers, timestamp and partition. To send each line as a value, omit --format json.");
        if (!fields.containsKey("value")
                && !fields.containsKey("valueBase64")
                && !fields.containsKey("valueDecoded")) {
            throw new CodecException(
                    "The record has no value. For a tombstone, write \"value\": null.");
        }
        var headers = in("headers", () -> headers(fields.get("headers")));
        var key = in("key", () -> encode(fields, "key", encoders.key(), keys, headers));
        var value = in("value", () -> encode(fields, "value", encoders.value(), values, headers));
        return new InputRecord(
                InputFields.partition(fields.get("partition")),
                InputFields.timestampMs(fields.get("timestamp"), fields.containsKey("offset")),
                key.bytes(),
                value.bytes(),
                Imported.validHeaders(headers, key, value),
                InputFields.isUncommitted(fields.get("transaction")));
    }

    /// An exported record has an offset or a checksum, and keeps its bytes unless the user has
    /// selected a format. So do bytes in Base64. The topic's schema encodes all other data.
    private static Imported encode(
            Map<?, ?> fields,
            String name,
            Encoder encoder,
            Importer importer,
            List<Header> headers) {
        var text = fields.get(name);
        boolean hasBytes = fields.containsKey(name) || fields.containsKey(name + "Base64");
        boolean isExported =
                (text == null || text instanceof String)
                        && (fields.containsKey("offset")
                                || fields.containsKey(name + "Format")
                                || fields.containsKey(name + "Checksum"));
        if (hasBytes ? text != null && !isExported : fields.containsKey(name + "Decoded")) {
            var selected = encoder.forText(hasBytes ? headers : List.of());
            if (selected.hasFormat() && !encoder.hasFormat()) {
                return selected.explaining(
                        () -> toBytes(fields, name, selected, importer.forText(), headers));
            }
        }
        var imported = toBytes(fields, name, encoder, importer, headers);
        if (isExported && !encoder.isFor(fields.get("topic"))) {
            encoder.requireSchemaId(imported.bytes(), headers);
        }
        return imported;
    }

    private static Imported toBytes(
            Map<?, ?> fields,
            String name,
            Encoder encoder,
            Importer importer,
            List<Header> headers) {
        var bytes = bytes(fields, name);
        var format = field(fields, name + "Format", String.class);
        var checksumText = field(fields, name + "Checksum", String.class);
        var checksum = checksumText == null ? null : ExportChecksum.parse(checksumText);
        if (checksum != null && fields.containsKey(name) && fields.get(name + "Base64") != null) {
            throw new CodecException("Set either %s or %sBase64.".formatted(name, name));
        }
        if (!fields.containsKey(name + "Decoded")) {
            // The export has not taken these bytes for text.
            boolean isBinary = format != null || (checksum != null && checksum.matchesBytes(bytes));
            return isBinary && (format == null || !format.matches("text|json"))
                    ? Imported.unchanged(bytes)
                    : encodeText(fields, name, bytes, encoder);
        }
        var decoded = fields.get(name + "Decoded");
        var typeName = field(fields, name + "Type", String.class);
        boolean hasBytes = fields.containsKey(name) || fields.containsKey(name + "Base64");
        if (format == null && hasBytes && !encoder.hasFormat()) {
            throw new CodecException(
                    "Set --%s-format to encode %sDecoded, or remove it to send the bytes."
                            .formatted(name, name));
        }
        if (!hasBytes && !encoder.hasFormat()) {
            throw new CodecException("Set --%s-format to encode %sDecoded.".formatted(name, name));
        }
        if (format == null) {
            return Imported.encoded(encoder.encodeValue(decoded, typeName));
        }
        var schemaId = field(fields, name + "SchemaId", Long.class);
        return importer.toBytes(
                new Importer.Exported(
                        bytes,
                        format(format),
                        Boolean.TRUE.equals(field(fields, name + "Guessed", Boolean.class)),
                        schemaId == null ? null : schemaId.intValue(),
                        typeName,
                        hasBytes ? checksum : null,
                        decoded),
                headers);
    }

    private static Imported encodeText(
            Map<?, ?> fields, String name, byte @Nullable [] bytes, Encoder encoder) {
        if (bytes == null || !encoder.hasFormat()) {
            return Imported.unchanged(bytes);
        }
        if (fields.get(name) == null) {
            throw new CodecException(
                    "It has only bytes, which cannot be encoded again. Omit --%s-format to send them as they are."
                            .formatted(name));
        }
        if (fields.containsKey(name + "Error") && !fields.containsKey(name + "Checksum")) {
            throw new CodecException(
                    "The export could not decode it. Omit --%s-format to send its bytes, or remove %sError to encode them as text."
                            .formatted(name, name));
        }
        return Imported.encoded(encoder.encodeText(Bytes.toText(ByteBuffer.wrap(bytes))));
    }

    private static <T> @Nullable T field(Map<?, ?> fields, String name, Class<T> type) {
        var value = fields.get(name);
        if (value != null && !type.isInstance(value)) {
            throw new CodecException("%s is not valid for %s.".formatted(quote(value), name));
        }
        return type.cast(value);
    }

    private static DataFormat format(String label) {
        return Stream.of(DataFormat.values())
                .filter(format -> format != DataFormat.AUTO && format.label().equals(label))
                .findAny()
                .orElseThrow(
                        () -> new CodecException("%s is not a format.".formatted(quote(label))));
    }

    /// A field that is not a string stands for its JSON text.
    private static byte @Nullable [] bytes(Map<?, ?> fields, String name) {
        var plain = fields.get(name);
        var base64 = fields.get(name + "Base64");
        if (base64 == null) {
            return plain == null
                    ? null
                    : Bytes.fromText(plain instanceof String text ? text : Json.of(plain));
        }
        if (plain != null || !(base64 instanceof String text)) {
            throw new CodecException(
                    "Set either %s, or %sBase64 to a string.".formatted(name, name));
        }
        return Bytes.fromBase64(text);
    }

    private static List<Header> headers(@Nullable Object field) {
        var advice = "Write them as [{\"name\": \"a\", \"value\": \"1\"}].";
        if (field != null && !(field instanceof List)) {
            throw new CodecException(advice);
        }
        var headers = new ArrayList<Header>();
        for (var each : field == null ? List.of() : (List<?>) field) {
            if (!(each instanceof Map<?, ?> header && header.get("name") instanceof String name)) {
                throw new CodecException(advice);
            }
            requireKnown(header, HEADER_FIELDS, advice);
            headers.add(new RecordHeader(name, bytes(header, "value")));
        }
        return headers;
    }

    private static void requireKnown(Map<?, ?> fields, Set<String> known, String advice) {
        for (var name : fields.keySet()) {
            if (!known.contains(name.toString())) {
                throw new CodecException(
                        "The field %s is unknown. %s".formatted(quote(name), advice));
            }
        }
    }

    /// Converts a `TopicRecord` of the admin API.
    private static Map<?, ?> ofApiRecord(Map<?, ?> record) {
        var fields = new HashMap<Object, Object>(record);
        fields.remove("producerId");
        fields.put("timestamp", fields.remove("timestampMs"));
        putApiData(fields, "key", record.get("key"));
        putApiData(fields, "value", record.get("value"));
        if (record.get("headers") instanceof List<?> headers) {
            var converted = new ArrayList<Map<Object, Object>>();
            for (var each : headers) {
                converted.add(new HashMap<>());
                if (each instanceof Map<?, ?> header) {
                    converted.getLast().put("name", header.get("key"));
                    putApiData(converted.getLast(), "value", header.get("value"));
                }
            }
            fields.put("headers", converted);
        }
        return fields;
    }

    private static void putApiData(Map<Object, Object> fields, String name, @Nullable Object data) {
        if (data instanceof Map<?, ?> content && Boolean.FALSE.equals(content.get("truncated"))) {
            if (content.get("text") != null) {
                fields.put(name, content.get("text"));
            } else {
                fields.remove(name);
            }
            fields.put(name + "Base64", content.get("base64"));
            if (content.get("error") != null) {
                fields.put(name + "Error", content.get("error"));
            }
            if (content.get("decoded") instanceof Map<?, ?> decoded
                    && decoded.get("format") instanceof String format
                    && decoded.get("text") instanceof String text) {
                fields.put(name + "Format", format);
                fields.put(name + "Guessed", decoded.get("guessed"));
                fields.put(name + "SchemaId", content.get("schemaId"));
                fields.put(name + "Type", decoded.get("typeName"));
                fields.put(name + "Checksum", decoded.get("checksum"));
                fields.put(
                        name + "Decoded",
                        in(
                                name,
                                () ->
                                        format(format).isStructured()
                                                        || (format.matches("(int|float)..")
                                                                && text.matches("-?[0-9].*"))
                                                ? JsonValues.parse(text, ValueBudget.ofRecord())
                                                : text));
            }
        } else if (data != null) {
            throw new CodecException("The record is truncated. Export it to get all of its bytes.");
        }
    }

    private @Nullable String readLine() throws IOException {
        line++;
        var result = new StringBuilder();
        while (true) {
            if (position == limit) {
                position = 0;
                limit = Math.max(0, text.read(buffer));
                if (limit == 0) {
                    return result.isEmpty() ? null : result.toString();
                }
            }
            int start = position;
            while (position < limit && buffer[position] != '\n') {
                position++;
            }
            if (result.length() + position - start > InputFields.RECORD_CHARS_MAX) {
                isWithinLine = true;
                throw new CodecException(
                        "The line exceeds %s MiB.".formatted(InputFields.RECORD_CHARS_MAX >> 20));
            }
            if (position < limit && result.isEmpty()) {
                return new String(buffer, start, position++ - start);
            }
            result.append(buffer, start, position - start);
            if (position < limit) {
                position++;
                return result.toString();
            }
        }
    }
}
