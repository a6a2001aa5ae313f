package io.moldau.broker.records.file;

import static io.moldau.broker.records.TestRecords.encoders;
import static io.moldau.broker.records.TestRecords.int64;
import static io.moldau.broker.records.TestRecords.utf8;
import static io.moldau.broker.records.TestRecords.view;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.TestRecords;
import io.moldau.broker.records.codec.Decoded;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.text.ControlCharacters;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordFilesTest {
    @Provide
    Arbitrary<List<InputRecord>> records() {
        var text =
                Arbitraries.of(
                                "a", "\n", "\r", "\t", "\0", "\"", "'", "\\", "\\n", ",", ";", "=",
                                "-", "+", " ", "null", "\u202e", "\ufeff", "\ufffd", "한", "😀",
                                "{}")
                        .list()
                        .ofMaxSize(8)
                        .map(parts -> String.join("", parts));
        var data =
                Arbitraries.oneOf(
                                text.map(TestRecords::utf8),
                                Arbitraries.longs().map(TestRecords::int64),
                                Arbitraries.bytes().array(byte[].class).ofMaxSize(20))
                        .injectNull(0.1);
        var headers =
                Combinators.combine(text, data).<Header>as(RecordHeader::new).list().ofMaxSize(3);
        return Combinators.combine(Arbitraries.longs().greaterOrEqual(0), data, data, headers)
                .as((timestampMs, key, value, list) ->
                        new InputRecord(2, timestampMs, key, value, list, false))
                .list()
                .ofMaxSize(10);
    }

    private static RecordView viewOf(InputRecord record) {
        return view(
                record.timestampMs(),
                record.key(),
                record.value(),
                record.headers().toArray(Header[]::new));
    }

    private static List<InputRecord> read(String format, byte[] file, DataFormat valueFormat)
            throws IOException {
        var in = new ByteArrayInputStream(file);
        var reader =
                switch (format) {
                    case "json" -> new JsonRecordReader(in, encoders(valueFormat));
                    case "csv" -> new CsvRecordReader(in, null, encoders(valueFormat));
                    default -> new CsvRowReader(in, null, "id", encoders(valueFormat));
                };
        var records = new ArrayList<InputRecord>();
        for (var record = reader.next(); record != null; record = reader.next()) {
            records.add(record);
        }
        return records;
    }

    @Property(tries = 200)
    void jsonGivesTheSameRecords(@ForAll("records") List<InputRecord> records) throws IOException {
        var file = new ByteArrayOutputStream();
        for (var record : records) {
            RecordJson.write(viewOf(record), null, file);
        }

        assertThat(read("json", file.toByteArray(), DataFormat.AUTO))
                .usingRecursiveComparison()
                .withEqualsForType(Header::equals, Header.class)
                .isEqualTo(records);
    }

    @Property(tries = 200)
    void csvGivesTheSameRecordsAndHasNoFormula(@ForAll("records") List<InputRecord> records)
            throws IOException {
        var rows = records.stream().map(record -> RecordCsv.row(viewOf(record), null)).toList();

        assertThat(read("csv", utf8(RecordCsv.HEADER + String.join("", rows)), DataFormat.AUTO))
                .usingRecursiveComparison()
                .withEqualsForType(Header::equals, Header.class)
                .isEqualTo(records);
        assertThat(rows).allSatisfy(row -> assertThat(row).doesNotContainPattern(";[\" ]*[=+@-]"));
        assertThat(rows)
                .allMatch(row -> row.strip().chars().noneMatch(ControlCharacters::contains));
    }

    @Test
    void csvKeepsSimilarValuesDistinct() {
        assertThat(List.of(int64(1), int64(13), utf8("a\nb"), utf8("a\tb")))
                .map(value ->
                        RecordCsv.row(view(0, null, value), null)
                                .replace("2,7,1970-01-01T00:00:00Z,,,null,", "")
                                .strip()
                                .replaceFirst(",,(crc:.*)?$", ""))
                .containsExactly(
                        "\"AAAAAAAAAAE=\",base64,\"[]\",,,int64 (guess),\"1\"",
                        "\"AAAAAAAAAA0=\",base64,\"[]\",,,int64 (guess),\"13\"",
                        "\"a\\nb\",escaped,\"[]\",,,,",
                        "\"a\\tb\",escaped,\"[]\",,,,");
    }

    @Test
    void jsonSplitsLargeValuesBetweenCharacters() throws IOException {
        var text = utf8("a" + "😀".repeat(40_000));
        var binary = "\u00ff".repeat(100_001).getBytes(ISO_8859_1);
        var file = new ByteArrayOutputStream();
        RecordJson.write(view(0, text, binary), null, file);

        var record = read("json", file.toByteArray(), DataFormat.AUTO).getFirst();

        assertThat(record.key()).isEqualTo(text);
        assertThat(record.value()).isEqualTo(binary);
    }

    @Test
    void formatEncodesTheDecodedField() throws IOException {
        var file =
                utf8(
                        "{\"value\": \"stale\", \"valueDecoded\": 5}\n{\"value\": 6}\n{\"value\": \"7\"}");

        assertThat(read("json", file, DataFormat.INT64))
                .map(InputRecord::value)
                .containsExactly(int64(5), int64(6), int64(7));
    }

    @Test
    void spaceAfterEachDelimiterIsNotPartOfACell() throws IOException {
        var record =
                read("csv", utf8("partition, key, value\n2.0, k,  v"), DataFormat.AUTO).getFirst();

        assertThat(record.partition()).isEqualTo(2);
        assertThat(record.key()).isEqualTo(utf8("k"));
        assertThat(record.value()).isEqualTo(utf8(" v"));
    }

    @Test
    void readsATableAsASpreadsheetSavesIt() throws IOException {
        var file = "sep=;\r\nid;name;\r\n;;\r\n1;\"Zoë; \"\"Z\"\"\";\r\n".getBytes(UTF_16);

        assertThat(read("rows", file, DataFormat.AUTO))
                .map(record ->
                        new String(record.key(), UTF_8) + " " + new String(record.value(), UTF_8))
                .containsExactly("1 {\"id\":\"1\",\"name\":\"Zoë; \\\"Z\\\"\"}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "json | {\"id\": 1} | The field 'id' is unknown",
                "json | {\"key\": \"k\"} | has no value",
                "json | [{\"value\": 1}] | one record per line",
                "json | {\"value\": 1, \"value\": 2} | repeats the name",
                "json | {\"value\": 1, \"timestamp\": 1798000000} | does not look like milliseconds",
                "json | {\"valueDecoded\": 1} | Set --value-format",
                "json | {\"value\": \"\\ud800\"} | unpaired surrogate",
                "json | {\"value\": \"Zoë\"} | not UTF-8",
                "json | {\"timestampMs\": 1, \"producerId\": null, \"value\": {\"text\": \"a\", \"truncated\": true}} | truncated",
                "csv | id,name~1,a | --format csv-rows",
                "csv | value,timestamp~a,2026-01-31 12:00 | a time with its zone",
                "csv | key,value~a | The row has 1 cells",
                "csv | value~\"a~b | malformed",
                "rows | id,a;b~1,2 | --csv-delimiter",
                "rows | id,id~1,2 | repeats 'id'"
            })
    void refusesAmbiguousInput(String format, String content, String message) {
        assertThatThrownBy(() ->
                        read(
                                format,
                                content.replace('~', '\n').getBytes(ISO_8859_1),
                                DataFormat.AUTO))
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"json, {\"value\": 1}", "csv, value~a", "rows, id;name~1;a"})
    void refusesUtf16WithoutAByteOrderMark(String format, String content) {
        for (var charset : List.of(UTF_16LE, UTF_16BE)) {
            var file = content.replace('~', '\n').getBytes(charset);

            assertThatThrownBy(() -> read(format, file, DataFormat.AUTO))
                    .hasMessageContaining("UTF-16 without a byte order mark");
        }
    }

    @Test
    void doesNotEncodeTheExportedBytesOfACsvRowAgain() throws IOException {
        var csv = "value,valueEncoding,valueFormat,valueDecoded\ncafe,text,hex,63616665\n";
        var reader =
                new CsvRecordReader(
                        new ByteArrayInputStream(utf8(csv)), null, encoders(DataFormat.HEX));

        assertThatThrownBy(reader::next).hasMessageContaining("Omit --value-format");
    }

    @Test
    void importsAnExportedValueThatIsAtTheLimits() throws IOException {
        var value = utf8("[".repeat(100) + "1,".repeat(199_899) + "1" + "]".repeat(100));
        var json = TestRecords.decoder(DataFormat.JSON);
        var record =
                new RecordView(
                        new RecordView.Position("orders", 0, 0, 0),
                        null,
                        ByteBuffer.wrap(value),
                        new Header[0],
                        new RecordView.Decoders(json, json));
        var out = new ByteArrayOutputStream();
        RecordJson.write(record, null, out);

        assertThat(record.decoded(RecordPart.VALUE)).isInstanceOf(Decoded.Value.class);
        assertThat(
                        new JsonRecordReader(
                                        new ByteArrayInputStream(out.toByteArray()),
                                        encoders(DataFormat.AUTO))
                                .next()
                                .value())
                .isEqualTo(value);
    }
}
