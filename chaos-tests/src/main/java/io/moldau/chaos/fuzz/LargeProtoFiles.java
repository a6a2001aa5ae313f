package io.moldau.chaos.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.UnknownFieldSet;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// Generates `.proto` files and descriptors in which a few characters cause much work or memory.
final class LargeProtoFiles {
    private static final String PROTO3 = "syntax='proto3';";
    private static final String OPTIONS = PROTO3 + "import 'google/protobuf/descriptor.proto';";
    private static final int OPTION_NUMBER = 5000;

    private final Random random;
    private final int chars;
    private final String longName;
    private final String deepPackage;

    LargeProtoFiles(Random random, int chars) {
        this.random = random;
        this.chars = chars;
        this.longName = "N".repeat(1 + random.nextInt(480));
        this.deepPackage = "package " + "p.".repeat(random.nextInt(230)) + "p;";
    }

    String draw() {
        var shapes = shapes();
        return shapes.get(random.nextInt(shapes.size())).get();
    }

    List<Supplier<String>> shapes() {
        return List.of(
                () -> "enum %s{%s}".formatted(longName, fill(1, i -> name(i) + "=0;")),
                () -> PROTO3 + "message %s{%s}".formatted(longName, fields(1, "bool")),
                () -> PROTO3 + "message A{%s}".formatted(fields(1, "optional A")),
                () -> PROTO3 + "message %s{%s}".formatted(longName, fields(1, "map<bool,bool>")),
                () -> PROTO3 + deepPackage + "message A{%s}".formatted(fields(1, "A")),
                () ->
                        PROTO3
                                + deepPackage
                                + times(999, i -> "import '%s';".formatted(name(i)))
                                + "message A{%s}".formatted(fields(1, "google.type.Date")),
                () ->
                        PROTO3
                                + times(
                                        Math.min(9_999, chars / 60),
                                        i ->
                                                "message M%s{M%s a=1;M%2$s b=2;}"
                                                        .formatted(i, Math.max(0, i - 1))),
                () -> "message A{".repeat(199) + fields(1, "optional A") + "}".repeat(199),
                () -> "message A{reserved %s1;}".formatted(fill(1, _ -> "1,")),
                () -> "edition='2023';message A{reserved %sa;}".formatted(fill(1, _ -> "a,")),
                () -> "edition='2024';" + fill(1, _ -> "; reserved a \n"),
                () -> "message A{optional bool a=1[%sa=1];}".formatted(fill(1, _ -> "default=1,")),
                () -> "message A{%s}".formatted(fill(1, _ -> "//\n")),
                () -> "option java_package='%s';".formatted(fill(1, _ -> "\\1")),
                () -> "message A{optional %sA a=1;}".formatted(fill(1, _ -> "map<")),
                () -> "option (a)%s=1;".formatted(fill(1, _ -> " .b")),
                () -> deepPackage + fill(1, _ -> "option(a)=1;"),
                () -> fill(1, _ -> "option a=1;"),
                () -> withOption("repeated bool a=1;", fill(1, _ -> "option(o).a=true;")),
                () ->
                        withOption(
                                "repeated int32 a=1;",
                                "option(o)={a:[%s1]};".formatted(fill(1, _ -> "1,"))),
                () ->
                        withOption(
                                "repeated O all=1;" + fields(2, "optional bool"),
                                "option(o)={all:[%s{}]};"
                                        .formatted("{},".repeat(Math.min(9_000, chars / 6)))),
                () ->
                        OPTIONS
                                + "message O{%s}extend google.protobuf.FileOptions{%s}"
                                        .formatted(fields(2, "optional bool"), fields(2, "O")),
                () -> {
                    var file = FileDescriptorProto.newBuilder();
                    var type = file.addMessageTypeBuilder().setName("A");
                    for (int i = 0; i < chars / 3; i++) {
                        type.addField(FieldDescriptorProto.getDefaultInstance());
                    }
                    return base64(file);
                },
                () -> descriptorWithOption(FieldDescriptorProto.Type.TYPE_ENUM, "E"),
                () -> descriptorWithOption(FieldDescriptorProto.Type.TYPE_MESSAGE, "O"));
    }

    private static String withOption(String fields, String uses) {
        return OPTIONS
                + "message O{%s}extend google.protobuf.FileOptions{O o=%s;}%s"
                        .formatted(fields, OPTION_NUMBER, uses);
    }

    /// Each value of the option has one byte for a long constant, or four for a wide message.
    private String descriptorWithOption(FieldDescriptorProto.Type type, String typeName) {
        var file =
                FileDescriptorProto.newBuilder().addDependency("google/protobuf/descriptor.proto");
        file.addEnumTypeBuilder().setName("E").addValueBuilder().setName(longName).setNumber(0);
        var wide = file.addMessageTypeBuilder().setName("O");
        for (int i = 0; i < chars / 100; i++) {
            wide.addOneofDeclBuilder().setName("o" + i);
            wide.addFieldBuilder()
                    .setName("f" + i)
                    .setNumber(number(i))
                    .setOneofIndex(i)
                    .setType(FieldDescriptorProto.Type.TYPE_BOOL);
        }
        file.addExtensionBuilder()
                .setName("o")
                .setNumber(OPTION_NUMBER)
                .setExtendee(".google.protobuf.FileOptions")
                .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED)
                .setType(type)
                .setTypeName(typeName);
        var values = UnknownFieldSet.Field.newBuilder();
        if (type == FieldDescriptorProto.Type.TYPE_ENUM) {
            values.addLengthDelimited(ByteString.copyFrom(new byte[chars / 3]));
        } else {
            for (int i = 0; i < chars / 12; i++) {
                values.addLengthDelimited(ByteString.EMPTY);
            }
        }
        var options = UnknownFieldSet.newBuilder().addField(OPTION_NUMBER, values.build()).build();
        return base64(file.setOptions(FileOptions.newBuilder().setUnknownFields(options)));
    }

    private static String base64(FileDescriptorProto.Builder file) {
        return Base64.getEncoder().encodeToString(file.build().toByteArray());
    }

    private String fields(int divisor, String type) {
        return fill(divisor, i -> "%s %s=%s;".formatted(type, name(i), number(i)));
    }

    /// Is above the numbers that Protobuf reserves.
    private static int number(int index) {
        return 20_000 + index;
    }

    private static String name(int index) {
        return "x" + Integer.toString(index, Character.MAX_RADIX);
    }

    /// Repeats a part for this fraction of the characters.
    private String fill(int divisor, IntFunction<String> part) {
        var text = new StringBuilder();
        for (int i = 0; text.length() < chars / divisor; i++) {
            text.append(part.apply(i));
        }
        return text.toString();
    }

    private static String times(int count, IntFunction<String> part) {
        var text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            text.append(part.apply(i));
        }
        return text.toString();
    }
}
