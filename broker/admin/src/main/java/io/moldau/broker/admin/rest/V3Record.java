package io.moldau.broker.admin.rest;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.admin.records.OutgoingRecord;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.text.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// One record of v3, from its JSON to its result.
@NullMarked
final class V3Record {
    private static final List<String> FIELDS =
            List.of("key", "value", "partition_id", "headers", "timestamp");
    private static final List<String> ENTRY_FIELDS =
            Stream.concat(Stream.of("id"), FIELDS.stream()).toList();
    private static final List<String> HEADER_FIELDS = List.of("name", "value");

    private @Nullable String id;
    private @Nullable V3Data key;
    private @Nullable V3Data value;
    private @Nullable Integer partition;
    private Header[] headers = Record.EMPTY_HEADERS;
    private long timestampMs;

    private @Nullable PartFormat keyFormat;
    private @Nullable PartFormat valueFormat;
    private @Nullable OutgoingRecord encoded;
    private @Nullable RestException encodingFailure;

    /// @param isEntry whether the record is an entry of a batch, and so has an id
    V3Record(JsonInput in, ProduceCall call, boolean isEntry) throws IOException {
        call.countItem();
        timestampMs = call.nowMs();
        var fields = in.object(isEntry ? ENTRY_FIELDS : FIELDS);
        for (var name = fields.next(); name != null; name = fields.next()) {
            switch (name) {
                case "id" -> id = in.string();
                case "key" -> key = V3Data.read(in, RecordPart.KEY);
                case "value" -> value = V3Data.read(in, RecordPart.VALUE);
                case "partition_id" -> partition = in.integer();
                case "headers" -> headers = in.isNull() ? headers : readHeaders(in, call);
                default -> timestampMs = in.isNull() ? timestampMs : readTimestamp(in);
            }
        }
        if (key == null && headers.length == 0 && !fields.has("value")) {
            throw in.invalid("A record needs a 'key', a 'value' or 'headers'");
        }
    }

    private static Header[] readHeaders(JsonInput in, ProduceCall call) throws IOException {
        var headers = new ArrayList<Header>();
        in.requireArray();
        while (in.nextElement()) {
            call.countItem();
            String name = null;
            JsonSlice value = null;
            var fields = in.object(HEADER_FIELDS);
            for (var field = fields.next(); field != null; field = fields.next()) {
                if (field.equals("name")) {
                    name = in.string();
                } else {
                    value = in.slice();
                }
            }
            if (name == null || Bytes.hasUnpairedSurrogate(name)) {
                throw in.invalid("A header needs a 'name' that UTF-8 can encode");
            }
            try {
                headers.add(
                        new RecordHeader(
                                name, value == null ? null : Bytes.toArray(value.asBinary())));
            } catch (CodecException _) {
                throw in.invalid("The value of header %s is not Base64".formatted(quote(name)));
            }
        }
        return headers.toArray(Header[]::new);
    }

    private static long readTimestamp(JsonInput in) throws IOException {
        long timestampMs;
        try {
            timestampMs = Instant.parse(Objects.requireNonNull(in.string())).toEpochMilli();
        } catch (DateTimeException | ArithmeticException _) {
            timestampMs = -1;
        }
        if (timestampMs < 0) {
            throw in.invalid("A timestamp is a time since 1970, such as 2027-01-31T12:00:00Z");
        }
        return timestampMs;
    }

    @Nullable String id() {
        return id;
    }

    /// Returns null if the record's data or schema is wrong.
    @Nullable OutgoingRecord encode(ProduceCall call, int index) {
        try {
            ByteBuffer keyBytes = null;
            ByteBuffer valueBytes = null;
            if (key != null) {
                keyFormat = key.format(call);
                keyBytes = call.encode(index, RecordPart.KEY, keyFormat, key.data());
            }
            if (value != null) {
                valueFormat = value.format(call);
                valueBytes = call.encode(index, RecordPart.VALUE, valueFormat, value.data());
            }
            encoded =
                    new OutgoingRecord(
                            new SimpleRecord(timestampMs, keyBytes, valueBytes, headers),
                            partition);
        } catch (RestException failure) {
            if (failure.isOfRequest()) {
                throw failure; // Later records would overtake one that the client sends again.
            }
            encodingFailure = failure;
        }
        return encoded;
    }

    void addTo(RecordResults results) {
        if (encoded == null) {
            results.add(Objects.requireNonNull(encodingFailure), true);
        } else {
            results.add(encoded);
        }
    }

    /// Returns null if the record is stored.
    @Nullable RestException failure() {
        return encoded == null ? encodingFailure : RecordResults.failureOf(encoded);
    }

    OutgoingRecord stored() {
        return Objects.requireNonNull(encoded);
    }

    /// Appends the fields `key` and `value` of a stored record, each after a comma.
    void appendParts(StringBuilder json) {
        appendPart(json, "key", keyFormat, stored().content().key());
        appendPart(json, "value", valueFormat, stored().content().value());
    }

    private static void appendPart(
            StringBuilder json,
            String name,
            @Nullable PartFormat format,
            @Nullable ByteBuffer bytes) {
        if (format == null) {
            return;
        }
        json.append(",\"").append(name).append("\":{\"type\":\"").append(format.type());
        json.append("\",\"size\":").append(bytes == null ? 0 : bytes.remaining());
        var schema = format.schema();
        if (schema != null) {
            json.append(",\"subject\":").append(Json.of(schema.subject()));
            json.append(",\"schema_id\":").append(schema.id());
            json.append(",\"schema_version\":").append(schema.version());
        }
        json.append('}');
    }
}
