package io.moldau.chaos.fuzz;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Decoder;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.file.CsvRecordReader;
import io.moldau.broker.records.file.InputRecord;
import io.moldau.broker.records.file.JsonRecordReader;
import io.moldau.broker.records.file.RecordReader;
import io.moldau.broker.records.filter.RecordSelector;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.chaos.fuzz.ParserFuzzTarget.Sample;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/// The files that `moldau produce` imports, and a filter with a record to which it applies.
final class RecordToolSamples {
    private static final String CSV =
            """
            partition,timestamp,key,keyEncoding,value,headers\r
            0,2026-01-31T12:00:00Z,YWJj,base64,"a ""b""
            c",\r
            1,1769860800000,k,,'=1,\r
            """;
    private static final String JSON_LINES =
            """
            {"partition": 0, "timestamp": 1769860800000, "keyBase64": "YWJj", "value": "a", "headers": [{"name": "h", "value": "1"}]}
            {"timestamp": "2026-01-31T12:00:00Z", "key": null, "value": {"a": [1.5]}, "transaction": "aborted"}
            """;
    private static final String FILTER =
            """
            value.total * 2 > 10 && value.tags.exists(t, t.matches("^a")) && size(key) < 9 && offset % 2 == 1
                || value.tags[1] in ["b"] && time > now - duration("1h") && int(value.total) == 12
            """;
    private static final String VALUE = "{\"total\": 12.5, \"tags\": [\"a\", \"b\"]}";

    private static final CodecOptions KEYS = CodecOptions.of(RecordPart.KEY, null);
    private static final CodecOptions VALUES = CodecOptions.of(RecordPart.VALUE, null);
    private static final InputRecord.Encoders ENCODERS =
            new InputRecord.Encoders(Encoder.of(KEYS, null), Encoder.of(VALUES, null));

    private RecordToolSamples() {}

    static List<Sample> all() {
        var selector = selector(FILTER);
        return List.of(
                Sample.of("CSV file", CSV, RecordToolSamples::readCsv),
                Sample.of("CSV file in UTF-16", CSV.getBytes(UTF_16), RecordToolSamples::readCsv),
                Sample.of(
                        "JSON file",
                        JSON_LINES,
                        input ->
                                readAll(
                                        new JsonRecordReader(
                                                new ByteArrayInputStream(input), ENCODERS))),
                Sample.of(
                        "filter",
                        FILTER,
                        input -> test(selector(new String(input, UTF_8)), VALUE.getBytes(UTF_8))),
                Sample.of("filtered value", VALUE, input -> test(selector, input)));
    }

    private static void readCsv(byte[] file) throws IOException {
        readAll(new CsvRecordReader(new ByteArrayInputStream(file), null, ENCODERS));
    }

    private static void readAll(RecordReader reader) throws IOException {
        while (reader.next() != null) {}
    }

    private static RecordSelector selector(String filter) {
        return new RecordSelector("a", null, filter, Instant.EPOCH);
    }

    private static void test(RecordSelector selector, byte[] value) {
        var _ =
                selector.test(
                        new RecordView(
                                new RecordView.Position("orders", 0, 7, 1_000),
                                ByteBuffer.wrap("key".getBytes(UTF_8)),
                                ByteBuffer.wrap(value),
                                new Header[] {new RecordHeader("h", value)},
                                new RecordView.Decoders(
                                        new Decoder(KEYS, null), new Decoder(VALUES, null))));
    }
}
