package io.moldau.chaos.fuzz;

import static io.moldau.chaos.fuzz.SchemaTexts.any;
import static io.moldau.chaos.fuzz.SchemaTexts.colliding;
import static io.moldau.chaos.fuzz.SchemaTexts.joined;
import static io.moldau.chaos.fuzz.SchemaTexts.json;
import static io.moldau.chaos.fuzz.SchemaTexts.repeated;

import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/// Generates JSON Schemas, which are valid in most cases.
@NullMarked
final class RandomJsonSchemas {
    /// Each schema may refer to it as `other`.
    static final String REFERENCE =
            json(
                    "{'$id':'urn:other','items':{'$ref':'#'},'definitions':{'a':{'$anchor':'a','type':'string'}}}");

    private static final String LATEST =
            "'$schema':'https://json-schema.org/draft/2020-12/schema',";

    private RandomJsonSchemas() {}

    static String usual(Random random) {
        return json(
                "{%s'definitions':{'a':%s,'b':%s},%s}"
                        .formatted(
                                any(
                                        random,
                                        "",
                                        "",
                                        LATEST,
                                        LATEST,
                                        "'$schema':'http://json-schema.org/draft-04/schema#',"),
                                schema(random, 1),
                                schema(random, 1),
                                joined(1 + random.nextInt(3), _ -> keyword(random, 3))));
    }

    private static String schema(Random random, int depth) {
        return random.nextInt(12) == 0
                ? any(random, "true", "false")
                : "{%s}".formatted(joined(random.nextInt(3), _ -> keyword(random, depth)));
    }

    private static String keyword(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 5 : 11)) {
            case 0 ->
                    "'type':"
                            + any(
                                    random,
                                    "'object'",
                                    "'array'",
                                    "'string'",
                                    "'integer'",
                                    "['number','null']");
            case 1 ->
                    "'%s':%s"
                            .formatted(
                                    any(
                                            random,
                                            "minimum",
                                            "maximum",
                                            "exclusiveMinimum",
                                            "exclusiveMaximum",
                                            "multipleOf",
                                            "minLength",
                                            "maxLength",
                                            "maxItems",
                                            "minContains",
                                            "maxContains",
                                            "const"),
                                    any(
                                            random,
                                            "1",
                                            "2",
                                            "2.0",
                                            "0.5",
                                            "1e400",
                                            "100e2147483647",
                                            "1e-2147483647"));
            case 2 ->
                    any(
                            random,
                            "'required':['a']",
                            "'required':['a','b']",
                            "'enum':[1,'a',{'b':[]}]",
                            "'enum':[1.0,null]",
                            "'uniqueItems':true",
                            "'pattern':'^a'",
                            "'default':1",
                            "'dependencies':{'a':['b']}",
                            "'dependentRequired':{'a':['b']}");
            case 3 ->
                    "'$ref':'%s'"
                            .formatted(
                                    any(
                                            random,
                                            "#",
                                            "#/definitions/a",
                                            "#/definitions/b",
                                            "#/$defs/a",
                                            "other",
                                            "other#/definitions/a",
                                            "urn:other#a",
                                            "#/definitions"));
            case 4 ->
                    any(
                            random,
                            "'title':'t'",
                            "'title':'t'",
                            "'$id':'a/b'",
                            "'id':'#c'",
                            "'$dynamicRef':'#'",
                            "'$id':':['",
                            "'additionalProperties':false");
            case 5, 6 ->
                    "'%s':[%s]"
                            .formatted(
                                    any(random, "allOf", "anyOf", "oneOf", "items", "prefixItems"),
                                    joined(random.nextInt(4), _ -> schema(random, depth - 1)));
            case 7, 8 ->
                    "'%s':{'a':%s,'%s':%s}"
                            .formatted(
                                    any(
                                            random,
                                            "properties",
                                            "properties",
                                            "patternProperties",
                                            "dependentSchemas",
                                            "dependencies"),
                                    schema(random, depth - 1),
                                    any(random, "b", "^[bc]+", "(?!a)", "(?i)\\\\x{1c80}"),
                                    schema(random, depth - 1));
            default ->
                    "'%s':%s"
                            .formatted(
                                    any(
                                            random,
                                            "not",
                                            "if",
                                            "then",
                                            "else",
                                            "items",
                                            "contains",
                                            "additionalItems",
                                            "additionalProperties",
                                            "propertyNames",
                                            "unevaluatedItems",
                                            "unevaluatedProperties"),
                                    schema(random, depth - 1));
        };
    }

    /// Returns two versions of about `chars` characters that are expensive to parse or to check.
    static List<String> pathological(Random random, int chars) {
        var text = "{%s%s}".formatted(any(random, "", LATEST), shape(random, chars));
        var other =
                switch (random.nextInt(5)) {
                    case 0 -> text.replaceFirst("~", "2");
                    case 1 -> "{%s%s}".formatted(LATEST, shape(random, chars));
                    case 2 ->
                            text.replace("~", "2")
                                    .replace("'p", "'q")
                                    .replace("'qrop", "'prop")
                                    .replace("'qatt", "'patt")
                                    .replace("'qref", "'pref");
                    default -> text.replace("~", "2");
                };
        return List.of(json(text.replace("~", "1")), json(other.replace("~", "1")));
    }

    /// `~` is a digit that differs between the versions.
    private static String shape(Random random, int chars) {
        var part =
                any(
                        random,
                        "{'maximum':~@}",
                        "{'multipleOf':~@}",
                        "{'pattern':'~@'}",
                        "{'const':~@}",
                        "{'enum':[@,~]}",
                        "{'required':['p@'],'maxProperties':~}",
                        "{'properties':{'p@':{'maxLength':~}}}",
                        "{'properties':{'p@':{'maxLength':~}},'additionalProperties':false}",
                        "{'anyOf':[{'required':['a@']},{'required':['b@']}]}",
                        "{'anyOf':[{'maximum':~@},{'minimum':~@}]}",
                        "{'oneOf':[{'properties':{'a@':{'maxLength':~}}},{'items':{'$ref':'#'}}]}",
                        "{'items':[{},{'maxLength':~@}]}",
                        "{'not':{'minLength':~@}}",
                        "{'if':{'const':@},'then':{'maxLength':~}}",
                        "{'contains':{'maximum':~@}}",
                        "{'dependencies':{'a':['b~@']}}",
                        "{'$ref':'#','properties':{'p@':{}},'unevaluatedProperties':{'maxLength':~}}",
                        "{'patternProperties':{'a@':{'maxLength':~}},'properties':{'p@':{}}}",
                        "{}",
                        "{'$id':'@/%s'}".formatted("a".repeat(400)));
        var regex =
                any(
                        random,
                        "(a{999}){99}@",
                        "((a?){999}){30}@",
                        "(){999}@",
                        "\\\\pL".repeat(500) + "@",
                        "(?i)" + "[A-\\\\x{1000}]".repeat(200) + "@",
                        "a".repeat(19_000) + "@",
                        "a|ab|".repeat(3_000) + "@",
                        "(".repeat(2_000) + "@" + ")".repeat(2_000));
        int depth = Math.min(95, chars / 50);
        return switch (random.nextInt(16)) {
            case 0, 1, 2, 3 ->
                    "'maxLength':~,'%s':[%s]"
                            .formatted(
                                    any(random, "allOf", "allOf", "anyOf", "oneOf", "items"),
                                    repeated(chars, part));
            case 4 -> "'properties':{%s}".formatted(repeated(chars, "'p@':" + part));
            case 5 ->
                    "'patternProperties':{%s},'properties':{'p%s':{'maxLength':~}}"
                            .formatted(
                                    repeated(
                                            chars * 9 / 10,
                                            "'%s':{'maxLength':~}".formatted(regex)),
                                    "a".repeat(Math.min(chars, 40_000) >> random.nextInt(16)));
            case 6, 7 ->
                    "'$ref':'#/$defs/d0','$defs':{%s}"
                            .formatted(
                                    repeated(
                                            chars >> random.nextInt(8),
                                            "'d@':"
                                                    + any(
                                                            random,
                                                            "{'$ref':'#/$defs/d>'}",
                                                            "{'maxLength':~,'items':{'$ref':'#/$defs/d>'}}",
                                                            "{'allOf':[{'$ref':'#/$defs/d>'},%s]}"
                                                                    .formatted(part),
                                                            "{'anyOf':[{'$ref':'#/$defs/d>'},{'$ref':'#/$defs/d<'},%s]}"
                                                                    .formatted(part),
                                                            "{'maxLength':~,'properties':{'a':{'$ref':'#/$defs/d>'},'b':{'$ref':'#/$defs/d<'},'c':{'not':{'$ref':'#'}}}}",
                                                            "{'$ref':'#/$defs/d>','properties':{'p@':{}},'unevaluatedProperties':{'maxLength':~}}")));
            case 8 ->
                    "'enum':[~,%s]"
                            .formatted(
                                    repeated(
                                            chars,
                                            any(
                                                    random,
                                                    "@",
                                                    "'@'",
                                                    "{}",
                                                    "[[]]",
                                                    "1" + "0".repeat(900) + ".0",
                                                    "@e999999999")));
            case 9 ->
                    "'properties':{%s},'required':[%s]"
                            .formatted(
                                    colliding(chars / 2, "'@':{'maxLength':~}"),
                                    colliding(chars / 2, "'@'"));
            case 10 ->
                    "'%s':[{".formatted(any(random, "allOf", "anyOf", "items")).repeat(depth)
                            + "'allOf':[%s]".formatted(repeated(chars * 9 / 10, part))
                            + "}]".repeat(depth);
            case 11 ->
                    "'allOf':[%s],'properties':{%s}"
                            .formatted(
                                    repeated(chars / 2, part),
                                    repeated(
                                            chars / 2,
                                            "'p@':{'allOf':[{'$ref':'#'}],'maxLength':~}"));
            case 12 ->
                    "'enum':[%s],'oneOf':[%s]"
                            .formatted(repeated(chars / 2, "~@"), repeated(chars / 2, part));
            case 13 ->
                    "'allOf':[%s]"
                            .formatted(
                                    repeated(
                                            chars,
                                            "{'$ref':'%s%s@'}"
                                                    .formatted(
                                                            "a/"
                                                                    .repeat(
                                                                            Math.min(
                                                                                    chars / 8,
                                                                                    300
                                                                                            << random
                                                                                                    .nextInt(
                                                                                                            8))),
                                                            "../"
                                                                    .repeat(
                                                                            Math.min(
                                                                                    chars / 8,
                                                                                    300
                                                                                            << random
                                                                                                    .nextInt(
                                                                                                            8))))));
            case 14 ->
                    "'maxLength':~,'default':%s%s%s"
                            .formatted(
                                    "[".repeat(2 * depth),
                                    repeated(chars, any(random, "1", "{}", "{'':{}}")),
                                    "]".repeat(2 * depth));
            default ->
                    "'allOf':[%s]"
                            .formatted(
                                    repeated(
                                            chars,
                                            "{'multipleOf':~%se-@}".formatted("7".repeat(900))));
        };
    }
}
