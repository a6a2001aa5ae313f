package io.moldau.broker.records.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.type.Money;
import com.google.type.MoneyProto;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.broker.records.value.UntypedText;
import io.moldau.broker.text.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufSchemaTest {
    private static final String CUSTOMER =
            "syntax = 'proto3'; package shop; message Customer { string name = 1; }";
    private static final String ORDER =
            """
            syntax = "proto3";
            package shop;
            import "common/customer.proto";
            import "confluent/meta.proto";
            import "google/protobuf/any.proto";
            import "google/protobuf/timestamp.proto";
            import "google/protobuf/wrappers.proto";
            message Empty {}
            message Order {
              map<string, Line> lines = 1;
              message Line { sint32 count = 1; }
              enum Status { NEW = 0; FAILED = 1; }
              uint64 order_id = 2 [(confluent.field_meta) = { doc: "x" }];
              Status status = 3;
              optional string note = 4;
              oneof payer { Customer customer = 5; bytes token = 6; }
              google.protobuf.Timestamp at = 7;
              google.protobuf.Int64Value limit = 8;
              repeated Order parts = 9;
              google.protobuf.Any extra = 10;
              repeated int32 codes = 11;
            }
            """;

    private static Schema parse(String text, Map<String, String> references) {
        return SchemaParser.parse(
                new SchemaSource(DataFormat.PROTOBUF, text, new LinkedHashMap<>(references)));
    }

    private static Schema schema() {
        return parse(ORDER, Map.of("common/customer.proto", CUSTOMER));
    }

    private static String decode(PayloadCodec type, String hex) {
        return Json.of(type.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex))));
    }

    @Test
    void decodesWhatItEncodes() {
        var json =
                """
                {"lines":{"a":{"count":-1}},"order_id":18446744073709551615,"status":"NEW","note":"",\
                "at":"2026-01-31T12:00:00Z","limit":9007199254740993,"parts":[],\
                "extra":{"@type":"x/shop.Customer","name":"b"},"codes":[1,300],"customer":{"name":"c"}}\
                """;
        var type = schema().type("Order");

        assertThat(Json.of(type.decode(ByteBuffer.wrap(type.encode(JsonValues.parse(json))))))
                .isEqualTo(json);
    }

    @Test
    void messageIndexesSelectTheType() {
        assertThat(schema().type("Empty").selector()).containsExactly(0);
        assertThat(schema().type("shop.Order").selector()).containsExactly(2, 2);
        assertThat(schema().type("Order.Line").selector()).containsExactly(4, 2, 0);
        assertThat(decode(schema().readType(ByteBuffer.wrap(new byte[] {4, 2, 0})), "0803"))
                .isEqualTo("{\"count\":-2}");
        assertThatThrownBy(() -> schema().readType(ByteBuffer.wrap(new byte[] {2, 8})))
                .hasMessageContaining("select no type");
    }

    /// Both decoding and the check of a payload use the type.
    private static void assertSelects(Schema schema, String name, byte... selector) {
        assertThat(schema.readType(ByteBuffer.wrap(selector)).name()).isEqualTo(name);
        assertThat(schema.compileCheck().typeName(ByteBuffer.wrap(selector))).isEqualTo(name);
    }

    @Test
    void aPathThatSkipsOneMapSkipsAll() {
        var map = "message E { option map_entry = true; string key = 1; string value = 2; }";
        var schema =
                parse(
                        "syntax = 'proto3'; message A { %s message B { %1$s message X {} message Y {} } }"
                                .formatted(map),
                        Map.of());

        assertSelects(schema, "A.B.X", new byte[] {6, 0, 2, 2});
        assertSelects(schema, "A.B.Y", new byte[] {6, 0, 0, 2});
    }

    @Test
    void aFileWithOnlyAPublicImportHasTheImportedMessages() {
        var schema = parse("import public 'a.proto';", Map.of("a.proto", CUSTOMER));

        assertSelects(schema, "shop.Customer", new byte[] {0});
    }

    @Test
    void aBuiltInTypeNeedsNoImport() {
        var schema =
                parse(
                        "syntax = 'proto3'; message M { google.protobuf.Timestamp at = 1; }",
                        Map.of());

        assertThat(decode(schema.type(null), "0a020801"))
                .isEqualTo("{\"at\":\"1970-01-01T00:00:01Z\"}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    edition = '2023'; message M { int32 a = 1; repeated int32 b = 2; }                                                | {"a":0,"b":[1,2]}  | 080012020102
                    edition = '2023'; option features.field_presence = IMPLICIT; message M { int32 a = 1; }                           | {"a":0}            | ``
                    edition = '2024'; export message M { repeated int32 b = 2 [features.repeated_field_encoding = EXPANDED]; }        | {"b":[1,2]}        | 10011002
                    edition = '2023'; enum E { Z = 0; } message M { E e = 1; }                                                        | {"e":7}            | 0807
                    edition = '2023'; option features.message_encoding = DELIMITED; message M { M m = 1; map<bool, M> n = 2; }        | {"m":{"n":{"true":{"n":{}}}},"n":{}} | 0b1204080112000c
                    message M { optional M m = 1 [features = {message_encoding: DELIMITED}]; }                                        | {"m":{}}           | 0b0c
                    message M { repeated group G = 1 { required int32 a = 2; } }                                                      | {"g":[{"a":3}]}    | 0b10030c
                    """)
    void featuresAndGroupsDecideTheEncoding(String text, String json, String hex) {
        var schema = parse(text, Map.of());
        var type = schema.type("M");
        var bytes = type.encode(JsonValues.parse(json));

        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(hex);
        assertThat(decode(type, hex)).isEqualTo(json);
        assertThat(schema.compileCheck().check(ByteBuffer.allocate(1), ByteBuffer.wrap(bytes)))
                .isNull();
    }

    @Test
    void doesNotChooseAmongSeveralTypes() {
        assertThatThrownBy(() -> schema().type(null))
                .hasMessageContaining("shop.Empty, shop.Order, shop.Order.Line");
    }

    @Test
    void writesRepeatedFieldsAsTheSchemaSays() {
        var type =
                parse(
                                "syntax = 'proto3'; message M { repeated int32 a = 1 [packed = false]; }",
                                Map.of())
                        .type(null);

        assertThat(type.encode(Map.of("a", List.of(1L, 2L)))).containsExactly(8, 1, 8, 2);
    }

    @Test
    void showsThatFieldsAreUnknown() {
        assertThat(decode(schema().type("Empty"), "0803")).isEqualTo("{\"@unknownFields\":[1]}");
    }

    @Test
    void boundsHostileData() {
        var type = schema().type("Order");

        assertThatThrownBy(() -> decode(type, "4a00".repeat(500_000)))
                .hasMessageContaining("200000 elements");
        assertThatThrownBy(() -> decode(type, "7b".repeat(500_000)))
                .hasMessageContaining("100 levels");
        assertThatThrownBy(() -> decode(type, "22ffffffff07")).hasMessageContaining("is truncated");
    }

    @Test
    void namesAMissingImportAndACycle() {
        assertThatThrownBy(() -> parse(ORDER, Map.of()))
                .hasMessageContaining("common/customer.proto");
        assertThatThrownBy(() -> parse("import 'a.proto';", Map.of("a.proto", "import 'a.proto';")))
                .hasMessageContaining("imports itself");
    }

    @Test
    void findsTheImportsOfAFile(@TempDir Path root) throws IOException {
        Files.writeString(
                Files.createDirectory(root.resolve("common")).resolve("customer.proto"), CUSTOMER);
        var file =
                Files.writeString(
                        Files.createDirectory(root.resolve("shop")).resolve("order.proto"),
                        "\ufeff" + ORDER);

        assertThat(
                        decode(
                                SchemaFiles.read(file, DataFormat.PROTOBUF, null).type("Order"),
                                "2a030a0163"))
                .contains("\"customer\":{\"name\":\"c\"}");
    }

    @Test
    void encodesLikeAGeneratedClassWithADescriptorSet(@TempDir Path root) throws IOException {
        var set =
                FileDescriptorSet.newBuilder()
                        .addFile(MoneyProto.getDescriptor().toProto())
                        .build();
        var type =
                SchemaFiles.read(
                                Files.write(root.resolve("money.desc"), set.toByteArray()),
                                DataFormat.PROTOBUF,
                                "google.type.Money")
                        .type("google.type.Money");

        assertThat(type.encode(JsonValues.parse("{\"currency_code\": \"EUR\", \"units\": 3}")))
                .isEqualTo(
                        Money.newBuilder()
                                .setCurrencyCode("EUR")
                                .setUnits(3)
                                .build()
                                .toByteArray());
    }

    @Test
    void rejectsInputThatTheJsonParserWouldChange() {
        var type = schema().type("Order");

        assertThatThrownBy(() -> type.encode(Map.of("orderId", new UntypedText("1.23457E+17"))))
                .hasMessageContaining("not an integer");
        assertThatThrownBy(() -> type.encode(Map.of("limit", new UntypedText("1.000"))))
                .hasMessageContaining("not an integer");
        assertThatThrownBy(() ->
                        type.encode(Map.of("parts", List.of(Map.of("at", "2026-02-30T12:00:00Z")))))
                .hasMessageContaining("not a valid time");
        assertThat(type.encode(Map.of("order_id", new UntypedText("7"), "at", new UntypedText(""))))
                .containsExactly(16, 7);
    }

    @Test
    void boundsTheMemoryOfMessagesWithManyOptionalFields() {
        var text = new StringBuilder("syntax = 'proto3'; message Wide { repeated Wide parts = 1;");
        for (int number = 2; number < 2_000; number++) {
            text.append("optional bool f%s = %s;".formatted(number, number));
        }
        var type = parse(text + "}", Map.of()).type(null);

        assertThatThrownBy(() -> decode(type, "0a00".repeat(10_000)))
                .hasMessageContaining("16 MiB");
    }
}
