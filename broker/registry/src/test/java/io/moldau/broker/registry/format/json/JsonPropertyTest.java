package io.moldau.broker.registry.format.json;

import static io.moldau.broker.registry.format.TestSchemas.any;
import static io.moldau.broker.registry.format.TestSchemas.parse;
import static io.moldau.broker.registry.format.TestSchemas.problems;
import static io.moldau.broker.registry.format.TestSchemas.similar;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SpecificationVersion;
import io.moldau.broker.registry.format.JsonTrees;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.proto.registry.SchemaType;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/// The generator avoids the three changes that [JsonCheck] accepts although validation may fail.
class JsonPropertyTest {
    private static final int PAIRS = 2_500;
    private static final com.networknt.schema.SchemaRegistry VALIDATORS =
            com.networknt.schema.SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);

    private static String schema(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 11)) {
            case 0 ->
                    any(
                            random,
                            "true",
                            "false",
                            "{}",
                            "{'type':'null'}",
                            "{'type':['string','null']}",
                            "{'const':1}",
                            "{'enum':[1,'a']}",
                            "{'enum':[1,2,'a',null]}");
            case 1 ->
                    "{'type':'string'%s%s}"
                            .formatted(
                                    any(random, "", ",'maxLength':1", ",'maxLength':2"),
                                    any(random, "", ",'minLength':1", ",'pattern':'^a'"));
            case 2, 3 ->
                    "{'type':'%s'%s%s}"
                            .formatted(
                                    any(random, "integer", "number"),
                                    any(
                                            random,
                                            "",
                                            ",'maximum':2",
                                            ",'exclusiveMaximum':2",
                                            ",'minimum':1"),
                                    any(random, "", ",'multipleOf':2", ",'multipleOf':0.5"));
            case 4 ->
                    "{'type':'array',%s%s}"
                            .formatted(
                                    any(
                                                    random,
                                                    "'items':%s",
                                                    "'items':[%s]",
                                                    "'items':[%s],'additionalItems':false",
                                                    "'contains':%s")
                                            .formatted(member(random, depth)),
                                    any(random, "", ",'maxItems':1", ",'uniqueItems':true"));
            case 5 ->
                    "{'%s':[%s,%s]}"
                            .formatted(
                                    any(random, "anyOf", "anyOf", "allOf"),
                                    schema(random, depth - 1),
                                    schema(random, depth - 1));
            case 6 ->
                    any(
                                    random,
                                    "{'not':%1$s}",
                                    "{'if':%1$s,'then':%2$s}",
                                    "{'if':%1$s,'else':%2$s}")
                            .formatted(schema(random, depth - 1), schema(random, depth - 1));
            default ->
                    "{'type':'object','properties':{%s}%s%s}"
                            .formatted(
                                    any(random, "'a':%1$s,'b':%2$s", "'a':%1$s", "'b':%2$s")
                                            .formatted(
                                                    member(random, depth), member(random, depth)),
                                    any(
                                                    random,
                                                    "",
                                                    ",'additionalProperties':false",
                                                    ",'additionalProperties':%1$s",
                                                    ",'patternProperties':{'^[bc]':%1$s}",
                                                    ",'patternProperties':{'^c':%1$s},'additionalProperties':false")
                                            .formatted(schema(random, 0)),
                                    any(
                                            random,
                                            "",
                                            "",
                                            ",'required':['a']",
                                            ",'dependencies':{'a':['b']}",
                                            ",'maxProperties':1"));
        };
    }

    private static String member(Random random, int depth) {
        var schema = schema(random, depth - 1);
        return random.nextInt(8) == 0 ? "{'$ref':'#'}" : schema;
    }

    private static String value(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 1 : 4)) {
            case 0 ->
                    any(
                            random, "null", "true", "0", "1", "2", "3", "1.5", "0.3", "''", "'a'",
                            "'b'", "'abc'");
            case 1 ->
                    IntStream.range(0, random.nextInt(3))
                            .mapToObj(_ -> value(random, depth - 1))
                            .collect(Collectors.joining(",", "[", "]"));
            default ->
                    Stream.of("a", "b", "c", "d")
                            .filter(_ -> random.nextInt(3) == 0)
                            .map(name -> "'%s':%s".formatted(name, value(random, depth - 1)))
                            .collect(Collectors.joining(",", "{", "}"));
        };
    }

    private static Predicate<JsonNode> validator(ParsedSchema schema) {
        var validator = VALIDATORS.getSchema(schema.canonicalText(), InputFormat.JSON);
        return value -> validator.validate(value).isEmpty();
    }

    @Test
    void acceptsOnlyAReaderForWhichTheWritersValuesAreValid() {
        var random = new Random(1);
        var values =
                Stream.generate(() -> value(random, 2))
                        .distinct()
                        .limit(300)
                        .map(each -> JsonTrees.parse(each.replace('\'', '"')))
                        .toList();
        int changedAndAccepted = 0;
        for (int seed = 0; seed < PAIRS; seed++) {
            var writer = parse(SchemaType.JSON, schema(new Random(seed), 2));
            var reader = parse(SchemaType.JSON, schema(similar(seed, -seed), 2));
            if (!reader.canonicalText().equals(writer.canonicalText())
                    && problems(reader, writer).isEmpty()) {
                changedAndAccepted++;

                assertThat(
                                values.stream()
                                        .filter(validator(writer))
                                        .filter(validator(reader).negate()))
                        .as("%s reads %s", reader.canonicalText(), writer.canonicalText())
                        .isEmpty();
            }
        }
        assertThat(changedAndAccepted).isGreaterThan(PAIRS / 20);
    }

    @Property(tries = 1_000, seed = "1")
    void acceptsRelaxedConstraints(@ForAll long seed) {
        var old = schema(new Random(seed), 3);
        // Under these two, a relaxed constraint is a stricter one.
        var evolved =
                old.contains("'not'") || old.contains("'if'")
                        ? old.replace("{'type'", "{'title':'New','type'")
                        : old.replace("'integer'", "'number'")
                                .replace("'maxLength':1", "'maxLength':5")
                                .replace(",'required':['a']", "")
                                .replace("'enum':[", "'enum':[7,");

        assertThat(problems(parse(SchemaType.JSON, evolved), parse(SchemaType.JSON, old)))
                .as(old)
                .isEmpty();
    }

    @Property(tries = 300, seed = "1")
    void whiteSpaceIsIgnoredAndTheOrderOfKeywordsOnlyWhenNormalized(@ForAll long seed) {
        var text = schema(new Random(seed), 2);
        var schema = parse(SchemaType.JSON, text);

        assertThat(parse(SchemaType.JSON, text.replace(",", " ,\r\n\t")).canonicalText())
                .isEqualTo(schema.canonicalText());
        assertThat(
                        parse(
                                        SchemaType.JSON,
                                        JsonTrees.sorted(JsonTrees.parse(schema.canonicalText()))
                                                .toString())
                                .normalizedText())
                .isEqualTo(schema.normalizedText());
    }
}
