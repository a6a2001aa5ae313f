package io.moldau.broker.admin.rest;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.admin.records.OutgoingRecord;
import io.moldau.broker.text.Json;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// One request of v3. Each record has its own formats, and one that cannot be encoded does not keep
/// the others from being sent.
@NullMarked
final class V3Produce {
    private static final int MULTI_STATUS = 207;
    private static final List<String> BATCH_FIELDS = List.of("entries");
    private static final Pattern ENTRY_ID = Pattern.compile("[0-9a-zA-Z_-]{1,80}");

    private final ProduceCall call;
    private final RecordResults results = new RecordResults();

    /// The fields that all stored records share.
    private final String topicFields;

    /// Most records have the timestamp of the previous one.
    private long lastTimestampMs = -1;

    private String lastTimestamp = "";

    V3Produce(ProduceCall call) {
        this.call = call;
        this.topicFields =
                "\"cluster_id\":"
                        + Json.of(call.clusterId())
                        + ",\"topic_name\":"
                        + Json.of(call.topic());
    }

    /// @param mediaType in lower case, without parameters
    static void checkType(String mediaType) {
        if (!mediaType.equals("application/json")) {
            throw new RestException(
                    RestException.WRONG_CONTENT_TYPE, "The Content-Type must be application/json.");
        }
    }

    /// Serves `records`, whose body is one record or several in a row. Each result is a line.
    RestResponse respondToRecords(byte[] body) {
        var records = JsonInput.read(body, this::readRecords);
        produce(records);
        return results.response(200, out -> writeLines(out, records));
    }

    /// Serves `records:batch`.
    RestResponse respondToBatch(byte[] body) {
        var records = JsonInput.read(body, this::readEntries);
        produce(records);
        return results.response(MULTI_STATUS, out -> writeBatch(out, records));
    }

    private List<V3Record> readRecords(JsonInput in) throws IOException {
        if (in.isArray()) {
            throw in.invalid(
                    "Send the records one after the other without an array, or use records:batch");
        }
        var records = new ArrayList<V3Record>();
        do {
            records.add(new V3Record(in, call, false));
        } while (in.nextElement());
        return records;
    }

    private List<V3Record> readEntries(JsonInput in) throws IOException {
        var records = new ArrayList<V3Record>();
        var ids = new HashSet<String>();
        var fields = in.object(BATCH_FIELDS);
        while (fields.next() != null) {
            in.requireArray();
            while (in.nextElement()) {
                var record = new V3Record(in, call, true);
                var id = record.id();
                if (id == null || !ENTRY_ID.matcher(id).matches()) {
                    throw invalidBatch(
                            "The entry at index %s needs an 'id' of 1 to 80 letters, digits, hyphens and underscores."
                                    .formatted(records.size()));
                }
                if (!ids.add(id)) {
                    throw invalidBatch("Two entries have the id %s.".formatted(quote(id)));
                }
                records.add(record);
            }
        }
        if (records.isEmpty()) {
            throw invalidBatch("The request needs at least one element in 'entries'.");
        }
        return records;
    }

    private static RestException invalidBatch(String message) {
        return new RestException(RestException.INVALID_BATCH, message);
    }

    private void produce(List<V3Record> records) {
        var outgoing = new ArrayList<OutgoingRecord>(records.size());
        for (int i = 0; i < records.size(); i++) {
            var encoded = records.get(i).encode(call, i);
            if (encoded != null) {
                outgoing.add(encoded);
            }
        }
        call.produce(outgoing);
        records.forEach(record -> record.addTo(results));
    }

    private void writeLines(Writer out, List<V3Record> records) throws IOException {
        var json = new StringBuilder();
        for (var record : records) {
            var failure = record.failure();
            if (failure == null) {
                appendStored(json.append("{\"error_code\":200,"), record);
            } else {
                RestResponse.appendError(json.append('{'), failure);
            }
            RestResponse.flushIfFull(json.append("}\r\n"), out);
        }
        out.append(json);
    }

    private void writeBatch(Writer out, List<V3Record> records) throws IOException {
        var json = new StringBuilder("{");
        results.appendSummary(json);
        writeEntries(out, json.append("\"successes\":["), records, true);
        writeEntries(out, json.append("],\"failures\":["), records, false);
        out.append(json.append("]}"));
    }

    private void writeEntries(
            Writer out, StringBuilder json, List<V3Record> records, boolean areStored)
            throws IOException {
        var separator = "";
        for (var record : records) {
            var failure = record.failure();
            if ((failure == null) != areStored) {
                continue;
            }
            json.append(separator).append("{\"id\":\"").append(record.id()).append("\",");
            if (failure == null) {
                appendStored(json, record);
            } else {
                RestResponse.appendError(json, failure);
            }
            RestResponse.flushIfFull(json.append('}'), out);
            separator = ",";
        }
    }

    private void appendStored(StringBuilder json, V3Record record) {
        var stored = record.stored();
        if (stored.timestampMs() != lastTimestampMs) {
            lastTimestampMs = stored.timestampMs();
            lastTimestamp = Instant.ofEpochMilli(lastTimestampMs).toString();
        }
        json.append(topicFields).append(",\"partition_id\":").append(stored.partition());
        json.append(",\"offset\":").append(stored.offset());
        json.append(",\"timestamp\":\"").append(lastTimestamp).append('"');
        record.appendParts(json);
    }
}
