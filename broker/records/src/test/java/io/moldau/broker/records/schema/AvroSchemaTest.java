package io.moldau.broker.records.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.records.value.UntypedText;
import io.moldau.broker.text.Json;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroSchemaTest {
    private static final String ORDER =
            """
            {"type": "record", "name": "Order", "fields": [
              {"name": "id", "type": "long"},
              {"name": "note", "type": ["null", "string"], "default": null},
              {"name": "ref", "type": ["null", "int", "long", "string"], "default": null},
              {"name": "status", "type": {"type": "enum", "name": "Status", "symbols": ["NEW", "FAILED"]}, "default": "NEW"},
              {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 6, "scale": 2}, "default": "\\u0000"},
              {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}, "default": 0},
              {"name": "day", "type": {"type": "int", "logicalType": "date"}, "default": 0},
              {"name": "tags", "type": {"type": "map", "values": {"type": "array", "items": "float"}}, "default": {}},
              {"name": "hash", "type": {"type": "fixed", "name": "Hash", "size": 2}, "default": "ab"}]}
            """;
    private static final String VALUE =
            """
            {"id":9007199254740993,"note":"n","ref":{"long":5},"status":"FAILED","price":-12.50,\
            "at":"1969-12-31T23:59:59.999999Z","day":"2026-01-31","tags":{"a":[0.1,"NaN"]},"hash":"AP8="}\
            """;

    private static PayloadCodec avro(String schema) {
        return SchemaParser.parse(
                        new SchemaSource(DataFormat.AVRO, quoted(schema), new LinkedHashMap<>()))
                .type(null);
    }

    private static String quoted(String text) {
        return text.replace('\'', '"');
    }

    private static byte[] encode(String json) {
        return avro(ORDER).encode(JsonValues.parse(quoted(json)));
    }

    @Test
    void decodesWhatItEncodes() {
        assertThat(Json.of(avro(ORDER).decode(ByteBuffer.wrap(encode(VALUE))))).isEqualTo(VALUE);
    }

    @Test
    void avrosOwnReaderGetsTheValuesAndDefaults() throws IOException {
        var record =
                new GenericDatumReader<GenericRecord>(
                                new org.apache.avro.Schema.Parser().parse(ORDER))
                        .read(
                                null,
                                DecoderFactory.get()
                                        .binaryDecoder(
                                                encode(
                                                        "{'id': 1, 'note': {'string': 'n'}, 'ref': 'r', 'price': 2.55, 'at': '1970-01-01T01:00:01+01:00'}"),
                                                null));

        assertThat(record.toString())
                .isEqualTo(
                        quoted(
                                "{'id': 1, 'note': 'n', 'ref': 'r', 'status': 'NEW', 'price': '\\u0000ÿ', 'at': 1000000, 'day': 0, 'tags': {}, 'hash': [97, 98]}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{} | Field 'id': It is missing",
                "{'id': '1'} | The type is long, but the value is the string '1'",
                "{'id': 1.5} | not an integer",
                "{'id': 1, 'nte': 'x'} | Field 'nte': The schema has no such field",
                "{'id': 1, 'ref': 5} | fits the branches [int, long]",
                "{'id': 1, 'status': 'new'} | not one of",
                "{'id': 1, 'price': 0.001} | does not fit a decimal",
                "{'id': 1, 'at': '2026-01-31T12:00:00'} | a time with its zone",
                "{'id': 1, 'price': '09'} | writes the decimal 123.45 like this",
                "{'id': 1, 'day': 20260131} | would be +57440",
                "{'id': 1, 'at': '1798000000'} | would be 1970",
                "{'id': 1, 'hash': 'abc'} | not Base64 with its padding",
                "{'id': 1, 'tags': {'a': [1, true]}} | Field 'tags.a.1'"
            })
    void namesTheFieldThatDoesNotFit(String json, String message) {
        assertThatThrownBy(() -> encode(json)).hasMessageContaining(message);
    }

    @Test
    void cellIsATimeOnlyIfItsUnitIsPlausible() {
        var codec = avro(ORDER);

        assertThat(encode("{'id': 1, 'day': '20260131'}"))
                .isEqualTo(encode("{'id': 1, 'day': '2026-01-31'}"));
        assertThatThrownBy(
                        () -> codec.encode(Map.of("id", 1L, "at", new UntypedText("1798000000"))))
                .hasMessageContaining("would be 1970-01-01T00:29:58Z");
        assertThat(codec.encode(Map.of("id", 1L, "at", new UntypedText("1798000000000000"))))
                .isEqualTo(encode("{'id': 1, 'at': 1798000000000000}"));
    }

    @Test
    void stringIsADecimalIfAvrosOwnJsonCannotHaveWrittenIt() {
        assertThat(encode("{'id': 1, 'price': '123.45'}"))
                .isEqualTo(encode("{'id': 1, 'price': 123.45}"));
    }

    @Test
    void refusesTheBytesOfAvrosOwnJson() {
        var codec = avro("{'type': 'array', 'items': ['null', 'bytes']}");

        assertThatThrownBy(() -> codec.encode(List.of(Map.of("bytes", "abcd"))))
                .hasMessageContaining("The bytes are ambiguous");
    }

    @Test
    void nullIsNotTheStringNull() {
        var schema =
                SchemaParser.parse(
                        new SchemaSource(
                                DataFormat.AVRO,
                                quoted("['null', 'string']"),
                                new LinkedHashMap<>()));
        var options = new CodecOptions(RecordPart.VALUE, DataFormat.AVRO, schema, false, null);

        assertThat(Encoder.of(options, null).encodeText("null")).containsExactly(0);
    }

    @Test
    void reportsEveryTruncation() {
        var codec = avro(ORDER);
        var bytes = encode(VALUE);
        for (int size = 0; size < bytes.length; size++) {
            var truncated = ByteBuffer.wrap(Arrays.copyOf(bytes, size));
            assertThatThrownBy(() -> codec.decode(truncated))
                    .as("%s bytes", size)
                    .isInstanceOf(CodecException.class);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'type': 'record', 'name': 'R', 'fields': [{'name': 'r', 'type': 'R'}]} | 00 | 100 levels of nesting",
                "{'type': 'array', 'items': 'null'} | 80dac409 | 200000 elements",
                "'string' | feffffff0f | ends early",
                "'int' | 0202 | 1 bytes follow",
                "'boolean' | 02 | a boolean has the value 2",
                "['null', 'int'] | 08 | no index 4"
            })
    void boundsHostileData(String schema, String hex, String message) {
        assertThatThrownBy(() -> avro(schema).decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex))))
                .hasMessageContaining(message);
    }

    @Test
    void decodesARecursiveTypeFromAReference() {
        var references =
                new LinkedHashMap<>(
                        Map.of(
                                "a.Node",
                                quoted(
                                        "{'type': 'record', 'name': 'a.Node', 'fields': [{'name': 'next', 'type': ['null', 'Node']}]}")));
        var codec =
                SchemaParser.parse(
                                new SchemaSource(
                                        DataFormat.AVRO,
                                        quoted("{'type': 'array', 'items': 'a.Node'}"),
                                        references))
                        .type(null);

        assertThat(Json.of(codec.decode(ByteBuffer.wrap(new byte[] {2, 2, 0, 0}))))
                .isEqualTo(quoted("[{'next':{'next':null}}]"));
    }

    @Test
    void theNamesOfPropertiesDoNotOutliveTheirSchema() {
        var name = new WeakReference<>(parsedNameOf("x".repeat(1_000)));

        System.gc();

        assertThat(name.get()).isNull();
    }

    private static String parsedNameOf(String property) {
        var schema =
                new AvroParser(() -> {}).parse("{\"type\":\"int\",\"%s\":1}".formatted(property));
        return schema.getObjectProps().keySet().iterator().next();
    }
}
