package io.moldau.broker.registry.format.protobuf;

import static io.moldau.broker.registry.format.TestSchemas.problems;
import static io.moldau.broker.registry.format.protobuf.TestProtos.descriptorOf;
import static io.moldau.broker.registry.format.protobuf.TestProtos.schema;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufEditionsTest {
    private static final String CANONICAL =
            """
            edition = "2024";
            package shop;

            option features = {field_presence: IMPLICIT};

            message Order {
              reserved old;
              reserved older;

              string id = 1 [features = {field_presence: LEGACY_REQUIRED}];
              .shop.Order.Line line = 2 [features = {message_encoding: DELIMITED}];
              repeated int32 codes = 3 [features = {repeated_field_encoding: EXPANDED}];
              string note = 4 [features = {field_presence: EXPLICIT, utf8_validation: NONE}, default = "; reserved a;"];
              map<string, .shop.Order> parts = 5;

              export message Line {
              }
            }
            local enum State {
              option features = {enum_type: CLOSED};

              NEW = 1;
            }
            """;

    @Test
    void everySpellingHasOneCanonicalText() {
        var written =
                """
                // An order.
                edition = "2024"; package shop; option features.field_presence = IMPLICIT;
                local enum State { option features.enum_type = CLOSED; NEW = 1; }
                message Order {
                  export message Line {}
                  reserved old, older;
                  string id = 1 [features.field_presence = LEGACY_REQUIRED];
                  Line line = 2 [features.message_encoding = DELIMITED];
                  repeated int32 codes = 3 [features.repeated_field_encoding = EXPANDED];
                  string note = 4 [default = "; reserved a;", features.utf8_validation = NONE, features.field_presence = EXPLICIT];
                  map<string, Order> parts = 5;
                }
                """;

        assertThat(schema(written).canonicalText()).isEqualTo(CANONICAL);
        assertThat(schema(CANONICAL).canonicalText()).isEqualTo(CANONICAL);
        assertThat(schema(descriptorOf(written, "a.proto")).canonicalText()).isEqualTo(CANONICAL);
    }

    /// Confluent's Java client has this parser.
    @Test
    void theTextForJavaNeedsNoKeywordOfTheEditionsAndIsTheSameSchema() {
        var text = schema(CANONICAL).formatted("proto2").orElseThrow();

        var sentBack = ProtoParser.Companion.parse(Location.get(""), text);

        assertThat(sentBack.getTypes()).hasSize(2);
        assertThat(schema(text).canonicalText()).isEqualTo(CANONICAL);
        assertThat(schema("syntax = 'proto3';").formatted("proto2")).isEmpty();
    }

    @Test
    void theFeaturesOfALanguageAreKept() {
        var schema =
                schema(
                        "edition = '2024'; import option 'google/protobuf/cpp_features.proto'; option features.(pb.cpp).string_type = VIEW;");

        assertThat(schema.canonicalText())
                .contains("option features .(pb.cpp).string_type = VIEW;");
        assertThat(schema(schema.formatted("proto2").orElseThrow()).canonicalText())
                .isEqualTo(schema.canonicalText());
    }

    @Test
    void aGroupIsADelimitedMessage() {
        var text = "message A { repeated group G = 1 { optional int32 n = 2; } }";

        assertThat(schema(text).canonicalText()).isEqualTo(text);
        var descriptor = schema(descriptorOf(text, "a.proto"));
        assertThat(
                        ProtoCompiler.resolved(descriptor.file())
                                .getMessageType(0)
                                .getField(0)
                                .getType())
                .isEqualTo(FieldDescriptorProto.Type.TYPE_GROUP);
        assertThat(problems(descriptor, schema(text))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    proto3 | int32 a = 1;                             | int32 a = 1;                                                       |
                    proto2 | repeated int32 a = 1;                    | repeated int32 a = 1;                                              |
                    proto2 | required int32 a = 1;                    | int32 a = 1 [features.field_presence = LEGACY_REQUIRED];           |
                    proto2 | optional int32 a = 1;                    | int32 a = 1 [features.field_presence = LEGACY_REQUIRED];           | requires this field
                    proto3 | repeated int32 a = 1;                    | int32 a = 1 [features.field_presence = IMPLICIT];                  | packs repeated numbers
                    proto2 | optional group G = 1 {}                  | message G {} G g = 1 [features.message_encoding = DELIMITED];      |
                    proto2 | optional group G = 1 {}                  | message G {} G g = 1;                                              | another encoding
                    proto3 | A a = 1;                                 | A a = 1 [features.message_encoding = DELIMITED];                   | another encoding
                    """)
    void aFileCanMoveToAnEditionIfItsEncodingStays(
            String syntax, String before, String after, String problem) {
        var problems =
                problems(
                        schema("edition = '2023'; message A { %s }".formatted(after)),
                        schema("syntax = '%s'; message A { %s }".formatted(syntax, before)));

        assertThat(problems).hasSize(problem == null ? 0 : 1);
        problems.forEach(each -> assertThat(each.rule()).contains(problem));
    }
}
