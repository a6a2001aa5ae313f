package io.moldau.chaos.fuzz;

import static io.moldau.chaos.fuzz.SchemaTexts.any;
import static io.moldau.chaos.fuzz.SchemaTexts.colliding;
import static io.moldau.chaos.fuzz.SchemaTexts.joined;
import static io.moldau.chaos.fuzz.SchemaTexts.json;
import static io.moldau.chaos.fuzz.SchemaTexts.repeated;

import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/// Generates Avro schemas, which are valid in most cases.
@NullMarked
final class RandomAvroSchemas {
    /// Each schema may use its types.
    static final String REFERENCE =
            json(
                    "{'type':'record','name':'o.Other','p':{'b':1,'a':[1.5]},'fields':[{'name':'a','type':['null','Other',{'type':'fixed','name':'Inner','size':1}]}]}");

    private RandomAvroSchemas() {}

    static String usual(Random random) {
        return json(
                random.nextInt(4) == 0
                        ? "[%s,%s]".formatted(record(random, "R", 1), record(random, "S", 1))
                        : record(random, "R", 2));
    }

    private static String record(Random random, String name, int depth) {
        var fields =
                joined(
                        random.nextInt(4),
                        i ->
                                "{'name':'f%s','type':%s%s}"
                                        .formatted(
                                                i,
                                                type(random, name + i, depth),
                                                any(
                                                        random,
                                                        "",
                                                        "",
                                                        "",
                                                        "",
                                                        ",'doc':'d'",
                                                        ",'aliases':['x','f1']",
                                                        ",'order':'ignore'",
                                                        ",'default':"
                                                                + any(
                                                                        random, "null", "1", "'A'",
                                                                        "'NaN'", "{}", "[]"))));
        return "{'type':'%s','name':'%s'%s,'fields':[%s]}"
                .formatted(
                        any(random, "record", "record", "error"), name, attributes(random), fields);
    }

    private static String attributes(Random random) {
        return any(
                random,
                "",
                "",
                "",
                "",
                ",'namespace':'n'",
                ",'namespace':''",
                ",'doc':''",
                ",'aliases':['S','.R','n.R0']",
                ",'b':{'d':1.50,'c':[null]},'a':1e3",
                ",'z':1,'logicalType':'date'");
    }

    private static String type(Random random, String name, int depth) {
        return switch (random.nextInt(depth == 0 ? 5 : 10)) {
            case 0, 1 ->
                    any(
                            random,
                            "'null'",
                            "'int'",
                            "'long'",
                            "'float'",
                            "'double'",
                            "'string'",
                            "'bytes'",
                            "{'type':'bytes','scale':2,'precision':9,'logicalType':'decimal'}");
            case 2 ->
                    "{'type':'enum','name':'%s'%s,'symbols':['A'%s]%s}"
                            .formatted(
                                    any(random, name, "E"),
                                    attributes(random),
                                    any(random, "", ",'B'"),
                                    any(random, "", ",'default':'A'"));
            case 3 ->
                    "{'type':'fixed','name':'%s'%s,'size':%s}"
                            .formatted(name, attributes(random), 1 + random.nextInt(2));
            case 4 ->
                    any(
                            random,
                            "'R'",
                            "'R'",
                            "'o.Other'",
                            "'o.Inner'",
                            "{'type':'o.Other'}",
                            "'S'",
                            "'R1'",
                            REFERENCE);
            case 5 ->
                    "{'type':'array'%s,'items':%s}"
                            .formatted(attributes(random), type(random, name, depth - 1));
            case 6 -> "{'type':'map','values':%s}".formatted(type(random, name, depth - 1));
            case 7 ->
                    "['boolean',%s,%s]"
                            .formatted(
                                    type(random, name + "a", 0),
                                    record(random, name + "b", depth - 1));
            default -> record(random, any(random, name, name, "Twice"), depth - 1);
        };
    }

    /// Returns two versions of about `chars` characters that are expensive to parse or to check.
    static List<String> pathological(Random random, int chars) {
        var text = json(shape(random, chars));
        return List.of(
                text,
                switch (random.nextInt(4)) {
                    case 0 -> text.replace("\"int\"", "\"long\"");
                    case 1 ->
                            text.replace("\"n", "\"m")
                                    .replace("\"mame", "\"name")
                                    .replace("\"mull", "\"null");
                    case 2 -> json(shape(random, chars));
                    default -> text.replaceFirst("\"int\"", "\"string\"");
                });
    }

    private static String shape(Random random, int chars) {
        var space = "n".repeat(490);
        var record =
                "{'type':'record','name':'R','namespace':'%s','fields':[%%s]}"
                        .formatted(any(random, "n", "n", space));
        int depth = Math.min(60, chars / 120);
        return switch (random.nextInt(16)) {
            case 0 ->
                    "[%s]"
                            .formatted(
                                    repeated(
                                            chars,
                                            "{'type':'record','name':'R@','fields':[{'name':'a','type':'R<'}]}"));
            case 1 ->
                    "[%s]"
                            .formatted(
                                    repeated(
                                            chars,
                                            "{'type':'record','name':'R@','fields':[{'name':'a','type':'R>'}]}"));
            case 2 ->
                    "[%s]"
                            .formatted(
                                    repeated(
                                            chars,
                                            "{'type':'record','name':'n@.R','fields':[{'name':'a','type':['int','n<.R']}]}"));
            case 3 ->
                    record.formatted(
                            repeated(
                                    chars,
                                    "{'name':'f@','type':%s}"
                                            .formatted(
                                                    any(random, "'int'", "'R'", "['null','R']"))));
            case 4 ->
                    record.formatted(
                            "{'name':'a','type':[%s]}"
                                    .formatted(repeated(chars, any(random, "'a'", "'R'", "'T@'"))));
            case 5 ->
                    "{'type':'enum','name':'E','symbols':[%s]}".formatted(colliding(chars, "'@'"));
            case 6 ->
                    "{'type':'fixed','name':'%s.F','size':1,'aliases':[%s]}"
                            .formatted(space, colliding(chars, "'@'"));
            case 7 ->
                    record.formatted(
                            repeated(
                                    chars,
                                    "{'name':'f@','type':{'type':'fixed','name':'F@','size':1,'aliases':[%s]}}"
                                            .formatted(colliding(Math.min(chars, 30_000), "'@'"))));
            case 8 ->
                    "[%s]".formatted(colliding(chars, "{'type':'record','name':'@','fields':[]}"));
            case 9 ->
                    "{'type':'%s','items':'int','p':%s%s%s}"
                            .formatted(
                                    any(random, "int", "array"),
                                    "[".repeat(3 * depth),
                                    repeated(
                                            chars,
                                            any(random, "1", "{}", "[]", "{'':{}}", "1e999999999")),
                                    "]".repeat(3 * depth));
            case 10 ->
                    // A default whose validation doubles with each record.
                    "[{'type':'record','name':'R0','fields':[]},%s]"
                            .formatted(
                                    joined(
                                            depth,
                                            i ->
                                                    "{'type':'record','name':'R%2$s','fields':[{'name':'a','type':'R%1$s','default':{}},{'name':'b','type':'R%1$s','default':{}}]}"
                                                            .formatted(i, i + 1)));
            case 11 ->
                    // Definitions that are compared with a large earlier one.
                    record.formatted(
                            "{'name':'a','type':%1$s},{'name':'b','type':{'type':'record','name':'S','fields':[{'name':'a','type':%1$s}]}},%2$s"
                                    .formatted(
                                            "{'type':'record','name':'L','fields':[%s]}"
                                                    .formatted(
                                                            repeated(
                                                                    chars / 4,
                                                                    "{'name':'f@','type':'int'}")),
                                            repeated(
                                                    chars / 2,
                                                    "{'name':'f@','type':{'type':'record','name':'S','fields':[{'name':'a','type':'L'}]}}")));
            case 12 ->
                    "{'type':'array','items':".repeat(3 * depth)
                            + "[%s]"
                                    .formatted(
                                            repeated(
                                                    chars, "{'type':'fixed','name':'F@','size':1}"))
                            + "}".repeat(3 * depth);
            case 13 ->
                    "{'type':'int',%s}"
                            .formatted(
                                    random.nextInt(2) == 0
                                            ? colliding(chars, "'@':1")
                                            : repeated(chars, "'@%s':1".formatted(space)));
            case 14 ->
                    record.formatted(
                            repeated(
                                    chars,
                                    "{'name':'f@','type':{'type':'fixed','name':'F@','size':2000000000,'logicalType':'decimal','precision':9}}"));
            default ->
                    // Each record of one version meets each of the other.
                    "[%s]"
                            .formatted(
                                    joined(
                                            Math.max(
                                                    1,
                                                    Math.min(chars / 100, 40 + random.nextInt(2))),
                                            i ->
                                                    "{'type':'record','name':'n%s.R','fields':[{'name':'a','type':'n%s.R'},%s]}"
                                                            .formatted(
                                                                    i,
                                                                    Math.max(0, i - 1),
                                                                    repeated(
                                                                            chars / 45,
                                                                            "{'name':'f@','type':'R'}"))));
        };
    }
}
