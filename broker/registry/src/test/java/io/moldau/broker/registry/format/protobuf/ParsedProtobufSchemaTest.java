package io.moldau.broker.registry.format.protobuf;

import static io.moldau.broker.registry.format.TestSchemas.deadline;
import static io.moldau.broker.registry.format.TestSchemas.problems;
import static io.moldau.broker.registry.format.protobuf.TestProtos.base64;
import static io.moldau.broker.registry.format.protobuf.TestProtos.schema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.UnknownFieldSet;
import io.moldau.broker.registry.format.CheckLimitException;
import io.moldau.broker.registry.format.ClientLibrary;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.env.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParsedProtobufSchemaTest {
    private static final String PROTO3 = "syntax = 'proto3'; ";

    private static String times(int count, IntFunction<String> part) {
        return IntStream.rangeClosed(1, count).mapToObj(part).collect(Collectors.joining());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "google.protobuf.Timestamp",
                "google.type.Money",
                "confluent.type.Decimal",
                "shop.Direct",
                "shop.Indirect"
            })
    void aBuiltInOrReferencedTypeNeedsNoImport(String type) {
        String[] references = {
            "indirect.proto", "package shop; message Indirect {}",
            "direct.proto", "package shop; import 'indirect.proto'; message Direct {}"
        };

        var schema =
                schema(PROTO3 + "message A { map<string, %s> a = 1; }".formatted(type), references);

        assertThat(schema.canonicalText())
                .contains(", .%s>".formatted(type))
                .doesNotContain("import");
        assertThat(schema(schema.canonicalText(), references).canonicalText())
                .isEqualTo(schema.canonicalText());
        assertThat(schema.file().getDependencies()).hasSize(1);
        assertThatThrownBy(schema::validateFields).hasMessageContaining("requires it to import");
    }

    @Test
    void anImportedTypeHidesOneThatIsNotImported() {
        var schema =
                schema(
                        PROTO3
                                + "package google.type; import 'a.proto'; message A { Date a = 1; Money b = 2; }",
                        "a.proto",
                        "message Date {}");

        assertThat(schema.canonicalText()).contains(" .Date a", " .google.type.Money b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "php_generic_services = true",
                "optimize_for = FASTEST",
                "java_multiple_files = \"true\"",
                "removed.part = {a: [1, \"b\\n\"], c: {d: E}}",
                "(confluent.file_meta).missing = 1",
                "(confluent.field_meta) = {doc: \"of a field\"}"
            })
    void anOptionThatTheCompilerRejectsIsKept(String option) {
        var schema = schema(PROTO3 + "option   %s; // Old.".formatted(option));

        assertThat(schema.canonicalText())
                .isEqualTo("syntax = \"proto3\";\n\noption %s;\n".formatted(option));
        assertThat(schema(schema.formatted("serialized").orElseThrow()).canonicalText())
                .isEqualTo(schema.canonicalText());
    }

    @Test
    void anOptionMayLackARequiredField() {
        var text =
                "import 'google/protobuf/descriptor.proto'; message O { required bool a = 1; optional bool b = 2; } extend google.protobuf.FileOptions { optional O o = 5000; } option (o).b = true;";

        assertThat(schema(text).canonicalText()).contains("option (o).b = true;");
    }

    @Test
    void aDescriptorMayHaveAnOptionThatNoImportDefines() {
        var phpGenericServices =
                UnknownFieldSet.newBuilder()
                        .addField(42, UnknownFieldSet.Field.newBuilder().addVarint(1).build());
        var file =
                FileDescriptorProto.newBuilder()
                        .setOptions(
                                FileOptions.newBuilder()
                                        .setGoPackage("shop")
                                        .setUnknownFields(phpGenericServices.build()));

        assertThat(schema(base64(file)).canonicalText()).endsWith("go_package = \"shop\";\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    false | option (a) = 1; message A { optional A a = 1; }              | option (a)=1; /* A */ message A{optional .A a=1;}
                    true  | option (a) = 1; option (b) = 2;                              | option (b) = 2; option (a) = 1;
                    true  | import 'a'; import 'b'; import 'a';                          | import 'b'; import 'a';
                    true  | message A { extensions 1 to 2, 9; }                          | message A { extensions 9; extensions 1 to 2; }
                    true  | enum E { option allow_alias = true; Z = 0; A = 1; B = 1; }   | enum E { option allow_alias = true; Z = 0; B = 1; A = 1; }
                    """)
    void spellingsWithDifferentDigestsAreEqual(boolean needsNormalizing, String one, String other) {
        var first = schema(one);
        var second = schema(other);

        assertThat(first.fingerprint(true, deadline()))
                .isEqualTo(second.fingerprint(true, deadline()));
        assertThat(
                        first.fingerprint(false, deadline())
                                .equals(second.fingerprint(false, deadline())))
                .isNotEqualTo(needsNormalizing);
        assertThat(first.mayEqual(other, deadline())).isTrue();
    }

    @Test
    void theValuesOfUndefinedOptionsAndTheDefaultOfAnEnumCount() {
        assertThat(schema("option (a) = 1;").fingerprint(true, deadline()))
                .isNotEqualTo(schema("option (a) = 2;").fingerprint(true, deadline()));
        assertThat(schema("enum E { A = 1; B = 2; }").fingerprint(true, deadline()))
                .isNotEqualTo(schema("enum E { B = 2; A = 1; }").fingerprint(true, deadline()));
    }

    @Test
    void aVersionThatLacksAFieldIsNotParsedForALookup() {
        var schema = schema(PROTO3 + "message A { int32 id = 1; int32 added = 2; }");

        assertThat(schema.mayEqual(PROTO3 + "message A { int32 id = 1; }", deadline())).isFalse();
    }

    @Test
    void onlyTheTextOfTheJavaClientIsStoredAsItIs() {
        var text = "message A {\n  optional A a = 1;\n}\n";
        var canonical = schema(text).canonicalText();

        assertThat(schema(text).storedText(ClientLibrary.JAVA, false)).isEqualTo(text);
        assertThat(schema(text).storedText(ClientLibrary.OTHER, false)).isEqualTo(canonical);
        assertThat(schema("// A\n" + text).storedText(ClientLibrary.JAVA, false))
                .isEqualTo(canonical);
    }

    @Test
    void theJavaClientGetsConfluentsLayoutIfItNormalizes() {
        var sent =
                schema(
                        """
                        package shop; import 'confluent/meta.proto'; option java_package = 'p'; option go_package = 'g';
                        message Order {
                          reserved 'old'; reserved 10, 8 to 9; extensions 200, 100;
                          oneof b { int32 z = 5; } oneof c { int32 y = 4; }
                          repeated TagsEntry tags = 2;
                          optional State state = 1 [json_name = 'state', default = NEW, (confluent.field_meta) = {tags: ['a', 'b'], params: [{value: 'v', key: 'k'}]}];
                          message TagsEntry { option map_entry = true; optional string key = 1; optional Line value = 2; }
                          message Line { optional int32 n = 1; message Empty {} }
                        }
                        enum State { option allow_alias = true; NEW = 1; PAID = 2; FRESH = 1; }
                        extend Order { optional int32 f = 200; } extend Order { optional int32 e = 100; }
                        service Shop { rpc Buy (Order) returns (Order) { option deprecated = true; } }
                        """);

        var stored = sent.storedText(ClientLibrary.JAVA, true);

        assertThat(stored)
                .isEqualTo(
                        """
                        package shop;

                        import "confluent/meta.proto";

                        option go_package = "g";
                        option java_package = "p";

                        message Order {
                          reserved 8 to 9;
                          reserved 10;
                          reserved "old";

                          optional .shop.State state = 1 [
                            (confluent.field_meta) = {
                              params: {
                                key: "k",
                                value: "v"
                              },
                              tags: [
                                "a",
                                "b"
                              ]
                            },
                            default = NEW,
                            json_name = "state"
                          ];
                          map<string, .shop.Order.Line> tags = 2;

                          oneof c {
                            int32 y = 4;
                          }
                          oneof b {
                            int32 z = 5;
                          }

                          extensions 100;
                          extensions 200;

                          message Line {
                            optional int32 n = 1;
                         \s
                            message Empty {}
                          }
                        }
                        enum State {
                          option allow_alias = true;
                          FRESH = 1;
                          NEW = 1;
                          PAID = 2;
                        }

                        extend .shop.Order {
                          optional int32 e = 100;
                          optional int32 f = 200;
                        }

                        service Shop {
                          rpc Buy (.shop.Order) returns (.shop.Order) {
                            option deprecated = true;
                          };
                        }
                        """);
        assertThat(schema(stored).fingerprint(true, deadline()))
                .isEqualTo(
                        schema(sent.textOfClient(ClientLibrary.JAVA, true))
                                .fingerprint(true, deadline()));
    }

    @Test
    void extensionsCanBeIgnored() {
        var schema =
                schema(
                        "option (a) = 1; option (confluent.file_meta).doc = 'd'; message A { extensions 1; } extend A { optional A b = 1; }");

        assertThat(schema.formatted("ignore_extensions").orElseThrow())
                .contains("file_meta", "message A")
                .doesNotContain("(a)", "exten");
    }

    @Test
    void aFileWithOnlyAPublicImportIsCheckedByItsMessages() {
        var text = PROTO3 + "import public 'a.proto';";
        var imported = PROTO3 + "message A { %s a = 1; }";
        var writer = schema(text, "a.proto", imported.formatted("int32"));

        assertThat(problems(schema(text, "a.proto", imported.formatted("int64")), writer))
                .isEmpty();
        assertThat(problems(schema(text, "a.proto", imported.formatted("string")), writer))
                .hasSize(1);
    }

    @Test
    void anUnchangedImportIsNotCompared() {
        var imported =
                PROTO3
                        + "message B { %s }"
                                .formatted(times(2_000, i -> "B b%s = %1$s;".formatted(i)));
        var text = PROTO3 + "import 'b.proto'; message A { B b = 1; %s }";
        var reader = schema(text.formatted("B c = 2;"), "b.proto", imported);
        var writer = schema(text.formatted(""), "b.proto", imported);

        // It looks at the clock only after 1,024 steps.
        var expired = new Deadline(Clock.system(), Duration.ofSeconds(-1));

        assertThat(reader.problemsReading(writer, expired)).isEmpty();
    }

    @Test
    void theNamesOfMembersCountAgainstTheMemory() {
        var text = "enum %s {%s}".formatted("E".repeat(490), times(120_000, i -> "c" + i + "=0;"));

        assertThatThrownBy(() -> schema(text))
                .isInstanceOf(CheckLimitException.class)
                .hasMessageContaining("memory");
    }

    @Test
    void theSlotsOfEachValueOfAnOptionCountAgainstTheMemory() {
        var text =
                PROTO3
                        + "import 'google/protobuf/descriptor.proto'; extend google.protobuf.FileOptions { O o = 5000; } message O { repeated O all = 9000; %s } option (o) = {all: [%s{}]};"
                                .formatted(
                                        times(3_000, i -> "optional bool b%s = %1$s;".formatted(i)),
                                        "{},".repeat(9_000));

        assertThatThrownBy(() -> schema(text))
                .isInstanceOf(CheckLimitException.class)
                .hasMessageContaining("memory");
    }

    @Test
    void linkingEndsAtTheDeadline() {
        var expired = new Deadline(Clock.system(), Duration.ofSeconds(-1));
        var text =
                "package %sp; message A { %s }"
                        .formatted(
                                "p.".repeat(200),
                                times(
                                        20,
                                        i -> "optional google.type.Date a%s = %1$s;".formatted(i)));

        assertThatThrownBy(() -> ParsedProtobufSchema.parse(text, new LinkedHashMap<>(), expired))
                .isInstanceOf(CheckLimitException.class);
    }

    @Test
    void aLackOfMemoryDoesNotMakeASchemaInvalid() {
        var busy =
                new Deadline(
                        Clock.system(),
                        Duration.ofMinutes(5),
                        _ -> {
                            throw new RejectedExecutionException();
                        });

        assertThatThrownBy(() ->
                        ParsedProtobufSchema.parse("message A {}", new LinkedHashMap<>(), busy))
                .isInstanceOf(RejectedExecutionException.class);
    }
}
