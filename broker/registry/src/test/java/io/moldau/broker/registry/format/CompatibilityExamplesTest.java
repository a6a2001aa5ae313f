package io.moldau.broker.registry.format;

import static io.moldau.broker.registry.format.TestSchemas.parse;
import static io.moldau.broker.registry.format.TestSchemas.problems;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.registry.SchemaType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The changes that Confluent's documents on schema evolution and on the three formats describe,
/// each with its verdicts: whether the new schema reads old data, and the reverse.
class CompatibilityExamplesTest {
    private static void assertVerdicts(
            ParsedSchema old, ParsedSchema evolved, boolean backward, boolean forward) {
        assertThat(problems(evolved, old).isEmpty())
                .as("backward: %s", problems(evolved, old))
                .isEqualTo(backward);
        assertThat(problems(old, evolved).isEmpty())
                .as("forward: %s", problems(old, evolved))
                .isEqualTo(forward);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'name':'n','type':'int'}                | {'name':'n','type':'int'},{'name':'color','type':'string','default':'green'} | true  | true
                    {'name':'n','type':'int'}                | {'name':'n','type':'int'},{'name':'color','type':'string'}                   | false | true
                    {'name':'n','type':'int'}                | {'name':'n','type':'long'}                                                   | true  | false
                    {'name':'n','type':'int'}                | {'name':'n','type':'string'}                                                 | false | false
                    {'name':'n','type':'int'}                | {'name':'m','type':'int','aliases':['n']}                                    | true  | false
                    {'name':'n','type':'int'}                | {'name':'n','type':['null','int']}                                           | true  | false
                    {'name':'n','type':'string'}             | {'name':'n','type':'bytes'}                                                  | true  | true
                    {'name':'n','type':['null','int']}       | {'name':'n','type':['null','int','string']}                                  | true  | false
                    """)
    void avro(String old, String evolved, boolean backward, boolean forward) {
        var record = "{'type':'record','name':'User','fields':[%s]}";

        assertVerdicts(
                parse(SchemaType.AVRO, record.formatted(old)),
                parse(SchemaType.AVRO, record.formatted(evolved)),
                backward,
                forward);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    int32 a = 1;                         | int32 a = 1; string b = 2;              | true  | true
                    int32 a = 1;                         | int32 renamed = 1;                      | true  | true
                    int32 a = 1;                         | uint64 a = 1;                           | true  | true
                    bool a = 1;                          | E a = 1; enum E { X = 0; }              | true  | true
                    sint32 a = 1;                        | sint64 a = 1;                           | true  | true
                    sint32 a = 1;                        | int32 a = 1;                            | false | false
                    fixed32 a = 1;                       | sfixed32 a = 1;                         | true  | true
                    fixed32 a = 1;                       | fixed64 a = 1;                          | false | false
                    string a = 1;                        | bytes a = 1;                            | true  | true
                    string a = 1;                        | int32 a = 1;                            | false | false
                    string a = 1;                        | repeated string a = 1;                  | true  | true
                    optional int32 a = 1;                | repeated int32 a = 1;                   | false | false
                    int32 a = 1;                         | int32 a = 1; message N {}               | true  | false
                    string a = 1;                        | oneof o { string a = 1; }               | true  | true
                    string a = 1; string b = 2;          | oneof o { string a = 1; string b = 2; } | false | true
                    oneof o { string a = 1; }            | oneof o { string a = 1; string b = 2; } | true  | false
                    oneof o { string a = 1; } bool b = 2;| oneof o { string a = 1; bool b = 2; }   | false | true
                    map<string, int32> a = 1;            | map<string, int64> a = 1;               | true  | true
                    map<string, int32> a = 1;            | map<string, string> a = 1;              | false | false
                    """)
    void protobuf(String old, String evolved, boolean backward, boolean forward) {
        var file = "syntax = 'proto3'; message M { %s }";

        assertVerdicts(
                parse(SchemaType.PROTOBUF, file.formatted(old)),
                parse(SchemaType.PROTOBUF, file.formatted(evolved)),
                backward,
                forward);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'type':'integer'}                                  | {'type':'number'}                                                               | true  | false
                    {'type':'string','maxLength':5}                     | {'type':'string','maxLength':9}                                                 | true  | false
                    {'type':'string','pattern':'a'}                     | {'type':'string'}                                                               | true  | false
                    {'type':'number','multipleOf':4}                    | {'type':'number','multipleOf':2}                                                | true  | false
                    {'enum':['a']}                                      | {'enum':['a','b']}                                                              | true  | false
                    {'type':'string'}                                   | {'oneOf':[{'type':'string'},{'type':'null'}]}                                   | true  | false
                    {'type':'array','items':{'type':'integer'}}         | {'type':'array','items':{'type':'number'}}                                      | true  | false
                    {'type':'array','uniqueItems':true}                 | {'type':'array'}                                                                | true  | false
                    {'properties':{}}                                   | {'properties':{'a':{'type':'string'}}}                                          | false | true
                    {'properties':{}}                                   | {'properties':{'a':true}}                                                       | true  | true
                    {'additionalProperties':false}                      | {'properties':{'a':{'type':'string'}},'additionalProperties':false}             | true  | false
                    {'additionalProperties':false}                      | {'properties':{'a':{}},'required':['a'],'additionalProperties':false}           | false | false
                    {'properties':{'a':{'default':1}}}                  | {'properties':{'a':{'default':1}},'required':['a']}                             | true  | true
                    {'additionalProperties':{'type':'string'}}          | {'properties':{'a':{'type':'string'}},'additionalProperties':{'type':'string'}} | true  | true
                    {'additionalProperties':{'type':'string'}}          | {'properties':{'a':{'type':'number'}},'additionalProperties':{'type':'string'}} | false | false
                    {'additionalProperties':false}                      | {'additionalProperties':true}                                                   | true  | false
                    {'unevaluatedProperties':false}                     | {'properties':{'a':{'type':'null'}},'unevaluatedProperties':false}              | false | true
                    {'anyOf':[{'type':'integer'},{'type':'number'}]}    | {'oneOf':[{'type':'integer'},{'type':'number'}]}                                | false | true
                    {'properties':{'a':{}},'patternProperties':{'(?!a)':false}} | {'title':'t','properties':{'a':{}},'patternProperties':{'(?!a)':false}} | true  | true
                    """)
    void jsonSchema(String old, String evolved, boolean backward, boolean forward) {
        assertVerdicts(
                parse(SchemaType.JSON, old), parse(SchemaType.JSON, evolved), backward, forward);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'unevaluatedProperties':false                           | 'allOf':[{'properties':{'a':{'type':'null'}}}],'unevaluatedProperties':false        | true
                    'properties':{'a':{}},'additionalProperties':false      | 'anyOf':[{'properties':{'a':{'type':'null'}}},{}],'unevaluatedProperties':false     | false
                    'allOf':[{'prefixItems':[{}]}],'unevaluatedItems':false | 'items':{'type':'null'}                                                             | false
                    'oneOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false | 'oneOf':[{'properties':{'a':{}}}],'properties':{'b':{}},'unevaluatedProperties':false | true
                    """)
    void jsonSchemaOfALaterDraft(String old, String evolved, boolean backward) {
        var schema = "{'$schema':'https://json-schema.org/draft/2020-12/schema',%s}";

        assertThat(
                        problems(
                                        parse(SchemaType.JSON, schema.formatted(evolved)),
                                        parse(SchemaType.JSON, schema.formatted(old)))
                                .isEmpty())
                .isEqualTo(backward);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'properties':{}}                                      | {'properties':{'a':{'type':'null'}}}                  | true
                    {'properties':{'a':{}},'additionalProperties':false}   | {'additionalProperties':false}                        | true
                    {'properties':{}}                                      | {'additionalProperties':false}                        | true
                    {'properties':{}}                                      | {'properties':{'a':{}},'required':['a']}              | false
                    {'oneOf':[{'properties':{'a':{'type':'string'}}}]}     | {'oneOf':[{'properties':{'a':{'type':'null'}}}]}      | false
                    {'additionalProperties':{'type':'string'}}             | {'additionalProperties':{'type':'null'}}              | false
                    """)
    void jsonSchemaWithTheLenientPolicy(String old, String evolved, boolean backward) {
        assertThat(
                        parse(SchemaType.JSON, evolved)
                                .problemsReadingLeniently(
                                        parse(SchemaType.JSON, old), TestSchemas.deadline())
                                .isEmpty())
                .isEqualTo(backward);
    }

    @Test
    void aChangeInsideAReferenceIsFoundWithItsPath() {
        var order = "{'properties':{'customer':{'$ref':'customer.json#/definitions/c'}}}";
        var customer = "{'definitions':{'c':{'properties':{'age':{'type':'%s'}}}}}";

        assertThat(
                        problems(
                                parse(
                                        SchemaType.JSON,
                                        order,
                                        "customer.json",
                                        customer.formatted("integer")),
                                parse(
                                        SchemaType.JSON,
                                        order,
                                        "customer.json",
                                        customer.formatted("number"))))
                .containsExactly(
                        new Incompatibility(
                                "$.customer.age",
                                "The writer allows number, and the reader does not."));
    }
}
