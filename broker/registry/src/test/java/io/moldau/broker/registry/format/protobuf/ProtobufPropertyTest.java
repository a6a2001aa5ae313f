package io.moldau.broker.registry.format.protobuf;

import static io.moldau.broker.registry.format.TestSchemas.any;
import static io.moldau.broker.registry.format.TestSchemas.problems;
import static io.moldau.broker.registry.format.TestSchemas.similar;
import static io.moldau.broker.registry.format.protobuf.TestProtos.schema;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class ProtobufPropertyTest {
    private static final int PAIRS = 1_500;

    private static String file(Random random) {
        return "syntax = 'proto3'; package shop; enum E { ZERO = 0; ONE = 1; } message A { %s } message B { %s }"
                .formatted(fields(random), fields(random));
    }

    private static String fields(Random random) {
        var plain = new StringBuilder();
        var oneOf = new StringBuilder();
        for (int number = 1; number <= 3; number++) {
            var type =
                    any(
                            random,
                            "int32",
                            "int64",
                            "uint32",
                            "bool",
                            "E",
                            "sint32",
                            "sint64",
                            "fixed32",
                            "sfixed32",
                            "double",
                            "string",
                            "bytes",
                            "B");
            var label = any(random, "", "", "optional ", "repeated ", "oneof", "map", "none");
            switch (label) {
                case "oneof" -> oneOf.append("%s f%s = %2$s; ".formatted(type, number));
                case "map" -> plain.append("map<string, %s> f%s = %2$s; ".formatted(type, number));
                case "none" -> {}
                default -> plain.append("%s%s f%s = %3$s; ".formatted(label, type, number));
            }
        }
        return plain + (oneOf.isEmpty() ? "" : "oneof choice { " + oneOf + "}");
    }

    /// Sets each field, in a random order, to 1 in its type.
    private static Message value(Descriptor type, Random random, int depth) {
        var message = DynamicMessage.newBuilder(type);
        var fields = new ArrayList<>(type.getFields());
        Collections.shuffle(fields, random);
        for (var field : fields) {
            var value =
                    switch (field.getJavaType()) {
                        case INT -> (Object) 1;
                        case LONG -> 1L;
                        case FLOAT -> 1f;
                        case DOUBLE -> 1d;
                        case BOOLEAN -> true;
                        case STRING -> "1";
                        case BYTE_STRING -> ByteString.copyFromUtf8("1");
                        case ENUM -> field.getEnumType().findValueByNumber(1);
                        case MESSAGE ->
                                depth > 2
                                        ? DynamicMessage.getDefaultInstance(field.getMessageType())
                                        : value(field.getMessageType(), random, depth + 1);
                    };
            message.setField(field, field.isRepeated() ? List.of(value) : value);
        }
        return message.build();
    }

    /// Each written field that the reader declares must arrive with its value.
    private static void assertKept(Message written, Message read) {
        written.getAllFields()
                .forEach((field, value) -> {
                    var target = read.getDescriptorForType().findFieldByNumber(field.getNumber());
                    if (target != null) {
                        assertThat(read.getAllFields()).containsKey(target);
                        if (single(value) instanceof Message nested) {
                            assertKept(nested, (Message) single(read.getField(target)));
                        } else {
                            var found = single(read.getField(target));
                            assertThat(
                                            found instanceof ByteString bytes
                                                    ? bytes.toStringUtf8()
                                                    : found.toString())
                                    .isIn("1", "1.0", "true", "ONE");
                        }
                    }
                });
    }

    private static Object single(Object value) {
        return value instanceof List<?> list ? list.getFirst() : value;
    }

    @Test
    void acceptsOnlyWhatCanBeReadWithoutLoss() throws IOException {
        int changedAndAccepted = 0;
        for (int seed = 0; seed < PAIRS; seed++) {
            var writer = schema(file(new Random(seed)));
            var reader = schema(file(similar(seed, -seed)));
            if (problems(reader, writer).isEmpty()) {
                changedAndAccepted += reader.canonicalText().equals(writer.canonicalText()) ? 0 : 1;
                for (var type : writer.file().getMessageTypes()) {
                    var written = value(type, new Random(seed), 0);

                    assertKept(
                            written,
                            DynamicMessage.parseFrom(
                                    reader.file().findMessageTypeByName(type.getName()),
                                    written.toByteString()));
                }
            }
        }
        assertThat(changedAndAccepted).isGreaterThan(PAIRS / 10);
    }

    @Property(tries = 200, seed = "1")
    void acceptsNewFieldsNewNamesAndWiderNumbers(@ForAll long seed) {
        var old = file(new Random(seed));
        var evolved =
                old.replace("int32", "int64")
                        .replace("f1", "first")
                        .replace("message A {", "message C {} message A { C added = 9;")
                        .replace("ONE = 1;", "ONE = 1; TWO = 2;");

        assertThat(problems(schema(evolved), schema(old))).isEmpty();
    }

    @Property(tries = 200, seed = "1")
    void textAndDescriptorHaveTheSameCanonicalText(@ForAll long seed) {
        var text = file(new Random(seed));
        var schema = schema(text);
        var respelled =
                text.replace(" B f", " .shop.B f")
                        .replace(" E f", " shop.E f")
                        .replace("; ", "; // A comment.\r\n");

        assertThat(
                        Stream.of(
                                        respelled,
                                        schema.canonicalText(),
                                        schema.formatted("serialized").orElseThrow())
                                .map(each -> schema(each).canonicalText()))
                .containsOnly(schema.canonicalText());
    }
}
