package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.records.OutgoingRecord;
import io.moldau.broker.admin.records.SchemaSelection;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.text.Json;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// One request of v2: records whose keys and values have the format of the content type. If one
/// cannot be encoded, none is sent.
@NullMarked
final class V2Produce {
    /// Confluent's client for Node.js sends the same body with the content types of v1.
    private static final Pattern CONTENT_TYPE =
            Pattern.compile(
                    "application/vnd\\.kafka\\.(binary|json|avro|jsonschema|protobuf)\\.v[12]\\+json");

    private static final String V1_BINARY = "application/vnd.kafka.v1+json";

    private static final List<String> FIELDS =
            List.of("records", "key_schema", "key_schema_id", "value_schema", "value_schema_id");
    private static final List<String> RECORD_FIELDS = List.of("key", "value", "partition");

    private record Parsed(
            @Nullable JsonSlice key, @Nullable JsonSlice value, @Nullable Integer partition) {}

    /// What the request says about its keys, or about its values.
    private final class Part {
        private final RecordPart part;
        private @Nullable String schema;
        private @Nullable Integer schemaId;
        private boolean hasData;

        Part(RecordPart part) {
            this.part = part;
        }

        @Nullable JsonSlice read(JsonInput in) throws IOException {
            var data = in.slice();
            hasData |= data != null;
            return data;
        }

        void check() {
            boolean hasSchema = schema != null || schemaId != null;
            if (type.schemaFormat() == null && hasSchema) {
                throw new RestException(
                        RestException.INVALID,
                        "The request has a schema for its %ss, but its content type has none. Use that of avro, jsonschema or protobuf."
                                .formatted(part.label()));
            }
            if (type.schemaFormat() != null && !hasSchema && hasData) {
                throw new RestException(
                        part == RecordPart.KEY
                                ? RestException.NO_KEY_SCHEMA
                                : RestException.NO_VALUE_SCHEMA,
                        "A record has a %1$s, so the request needs %1$s_schema or %1$s_schema_id."
                                .formatted(part.label()));
            }
            if (schema != null && schemaId != null) {
                throw new RestException(
                        RestException.MALFORMED,
                        "Send either %1$s_schema or %1$s_schema_id.".formatted(part.label()));
            }
        }

        PartFormat format() {
            return schema == null && schemaId == null
                    ? new PartFormat(type, null)
                    : call.formatOf(
                            new SchemaSelection(
                                    part,
                                    type.schemaFormat(),
                                    null,
                                    SchemaSelection.SubjectStrategy.TOPIC_NAME,
                                    schemaId,
                                    null,
                                    schema));
        }
    }

    private final ProduceCall call;
    private final DataType type;
    private final Part keys = new Part(RecordPart.KEY);
    private final Part values = new Part(RecordPart.VALUE);

    V2Produce(ProduceCall call, DataType type) {
        this.call = call;
        this.type = type;
    }

    /// @param mediaType in lower case, without parameters
    static DataType typeOf(String mediaType) {
        if (mediaType.equals(V1_BINARY)) {
            return DataType.BINARY;
        }
        var matcher = CONTENT_TYPE.matcher(mediaType);
        if (!matcher.matches()) {
            throw new RestException(
                    RestException.WRONG_CONTENT_TYPE,
                    "The Content-Type must be application/vnd.kafka.FORMAT.v2+json, where FORMAT is json, binary, avro, jsonschema or protobuf.");
        }
        return DataType.valueOf(matcher.group(1).toUpperCase(Locale.ROOT));
    }

    /// @param partition that of the path, for the records that name none
    RestResponse respond(byte[] body, @Nullable Integer partition) {
        var parsed = JsonInput.read(body, this::readRequest);
        keys.check();
        values.check();
        var keyFormat = keys.format();
        var valueFormat = values.format();
        var records = new ArrayList<OutgoingRecord>(parsed.size());
        for (var record : parsed) {
            int index = records.size();
            records.add(
                    new OutgoingRecord(
                            new SimpleRecord(
                                    call.nowMs(),
                                    call.encode(index, RecordPart.KEY, keyFormat, record.key()),
                                    call.encode(
                                            index, RecordPart.VALUE, valueFormat, record.value()),
                                    Record.EMPTY_HEADERS),
                            record.partition() == null ? partition : record.partition()));
        }

        call.produce(records);

        var results = new RecordResults();
        records.forEach(results::add);
        return results.response(200, out -> write(out, results, records, keyFormat, valueFormat));
    }

    private List<Parsed> readRequest(JsonInput in) throws IOException {
        var records = new ArrayList<Parsed>();
        var fields = in.object(FIELDS);
        for (var name = fields.next(); name != null; name = fields.next()) {
            switch (name) {
                case "key_schema" -> keys.schema = in.string();
                case "key_schema_id" -> keys.schemaId = in.integer();
                case "value_schema" -> values.schema = in.string();
                case "value_schema_id" -> values.schemaId = in.integer();
                default -> {
                    in.requireArray();
                    while (in.nextElement()) {
                        records.add(readRecord(in));
                    }
                }
            }
        }
        if (records.isEmpty()) {
            throw new RestException(
                    RestException.INVALID, "The request needs at least one element in 'records'.");
        }
        return records;
    }

    private Parsed readRecord(JsonInput in) throws IOException {
        call.countItem();
        JsonSlice key = null;
        JsonSlice value = null;
        Integer partition = null;
        var fields = in.object(RECORD_FIELDS);
        for (var name = fields.next(); name != null; name = fields.next()) {
            switch (name) {
                case "key" -> key = keys.read(in);
                case "value" -> value = values.read(in);
                default -> partition = in.integer();
            }
        }
        if (key == null && !fields.has("value")) {
            throw in.invalid("A record needs a 'key' or a 'value'");
        }
        return new Parsed(key, value, partition);
    }

    private static void write(
            Writer out,
            RecordResults results,
            List<OutgoingRecord> records,
            PartFormat keyFormat,
            PartFormat valueFormat)
            throws IOException {
        var json = new StringBuilder(8 << 10).append('{');
        results.appendSummary(json);
        var separator = "\"offsets\":[";
        for (var record : records) {
            appendOffset(json.append(separator), record);
            separator = ",";
            RestResponse.flushIfFull(json, out);
        }
        json.append("],\"key_schema_id\":").append(schemaIdOf(keyFormat));
        json.append(",\"value_schema_id\":").append(schemaIdOf(valueFormat));
        out.append(json.append('}'));
    }

    private static void appendOffset(StringBuilder json, OutgoingRecord record) {
        var failure = RecordResults.failureOf(record);
        if (failure == null) {
            json.append("{\"partition\":").append(record.partition());
            json.append(",\"offset\":").append(record.offset());
            json.append(",\"error_code\":null,\"error\":null}");
            return;
        }
        // A record of v2 has only these codes.
        int code =
                switch (failure.code()) {
                    case RestException.NOT_AUTHORIZED, RestException.RETRIABLE -> failure.code();
                    default -> RestException.KAFKA_ERROR;
                };
        json.append("{\"partition\":null,\"offset\":null,\"error_code\":").append(code);
        json.append(",\"error\":").append(Json.of(failure.message())).append('}');
    }

    private static String schemaIdOf(PartFormat format) {
        return format.schema() == null ? "null" : Integer.toString(format.schema().id());
    }
}
