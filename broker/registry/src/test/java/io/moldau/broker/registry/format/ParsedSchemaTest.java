package io.moldau.broker.registry.format;

import static io.moldau.broker.registry.format.TestSchemas.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TypeProto;
import io.moldau.broker.registry.format.protobuf.ParsedProtobufSchema;
import io.moldau.env.Clock;
import io.moldau.proto.registry.Registry;
import io.moldau.proto.registry.SchemaType;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParsedSchemaTest {
    private static final String DECLARATIONS =
            """
            syntax = "proto2";
            package shop;

            import "google/protobuf/descriptor.proto";
            import "confluent/meta.proto";

            option java_package = "com.shop";

            message Order {
              reserved 7 to 9;
              reserved "old";

              option deprecated = true;

              required string id = 1 [(confluent.field_meta) = {doc: "Zoë \\"1\\"", params: [{key: "a", value: "1"}], tags: ["PII"]}];
              optional uint32 count = 2 [(shop.unit) = "kg", default = 4000000000, json_name = "n"];
              optional .shop.State state = 3 [default = PAID];
              repeated int32 codes = 4 [packed = true];
              map<string, .shop.Order> parts = 5;

              oneof payment {
                bytes card = 6 [default = "\\001a"];
              }

              extensions 100 to max;
            }
            enum State {
              option allow_alias = true;

              NEW = 0;
              PAID = 1 [deprecated = true];
              SETTLED = 1;
            }

            extend .google.protobuf.FieldOptions {
              optional string unit = 50000;
            }

            service Shop {
              rpc Buy (stream .shop.Order) returns (.shop.Order);
            }
            """;

    private static ParsedSchema protobuf(String text) {
        return parse(SchemaType.PROTOBUF, text);
    }

    /// Stored digests depend on these texts, so a new version of a library must not change them.
    @Test
    void theCanonicalTextsAreStable() {
        var avro =
                parse(
                        SchemaType.AVRO,
                        "{'x':1,'fields':[{'default':1.5,'doc':'d','type':{'type':'double'},'name':'a'},{'name':'c','type':'s.C'}],'name':'s.R','type':'record'}",
                        "s.C",
                        "{'type':'fixed','name':'s.C','size':1}");

        assertThat(avro.canonicalText().replace('"', '\''))
                .isEqualTo(
                        "{'type':'record','name':'R','namespace':'s','fields':[{'name':'a','type':'double','doc':'d','default':1.5},{'name':'c','type':'C'}],'x':1}");
        assertThat(parse(SchemaType.JSON, "{ 'type': 'number', 'maximum': 1.50 }").canonicalText())
                .isEqualTo("{\"type\":\"number\",\"maximum\":1.50}");
        assertThat(protobuf(DECLARATIONS).canonicalText()).isEqualTo(DECLARATIONS);
    }

    @Test
    void everyDeclarationSurvivesTheDescriptor() {
        assertThat(
                        protobuf(protobuf(DECLARATIONS).formatted("serialized").orElseThrow())
                                .canonicalText())
                .isEqualTo(DECLARATIONS);
    }

    @Test
    void aCompilersDescriptorKeepsItsMessagesAndFields() throws IOException {
        for (var file :
                List.of(
                        TypeProto.getDescriptor(),
                        StructProto.getDescriptor(),
                        Registry.getDescriptor())) {
            var schema = protobuf(Base64.getEncoder().encodeToString(file.toProto().toByteArray()));

            var returned =
                    FileDescriptorProto.parseFrom(
                            Base64.getDecoder()
                                    .decode(schema.formatted("serialized").orElseThrow()));
            assertThat(
                            returned.getMessageTypeList()
                                    .toString()
                                    .replaceAll(" *json_name.*\n", "")
                                    .lines()
                                    .sorted()
                                    .toList())
                    .isEqualTo(
                            file.toProto()
                                    .getMessageTypeList()
                                    .toString()
                                    .replaceAll(" *json_name.*\n", "")
                                    .lines()
                                    .sorted()
                                    .toList());
        }
    }

    @Test
    void aNestedMessageAfterAMapKeepsItsIndex() {
        var text = "syntax = 'proto3'; message A { %s message B {} }";
        var compiled =
                protobuf(
                        text.formatted(
                                "repeated MEntry m = 1; message MEntry { option map_entry = true; string key = 1; string value = 2; }"));
        var written = protobuf(text.formatted("map<string, string> m = 1;"));

        assertThat(
                        ((ParsedProtobufSchema) protobuf(compiled.canonicalText()))
                                .file()
                                .getMessageTypes()
                                .getFirst()
                                .findNestedTypeByName("B")
                                .getIndex())
                .isOne();
        assertThat(compiled.canonicalText()).isNotEqualTo(written.canonicalText());
        assertThat(compiled.normalizedText()).isNotEqualTo(written.normalizedText());
        assertThat(compiled.textOfClient(ClientLibrary.JAVA, true))
                .isEqualTo(written.canonicalText());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    AVRO     | {'type':'record'                                                               | not JSON at line 1
                    AVRO     | 'Missing'                                                                      | Missing
                    AVRO     | {'type':'record','name':'a-b','fields':[]}                                     | not a valid name
                    AVRO     | {'type':'record','name':'R','fields':[{'name':'a','type':'int','default':''}]} | not a value of its type
                    AVRO     | {'type':'record','name':'R','fields':[{'name':'a','type':'R','default':{}}]}   | not a value of its type
                    PROTOBUF | syntax = 'proto3'; import '/etc/b.proto'; message A { B b = 1; }               | needs references for the imports
                    PROTOBUF | syntax = 'proto3'; message A { B b = 1; }                                      | is not defined
                    PROTOBUF | edition = '1999';                                                              | only 2023 and 2024
                    PROTOBUF | syntax = 'proto3'; message A { oneof o { map<int32, A> m = 1; } }              | has a map
                    PROTOBUF | hello                                                                          | neither a .proto file
                    JSON     | {'$ref':'http://127.0.0.1:1/a.json'}                                           | Nothing is fetched
                    JSON     | {'type':'text'}                                                                | keyword type
                    JSON     | {'properties':{'a':1}}                                                         | not a JSON Schema
                    """)
    void anInvalidSchemaIsRejectedWithItsCause(SchemaType type, String text, String cause) {
        assertThatThrownBy(() -> parse(type, text).validate(true, TestSchemas.deadline()))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void optionsSurviveWithoutTheirImportsAndWithAnyValue() {
        var connect =
                "syntax = 'proto3'; import 'confluent/types/decimal.proto'; message A { confluent.type.Decimal a = 1 [(confluent.field_meta) = {params: [{key: 'scale', value: '2'}]}]; }";
        var own =
                "syntax = 'proto3'; import 'google/protobuf/descriptor.proto'; extend google.protobuf.FileOptions { uint32 n = 5000; bytes b = 5001; } option %s;";

        assertThat(
                        protobuf(protobuf(connect).formatted("serialized").orElseThrow())
                                .canonicalText())
                .contains("key: \"scale\"");
        assertThat(protobuf(own.formatted("(n) = 4294967295")).canonicalText())
                .contains("option (n) = 4294967295;");
        for (var kept :
                List.of(
                        own.formatted("(b) = '\\377'"),
                        "import 'gogo.proto'; option (gogo.x) = true;")) {
            assertThat(protobuf(kept).canonicalText()).isEqualTo(kept.replace('\'', '"'));
        }
    }

    @Test
    void namesThatEveryMemberWouldCopyAreLimited() {
        var name = "a".repeat(100_000);
        var descriptor =
                Base64.getEncoder()
                        .encodeToString(
                                FileDescriptorProto.newBuilder()
                                        .setPackage(name)
                                        .build()
                                        .toByteArray());

        Map.of(
                        "{'type':'fixed','name':'F','namespace':'%s','size':1}".formatted(name),
                        SchemaType.AVRO,
                        "{'$id':'http://example/%s'}".formatted(name),
                        SchemaType.JSON,
                        "package %s;".formatted(name),
                        SchemaType.PROTOBUF,
                        descriptor,
                        SchemaType.PROTOBUF)
                .forEach((text, type) ->
                        assertThatThrownBy(() -> parse(type, text))
                                .hasMessageContaining("longer than 500"));
    }

    @Test
    void nestingIsLimited() {
        Map.of(
                        SchemaType.AVRO,
                        "{'type':'array','items':",
                        SchemaType.JSON,
                        "{'items':",
                        SchemaType.PROTOBUF,
                        "message A {")
                .forEach((type, level) ->
                        assertThatThrownBy(() -> parse(type, level.repeat(50_000)))
                                .hasMessageContaining("more than 200 levels"));
    }

    @Test
    void aCheckEndsAtItsDeadline() {
        var schema =
                parse(
                        SchemaType.JSON,
                        "{'allOf':[%s{}]}"
                                .formatted("{'anyOf':[{'minimum':1},{'minimum':2}]},".repeat(40)));

        assertThatThrownBy(() ->
                        parse(SchemaType.JSON, "{'minimum':0}")
                                .problemsReading(
                                        schema, new Deadline(Clock.system(), Duration.ZERO)))
                .isInstanceOf(CheckLimitException.class)
                .hasMessageContaining("longer than the limit");
    }
}
