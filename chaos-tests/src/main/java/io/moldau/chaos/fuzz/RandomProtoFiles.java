package io.moldau.chaos.fuzz;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Generates the text of a small `.proto` file, which is valid in most cases.
final class RandomProtoFiles {
    private enum Syntax {
        PROTO2,
        PROTO3,
        EDITION
    }

    private static final String HEADER =
            """
            import "google/protobuf/descriptor.proto";
            enum E { ZERO = 0; ONE = 1; MINUS = -1; }
            """;

    private final Random random;
    private final Syntax syntax;

    private RandomProtoFiles(Random random) {
        this.random = random;
        this.syntax = Syntax.values()[random.nextInt(Syntax.values().length)];
    }

    static String usual(Random random) {
        return new RandomProtoFiles(random).file();
    }

    /// Returns a file of about `chars` characters that is expensive to parse, link, print or check.
    static String pathological(Random random, int chars) {
        return new LargeProtoFiles(random, chars).draw();
    }

    private String file() {
        var start =
                switch (syntax) {
                    case PROTO2 -> any("", "syntax = \"proto2\";");
                    case PROTO3 -> any("syntax = 'proto3';", "// A; {\nsyntax = \"proto3\";");
                    case EDITION ->
                            any("edition = \"2023\";", "/* A */ edition = '2024';")
                                    + rarely("option features.field_presence = IMPLICIT;")
                                    + rarely("option features = {message_encoding: DELIMITED};");
                };
        return String.join(
                "\n",
                start,
                any("", "package shop;", "package shop.v1;"),
                rarely("import \"google/protobuf/timestamp.proto\";"),
                rarely("import public \"confluent/meta.proto\";"),
                rarely("import weak \"missing.proto\";"),
                rarely("option java_package = \"com.sh\" 'op';"),
                rarely("option php_generic_services = true;"),
                HEADER,
                message("A", 0),
                message("B", 0),
                "extend google.protobuf.FieldOptions { %sRule rule = 5000; repeated bytes tags = 5001; }"
                        .formatted(label()),
                "message Rule { %1$sdouble min = 1; repeated E kinds = 2; %1$sRule inner = 3; }"
                        .formatted(label()),
                rarely(
                        "service S { rpc Call (stream A) returns (B) { option deprecated = true; } }"));
    }

    private String message(String name, int depth) {
        var members = new ArrayList<String>();
        for (int number = 1; number <= 4; number++) {
            members.add(member(number, depth));
        }
        members.add(rarely("reserved 20, 30 to 40;"));
        members.add(rarely(syntax == Syntax.EDITION ? "reserved old, older;" : "reserved 'old';"));
        members.add(syntax == Syntax.PROTO3 ? "" : rarely("extensions 200 to max, 100;"));
        members.add(rarely("option deprecated = true;"));
        return "%smessage %s {\n%s\n}"
                .formatted(
                        syntax == Syntax.EDITION ? rarely("export ") : "",
                        name,
                        String.join(" ", members));
    }

    private String member(int number, int depth) {
        var field = "%s f_%s = %2$s%s;".formatted(type(), number, options());
        return switch (random.nextInt(10)) {
            case 0 -> "repeated " + field;
            case 1 -> "oneof o%s { %s string g%1$s = 1%1$s; }".formatted(number, field);
            case 2 -> "map<%s, %s> m%s = %3$s;".formatted(any("string", "int64"), type(), number);
            case 3 ->
                    "repeated M%1$sEntry m%1$s = %1$s; message M%1$sEntry { option map_entry = true; %2$sstring key = 1; %2$s%3$s value = 2; }"
                            .formatted(number, label(), type());
            case 4 -> depth < 2 ? message("N" + number, depth + 1) : "";
            case 5 ->
                    switch (syntax) {
                        case PROTO2 ->
                                any(
                                        "required " + field,
                                        "optional string s%s = %1$s [default = 'a\\n\\303\\253'];"
                                                .formatted(number),
                                        "repeated group G%s = %1$s { optional E e = 1; }"
                                                .formatted(number));
                        case PROTO3 -> "optional " + field;
                        case EDITION ->
                                "int32 r%s = %1$s [features.field_presence = %s];"
                                        .formatted(number, any("LEGACY_REQUIRED", "IMPLICIT"));
                    };
            default -> label() + field;
        };
    }

    private String label() {
        return syntax == Syntax.PROTO2 ? "optional " : "";
    }

    private String type() {
        return random.nextInt(30) == 0
                ? any("google.protobuf.Timestamp", ".confluent.type.Decimal", "Missing")
                : any(
                        "int32", "uint64", "sint32", "fixed32", "double", "string", "bytes", "E",
                        "B");
    }

    private String options() {
        var option =
                any(
                        "deprecated = true",
                        "json_name = \"zoë\"",
                        "(rule) = {min: -inf, kinds: [ONE, ZERO] inner { min: 1.50 }}",
                        "(rule).min = 1, (rule).inner.kinds = ONE",
                        "(tags) = \"a\", (tags) = \"\\377\"",
                        "(confluent.field_meta) = {params: [{value: \"2\", key: \"scale\"}]}",
                        "(rule).max = 1",
                        "(gogo.nullable) = false",
                        "removed = {a: [1, 'b']}");
        return rarely(" [" + option + "]");
    }

    private String rarely(String text) {
        return random.nextInt(6) == 0 ? text : "";
    }

    private String any(String... choices) {
        return List.of(choices).get(random.nextInt(choices.length));
    }
}
