package io.moldau.broker.registry.format;

import static io.moldau.broker.registry.format.TestSchemas.deadline;
import static io.moldau.broker.registry.format.TestSchemas.parse;
import static io.moldau.broker.registry.format.TestSchemas.problems;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.registry.subject.SchemaFormats;
import io.moldau.proto.registry.SchemaType;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which Avro and JSON schemas count as equal, and which irregular ones are accepted.
class EquivalentTextsTest {
    private static final String RECORD = "{'type':'record','name':'R','fields':[%s]}";
    private static final String ENUM =
            "{'type':'enum','name':'E','symbols':['A'],'p':{'a':1,'b':2}}";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'type':'bytes','logicalType':'decimal','precision':9,'scale':2} | {'scale':2,'precision':9,'logicalType':'decimal','type':'bytes'} | true  | true
                    {'type':'bytes','logicalType':'decimal','precision':9,'scale':2} | {'type':'bytes','logicalType':'decimal','precision':9,'scale':3} | false | false
                    {'type':'fixed','name':'F','size':1,'aliases':['G','H']}         | {'type':'fixed','name':'F','size':1,'aliases':['H','G']}         | true  | true
                    {'type':'fixed','name':'F','size':1,'doc':''}                    | {'type':'fixed','name':'F','size':1}                             | false | true
                    {'type':'enum','name':'E','symbols':['A','B']}                   | {'type':'enum','name':'E','symbols':['B','A']}                   | false | false
                    'int','aliases':['b','c'],'p':{'x':1,'y':2}                      | 'int','p':{'y':2,'x':1},'aliases':['c','b']                      | true  | true
                    'int','p':{'aliases':['b','c']}                                  | 'int','p':{'aliases':['c','b']}                                  | false | false
                    'int','doc':'a'                                                  | 'int','doc':'b'                                                  | false | false
                    'double','default':1                                             | 'double','default':1.0                                           | false | true
                    ['int','null']                                                   | ['null','int']                                                   | false | false
                    """)
    void avroSchemasAreEqualWhateverTheOrderOfTheirProperties(
            String first, String second, boolean isEqual, boolean isEqualNormalized) {
        var one =
                parse(SchemaType.AVRO, RECORD.formatted("{'name':'a','type':%s}".formatted(first)));
        var other =
                parse(
                        SchemaType.AVRO,
                        RECORD.formatted("{'name':'a','type':%s}".formatted(second)));

        assertThat(one.fingerprint(false, deadline()).equals(other.fingerprint(false, deadline())))
                .isEqualTo(isEqual);
        assertThat(one.fingerprint(true, deadline()).equals(other.fingerprint(true, deadline())))
                .isEqualTo(isEqualNormalized);
        assertThat(SchemaFormats.mayEqual(one, other.canonicalText(), deadline())).isTrue();
    }

    @Test
    void anAvroSchemaEqualsOneWithItsReferencesInlined() {
        var referring =
                parse(
                        SchemaType.AVRO,
                        RECORD.formatted("{'name':'a','type':{'type':'E'}}"),
                        "E",
                        ENUM);
        var inlined =
                parse(
                        SchemaType.AVRO,
                        RECORD.formatted(
                                "{'name':'a','type':%s}"
                                        .formatted(ENUM.replace("'a':1,'b':2", "'b':2,'a':1"))));

        assertThat(inlined.fingerprint(false, deadline()))
                .isEqualTo(referring.fingerprint(false, deadline()));
        assertThat(
                        SchemaFormats.mayEqual(
                                inlined,
                                referring.canonicalText().replace("\"a\"", "\"b\""),
                                deadline()))
                .isFalse();
    }

    @Test
    void anEnumDefaultThatIsNoSymbolIsValidButCannotReplaceAValue() {
        var schema =
                parse(
                        SchemaType.AVRO,
                        RECORD.formatted("{'name':'a','type':%s,'default':'Z'}".formatted(ENUM)));

        assertThatCode(() -> schema.validate(true, deadline())).doesNotThrowAnyException();
        assertThat(problems(schema, parse(SchemaType.AVRO, RECORD.formatted(""))))
                .singleElement()
                .asString()
                .contains("not a value of its type");
    }

    @Test
    void anInvalidNamespaceIsAcceptedOnlyIfTheLatestVersionHasIt() {
        var schema = parse(SchemaType.AVRO, "{'type':'fixed','name':'my-shop.F','size':1}");

        assertThatCode(() -> schema.validateNamespaces(() -> Optional.of(schema), deadline()))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> schema.validateNamespaces(Optional::empty, deadline()))
                .hasMessageContaining("'my-shop' is not a valid namespace");
    }

    @Test
    void onlyStrictValidationChecksDefaults() {
        var schema =
                parse(
                        SchemaType.AVRO,
                        RECORD.formatted("{'name':'a','type':'string','default':null}"));

        assertThatCode(() -> schema.validate(false, deadline())).doesNotThrowAnyException();
        assertThatThrownBy(() -> schema.validate(true, deadline()))
                .isInstanceOf(InvalidSchemaException.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'definitions':{'unused':{'$ref':'#/nowhere'},'note':'a text'}}
                    {'definitions':{'a':{}},'items':{'$ref':'#/$defs/a'}}
                    {'definitions':{'a':{}},'items':{'$ref':'#/definitions/a','required':true}}
                    {'definitions':{'a':{}},'items':{'id':'item','items':{'$ref':'#/definitions/a'}}}
                    {'id':':[','$defs':[]}
                    {'$schema':'http://json-schema.org/draft-04/schema#','if':1}
                    {'$schema':'https://json-schema.org/draft/2020-12/schema','multipleOf':0}
                    {'default':NaN}
                    {'type':'object'}}
                    """)
    void anIrregularJsonSchemaIsValid(String text) {
        var schema = parse(SchemaType.JSON, text);

        schema.validate(true, deadline());
        assertThat(problems(schema, parse(SchemaType.JSON, schema.canonicalText()))).isEmpty();
    }

    @Test
    void constraintsAfterTheEndOfAJsonSchemaAreNotDropped() {
        assertThatThrownBy(() -> parse(SchemaType.JSON, "{'type':'object'},'required':['a']}"))
                .isInstanceOf(InvalidSchemaException.class);
    }

    @Test
    void aMalformedJsonSchemaHasItsTextsButCannotBeChecked() {
        var schema = parse(SchemaType.JSON, "{'type': 'array', 'items': {'$ref': 'missing.json'}}");

        assertThat(schema.normalizedText()).startsWith("{\"items\"");
        assertThatThrownBy(() -> problems(schema, schema))
                .hasMessageContaining("Nothing is fetched");
    }
}
