package io.moldau.broker.registry.format;

import static io.moldau.broker.registry.format.TestSchemas.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.registry.subject.SchemaFormats;
import io.moldau.env.Clock;
import io.moldau.proto.registry.SchemaType;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Limits the work of a check by the number of its looks at the clock, one for 1,024 steps.
class LargeSchemasTest {
    private static Deadline afterLooks(int count) {
        var clock =
                new Clock() {
                    private long looks;

                    @Override
                    public long wallMs() {
                        return 0;
                    }

                    @Override
                    public long monotonicNanos() {
                        return looks++;
                    }
                };
        return new Deadline(clock, Duration.ofNanos(count));
    }

    /// In each element, `@` is its number, and `<` the one before.
    private static String repeated(int count, String element) {
        return IntStream.range(0, count)
                .mapToObj(i -> element.replace("@", "" + i).replace("<", "" + Math.max(0, i - 1)))
                .collect(Collectors.joining(","));
    }

    private static List<Incompatibility> problems(String reader, String writer, int looks) {
        return parse(SchemaType.JSON, reader)
                .problemsReading(parse(SchemaType.JSON, writer), afterLooks(looks));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    9 | anyOf | {'required':['a@']},{'required':['b@']}                     | true
                    9 | oneOf | {'required':['a@']},{'required':['b@']}                     | true
                    1 | anyOf | {'required':['a@']},{'required':['b@']}                     | false
                    9 | anyOf | {'required':['c@']},{'required':['b@']},{'required':['a@']} | true
                    9 | anyOf | {'required':['a@']},{'required':['b0']}                     | false
                    """)
    void independentRulesAreNotCombined(
            int maxLength, String keyword, String branches, boolean isCompatible) {
        var schema = "{'properties':{'name':{'maxLength':%s}},'allOf':[%s]}";
        var rule = "{'" + keyword + "':[%s]}";
        var old =
                schema.formatted(
                        5, repeated(20, rule.formatted("{'required':['a@']},{'required':['b@']}")));

        assertThat(
                        problems(
                                        schema.formatted(
                                                maxLength, repeated(20, rule.formatted(branches))),
                                        old,
                                        500)
                                .isEmpty())
                .isEqualTo(isCompatible);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    allOf | {'maximum':%s@}
                    allOf | {'properties':{'p@':{'maximum':%s}}}
                    oneOf | {'properties':{'kind':{'const':@},'size':{'maximum':%s}}}
                    """)
    void manyChangedPartsTakeLinearTime(String keyword, String part) {
        var schema =
                "{'type':'object','%s':[%s]}"
                        .formatted(keyword, repeated(1_000, part))
                        .replace("'object'", "['object','number']");

        assertThat(problems(schema.replace("%s", "2"), schema.replace("%s", "1"), 1_000)).isEmpty();
    }

    @Test
    void unchangedPatternsAreNotCompiled() {
        var schema =
                "{'properties':{'a':{'maxLength':%s}},'patternProperties':{"
                        + repeated(400, "'(a{999}){99}@':{'type':'string'}")
                        + "}}";

        assertThat(problems(schema.formatted(2), schema.formatted(1), 100)).isEmpty();
    }

    @Test
    void patternsAreLimitedTogether() {
        var schema =
                "{'properties':{%s},'patternProperties':{"
                        + repeated(400, "'(a{999}){99}@':{'type':'string'}")
                        + "}}";

        assertThatThrownBy(() ->
                        problems(
                                schema.formatted("'a':{'type':'string'}"),
                                schema.formatted(""),
                                100))
                .isInstanceOf(CheckLimitException.class)
                .hasMessageContaining("patternProperties exceed the limit");
    }

    @Test
    void aChainOfAvroRecordsIsParsedInLinearTimeWithinTheDeadline() {
        var text =
                "[%s]"
                        .formatted(
                                repeated(
                                        2_000,
                                        "{'type':'record','name':'R@','fields':[{'name':'a','type':'R<'}]}"))
                        .replace('\'', '"');

        assertThat(
                        SchemaFormats.parse(
                                        SchemaType.AVRO,
                                        text,
                                        new LinkedHashMap<>(),
                                        afterLooks(2_000))
                                .canonicalText())
                .isEqualTo(text);
        assertThatThrownBy(() ->
                        SchemaFormats.parse(
                                SchemaType.AVRO, text, new LinkedHashMap<>(), afterLooks(10)))
                .isInstanceOf(CheckLimitException.class);
    }

    @Test
    @Tag(Tier.FULL)
    void aProtobufSchemaIsRejectedIfItsCanonicalTextCouldNotBeParsed() {
        var fields = repeated(10_001, "optional bool a@ = 2@;").replace(",", "");
        var schema =
                parse(
                        SchemaType.PROTOBUF,
                        "message A { extensions 1 to max; } extend A { %s }".formatted(fields));

        assertThatThrownBy(() -> schema.validate(true, TestSchemas.deadline()))
                .hasMessageContaining("more than 10000 blocks");
    }

    @Test
    void aTextWithTooManyValuesIsRejectedBeforeItsMemoryIsReserved() {
        var reserved = new AtomicLong();
        var deadline = new Deadline(Clock.system(), Duration.ofMinutes(5), reserved::addAndGet);

        assertThatThrownBy(() ->
                        SchemaFormats.parse(
                                SchemaType.JSON,
                                "[" + "{},".repeat(300_000) + "{}]",
                                new LinkedHashMap<>(),
                                deadline))
                .isInstanceOf(CheckLimitException.class)
                .hasMessageContaining("128 MB");
        assertThat(reserved).hasValue(0);
    }
}
