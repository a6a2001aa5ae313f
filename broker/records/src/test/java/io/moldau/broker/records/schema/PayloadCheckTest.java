package io.moldau.broker.records.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.value.Bytes;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PayloadCheckTest {
    private static final PayloadCheck AVRO_ORDER =
            compile(
                    DataFormat.AVRO,
                    """
                    {'type': 'record', 'name': 'shop.Order', 'fields': [
                      {'name': 'id', 'type': 'int'},
                      {'name': 'paid', 'type': 'boolean'},
                      {'name': 'state', 'type': {'type': 'enum', 'name': 'State', 'symbols': ['NEW', 'SENT']}},
                      {'name': 'items', 'type': {'type': 'array', 'items': {'type': 'record', 'name': 'Item', 'fields': [
                        {'name': 'note', 'type': ['null', 'string']}]}}}]}
                    """);

    private static final PayloadCheck PROTOBUF_ORDER =
            compile(
                    DataFormat.PROTOBUF,
                    """
                    syntax = 'proto3'; package shop;
                    message Order {
                      int32 id = 1; repeated Item items = 2; repeated fixed32 codes = 3; Order next = 4;
                      map<string, string> tags = 5;
                      message Item { string note = 1; }
                    }
                    message Refund { string reason = 1; }
                    """);

    private static PayloadCheck compile(DataFormat format, String schema) {
        return PayloadChecks.compile(
                new SchemaSource(format, schema.replace('\'', '"'), new LinkedHashMap<>()));
    }

    private static ByteBuffer bytes(String hex) {
        var bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
    }

    private static @Nullable Violation check(PayloadCheck check, String hex) {
        var payload = bytes(hex);
        return check.check(payload, payload);
    }

    private static @Nullable Violation checkJson(String schema, String json) {
        var payload = ByteBuffer.wrap(json.replace('\'', '"').getBytes(UTF_8));
        return compile(DataFormat.JSON_SCHEMA, schema).check(payload, payload);
    }

    private static void assertVerdict(
            @Nullable Violation violation, @Nullable String field, @Nullable String cause) {
        if (cause == null) {
            assertThat(violation).isNull();
        } else {
            assertThat(violation).isNotNull();
            assertThat(violation.cause()).contains(cause);
            assertThat(violation.field()).isEqualTo(field == null ? "" : field);
        }
    }

    private static String repeat(int count, String separator, IntFunction<String> text) {
        return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining(separator));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    02 01 02 04 00 020261 00          |              |
                    02 01 02 03 08 00 020261 00       |              |
                    02 01 02 03 06 00 020261 00       | items        | size of a block
                    02 01 02 00 00                    |              | 1 bytes follow
                    02 01                             | state        | ends early
                    ffffffff1f 01 02 00               | id           | 32 bits
                    02 02 02 00                       | paid         | neither 0 nor 1
                    02 01 04 00                       | state        | index 2
                    02 01 02 04 00 01 00              | items.1.note | index -1
                    02 01 02 02 00 02 0202ff 00       | items.1.note | not UTF-8
                    02 01 02 02 0201 00               | items.0.note | negative
                    02 01 02 02 02feffffff0f 00       | items.0.note | ends early
                    02 01 02 feffffffffffffff7f 00    | items        | more items than bytes
                    02 01 02 ffffffffffffffffff01 00  | items        | out of range
                    """)
    void namesTheFieldOfAvro(String hex, @Nullable String field, @Nullable String cause) {
        assertVerdict(check(AVRO_ORDER, hex), field, cause);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    00                          |              |
                    00 0801 1203 0a0161         |              |
                    00 1a04 01000000 1d02000000 |              |
                    00 7801 7b 0801 7c          |              |
                    0202 0a0161                 |              |
                    040000 0a0161               |              |
                    040002 0a0161               |              | select no type
                    0204                        |              | select no type
                    01                          |              | select no type
                    ''                          |              | select no type
                    00 0a0161                   | id           | wire type 2
                    00 1200 0801 1203 0a01ff    | items.1.note | not UTF-8
                    00 1202 0a05 6161616161     | items.0.note | ends early
                    00 1a03 010000              | codes        | ends early
                    00 2a03 0a01ff              | tags.0.key   | not UTF-8
                    00 0801 00                  |              | number 0
                    00 7b 0801                  |              | ends early
                    00 7c                       |              | wire type 4
                    """)
    void namesTheFieldOfProtobuf(String hex, @Nullable String field, @Nullable String cause) {
        assertVerdict(check(PROTOBUF_ORDER, hex), field, cause);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'id': 1, 'mail': 'none', 'code': 'ab'}  |               |
                    {}                                       | id            | required
                    {'id': 1, 'items': [{}, {'price': 'x'}]} | items.1.price | number expected
                    {'id': 1, 'code': 'xy'}                  | code          | pattern
                    {'id': 'x', 'id': 1}                     | id            | repeats
                    {'id': 1} 2                              |               | More text
                    secret                                   |               | not JSON
                    ``                                       |               | empty
                    """)
    void namesTheFieldOfJson(String json, @Nullable String field, @Nullable String cause) {
        var violation =
                checkJson(
                        """
                        {'$schema': 'http://json-schema.org/schema#', 'required': ['id'], 'properties': {
                          'mail': {'format': 'email'}, 'code': {'pattern': '^(?!x|z)[a-z]{2,}?$'},
                          'items': {'items': {'properties': {'price': {'type': 'number'}}}}}}
                        """,
                        json);

        assertVerdict(violation, field, cause);
        assertThat(String.valueOf(violation)).doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'definitions': {'unused': {'$ref': '#/nowhere'}, 'note': 'a text'}, 'items': {'type': 'integer'}}
                    {'definitions': {'a': {'type': 'integer'}}, 'items': {'$ref': '#/$defs/a'}}
                    {'definitions': {'a': {'type': 'integer'}}, 'items': {'$ref': '#/definitions/a', 'required': true}}
                    {'items': {'id': 'item', 'type': 'integer'}}
                    {'id': ':[', '$defs': [], 'items': {'type': 'integer'}}
                    {'$schema': 'http://json-schema.org/draft-04/schema#', 'if': 1, 'items': {'type': 'integer'}}
                    {'default': NaN, 'items': {'type': 'integer'}}
                    {'items': {'type': 'integer'}}}
                    """)
    void appliesTheIrregularJsonSchemasThatTheRegistryAccepts(String schema) {
        assertThat(checkJson(schema, "[1]")).isNull();
        assertVerdict(checkJson(schema, "['a']"), "0", "integer expected");
    }

    @Test
    void acceptsExactlyTheStringsThatJavaDecodes() {
        var check = compile(DataFormat.AVRO, "'string'");
        int[] edges = {0, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0};
        var payload = ByteBuffer.allocate(5).put(0, (byte) 8);
        for (int first = 0; first < 0x100; first++) {
            for (int i = 0; i < edges.length * 9; i++) {
                int rest = (edges[i / 9] << 16) + 0x6000 * (i % 3) + 0x60 * (i / 3 % 3) + 0x2020;
                payload.putInt(1, first << 24 | rest);

                assertThat(check.check(payload, payload) == null)
                        .isEqualTo(Bytes.isUtf8(payload.slice(1, 4)));
            }
        }
    }

    @Test
    void findsAnInvalidByteAnywhereInAString() {
        var check = compile(DataFormat.AVRO, "'string'");
        for (int length = 1; length <= 25; length++) {
            var payload = ByteBuffer.allocate(1 + length).put(0, (byte) (2 * length));
            assertThat(check.check(payload, payload)).isNull();
            for (int at = 1; at <= length; at++) {
                assertThat(check.check(payload, payload.put(at, (byte) 0xff))).isNotNull();
                payload.put(at, (byte) 0);
            }
        }
    }

    @Test
    void acceptsAvroBytesWithoutALength() {
        assertThat(check(compile(DataFormat.AVRO, "'bytes'"), "ffff")).isNull();
    }

    @Test
    void readsTheMessageIndexesOfAHeader() {
        assertThat(PROTOBUF_ORDER.check(bytes("0202"), bytes("0a0161"))).isNull();
        assertThat(PROTOBUF_ORDER.typeName(bytes("040000"))).isEqualTo("shop.Order.Item");
        assertThat(PROTOBUF_ORDER.typeName(bytes("0204"))).isNull();
    }

    @Test
    void requiresEachRequiredField() {
        var check =
                compile(
                        DataFormat.PROTOBUF,
                        "enum E { A = 1; } message M { %s }"
                                .formatted(
                                        repeat(
                                                70,
                                                " ",
                                                i -> "required E f%s = %s;".formatted(i, 16 + i))));
        IntFunction<String> field =
                i -> HexFormat.of().toHexDigits((short) (0x8001 + i % 16 * 0x800 + i / 16));

        assertThat(check(check, "00" + repeat(70, "", i -> field.apply(i) + "01"))).isNull();
        for (int absent : new int[] {0, 63, 64, 69}) {
            var fields = repeat(70, "", i -> field.apply(i) + (i == absent ? "02" : "01"));

            assertVerdict(check(check, "00" + fields), "f" + absent, "required");
        }
    }

    @Test
    void boundsItemsWithoutBytes() {
        var check =
                compile(
                        DataFormat.AVRO,
                        "{'type': 'array', 'items': {'type': 'array', 'items': 'null'}}");

        assertThat(check(check, "02 80897a 00 00")).isNull();
        assertVerdict(check(check, "04 80897a 00 80897a 00 00"), "1", "take no bytes");
        assertVerdict(check(check, "02 feffffffffffffff7f 00 00"), "0", "take no bytes");
    }

    @Test
    void boundsNesting() {
        var list =
                compile(
                        DataFormat.AVRO,
                        "{'type': 'record', 'name': 'L', 'fields': [{'name': 'next', 'type': ['null', 'L']}]}");
        var endless =
                compile(
                        DataFormat.AVRO,
                        "{'type': 'record', 'name': 'L', 'fields': [{'name': 'next', 'type': 'L'}]}");

        assertThat(check(list, "02".repeat(999) + "00")).isNull();
        assertThat(check(list, "02".repeat(100_000) + "00").cause()).contains("levels");
        assertThat(check(endless, "").cause()).contains("levels");
        assertThat(check(PROTOBUF_ORDER, "00" + "7b".repeat(100) + "7c".repeat(100))).isNull();
        assertThat(check(PROTOBUF_ORDER, "00" + "7b".repeat(101) + "7c".repeat(101)).cause())
                .contains("levels");
        assertThat(checkJson("{}", "[".repeat(100_000)).cause()).contains("levels");
    }

    @Test
    void boundsPatterns() {
        var branches = "(?=.?)" + "(a?|b?)".repeat(60) + "(?!)";

        assertThat(checkJson("{'pattern': '%s'}".formatted(branches), "''").cause())
                .containsAnyOf("steps", "5 s");
        assertThat(
                        checkJson(
                                        "{'pattern': '(a{99}){99}b'}",
                                        "'%s'".formatted("a".repeat(100_000)))
                                .cause())
                .contains("steps");
    }

    @Test
    void triesEachAlternativeAfterManyErrors() {
        var schema = "{'oneOf': [{'items': {'type': 'string'}}, {'items': {'type': 'integer'}}]}";
        var numbers = repeat(1_000, ",", Integer::toString);

        assertThat(checkJson(schema, "[" + numbers + "]")).isNull();
        assertThat(checkJson(schema, "[" + numbers + ", true]")).isNotNull();
    }

    @Test
    void rejectsEveryPayloadOfAnInvalidSchema() {
        for (var format :
                new DataFormat[] {DataFormat.AVRO, DataFormat.PROTOBUF, DataFormat.JSON_SCHEMA}) {
            assertVerdict(check(compile(format, "{"), "00"), "", "cannot be checked");
        }
    }

    @Test
    void compilesASchemaOnceForItsReferences() {
        var checks = new PayloadChecks();
        IntFunction<SchemaSource> withSize =
                size ->
                        new SchemaSource(
                                DataFormat.AVRO,
                                "[\"F\"]",
                                new LinkedHashMap<>(
                                        Map.of(
                                                "F",
                                                "{\"type\": \"fixed\", \"name\": \"F\", \"size\": %s}"
                                                        .formatted(size))));

        assertThat(checks.of(withSize.apply(1))).isSameAs(checks.of(withSize.apply(1)));
        assertThat(check(checks.of(withSize.apply(1)), "0001")).isNull();
        assertThat(check(checks.of(withSize.apply(2)), "0001")).isNotNull();
    }

    @Test
    void allocatesNothingForAValidRecord() {
        var avro = bytes("02 01 02 04 00 020261 00");
        var protobuf = bytes("00 0801 1203 0a0161 1a04 01000000");
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int records = 1_000;
        long allocated = 0;
        // The first round loads the classes.
        for (int round = 0; round < 2; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < records; i++) {
                var _ = AVRO_ORDER.check(avro, avro);
                var _ = PROTOBUF_ORDER.check(protobuf, protobuf);
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }

        assertThat(allocated / records).isLessThan(8);
    }
}
