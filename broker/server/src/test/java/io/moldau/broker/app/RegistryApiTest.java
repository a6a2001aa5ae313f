package io.moldau.broker.app;

import static io.moldau.broker.app.RegistryTestClient.body;
import static io.moldau.broker.app.RegistryTestClient.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Confluent's API on three nodes. Each change is read from another node at once.
class RegistryApiTest {
    private static final String CUSTOMER = "{'type':'record','name':'Customer','fields':[]}";
    private static final String PROTOBUF = ",'schemaType':'PROTOBUF'";
    private static final String CLIENT = "Confluent-Client-Version";

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static RegistryTestClient first;
    private static RegistryTestClient second;

    @BeforeAll
    static void start() {
        nodes = TestNodes.withApi(directory, 3, RegistryTestClient.ENABLED);
        first = RegistryTestClient.of(nodes.node(1));
        second = RegistryTestClient.of(nodes.node(2));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void theRegistrationOfADescriptorIsAnsweredWithIt() {
        var descriptor = "IgMKAVhiBnByb3RvMw==";
        assertThat(
                        second.with("Confluent-Accept-Unknown-Properties", "true")
                                .send(
                                        "POST /subjects/descriptor/versions",
                                        body(descriptor, ",'schemaType':'PROTOBUF'")))
                .contains(descriptor);
    }

    @Test
    void aLookupFindsOnlyASchemaThatNumbersMessagesLikeTheClient() throws IOException {
        var text = "syntax = 'proto3'; message A { %s message B {} message C {} }";
        int written = first.add("nested", text.formatted("map<string, string> m = 1;"), PROTOBUF);
        var compiled =
                text.formatted(
                        "repeated MEntry m = 1; message MEntry { option map_entry = true; string key = 1; string value = 2; }");
        int counting = first.add("nested-compiled", compiled, PROTOBUF);
        var serialized =
                first.send("GET /schemas/ids/%s/schema?format=serialized".formatted(counting));
        var descriptor =
                FileDescriptorProto.parseFrom(Base64.getDecoder().decode(serialized)).toBuilder()
                        .setName("a.proto")
                        .build();
        var body = body(Base64.getEncoder().encodeToString(descriptor.toByteArray()), PROTOBUF);
        var python = second.with(CLIENT, "python/2.14.0");
        var java = second.with(CLIENT, "java/8.3.1");
        first.send("PUT /config/nested", "{'normalize':true}");

        assertThat(python.send("POST /subjects/nested?normalize=true", body)).startsWith("40403");
        assertThat(python.send("POST /subjects/nested-compiled?normalize=true", body))
                .contains("'id':" + counting);
        assertThat(second.with(CLIENT, "javascript/1.8.0").send("POST /subjects/nested", body))
                .contains("'id':" + written);
        assertThat(java.send("POST /subjects/nested", body(compiled, PROTOBUF)))
                .startsWith("40403");
        assertThat(java.send("POST /subjects/nested?normalize=true", body(compiled, PROTOBUF)))
                .contains("'id':" + written);
    }

    @Test
    void theJavaClientReadsItsOwnProtobufTextAndNoEdition() {
        var java = first.with(CLIENT, "java/8.3.1");
        var text = "message Own { optional Own a = 1; }";
        int own = java.add("own-text", text, PROTOBUF);
        int edition = first.add("edition", "edition = '2023'; message Own {}", PROTOBUF);
        var route = "GET /schemas/ids/%s/schema";

        assertThat(second.send(route.formatted(own))).isEqualTo(text);
        assertThat(second.add("own-text", text.replace(" Own a", " .Own a"), PROTOBUF))
                .isEqualTo(own);
        assertThat(first.send(route.formatted(edition))).startsWith("edition = '2023';");
        var forJava = java.send(route.formatted(edition));
        assertThat(forJava).startsWith("syntax = 'proto2';");
        assertThat(java.add("edition", forJava, PROTOBUF)).isEqualTo(edition);
    }

    @Test
    void aSchemaIsFoundByItsIdGuidVersionAndText() {
        int id = first.add("found%2F1-value", "{ 'type': 'boolean' }", "");

        assertThat(second.send("GET /schemas/ids/" + id)).isEqualTo("{'schema':''boolean''}");
        // The MD5 of the canonical text, as in Confluent's registry.
        var md5 = UUID.nameUUIDFromBytes("\"boolean\"".getBytes(UTF_8)).toString();
        var guid =
                second.with("Confluent-Accept-Unknown-Properties", "true")
                        .send("GET /schemas/ids/" + id)
                        .split("'", -1)[3];
        assertThat(guid).startsWith(md5.substring(0, 14)).endsWith(md5.substring(20));
        assertThat(second.send("GET //subjects?subjectPrefix=found")).contains("found/1-value");
        assertThat(second.send("GET /schemas/guids/%s/ids".formatted(guid)))
                .isEqualTo("[{'context':'.','id':%s}]".formatted(id));
        assertThat(
                        List.of(
                                second.send("GET //subjects/found%2F1-value/versions/latest/"),
                                second.send(
                                        "POST /subjects/:.:found%2F1-value",
                                        body("'boolean'", ""))))
                .containsOnly(
                        "{'subject':'found/1-value','version':1,'id':%s,'schema':''boolean''}"
                                .formatted(id));
        assertThat(second.add("found-again", "'boolean'", "")).isEqualTo(id);
        assertThat(first.send("GET /schemas/ids/%s/subjects".formatted(id)))
                .isEqualTo("['found-again','found/1-value']");
        assertThat(first.send("GET /schemas?subjectPrefix=found&offset=1"))
                .startsWith("[{'subject':'found/1-value'");
        assertThat(first.send("POST /subjects/found-again", body("'int'", ""))).startsWith("40403");
    }

    @Test
    void concurrentRegistrationsOnAllNodesGetDistinctVersionsAndAgreeOnIds() throws Exception {
        var tasks = new ArrayList<Callable<String>>();
        for (int i = 0; i < 30; i++) {
            var client = RegistryTestClient.of(nodes.node(1 + i % 3));
            var schema = record("raced%s?".formatted(i / 3));
            tasks.add(() -> schema + client.add("raced", schema, ""));
        }

        var results = new HashSet<String>();
        try (var threads = Executors.newFixedThreadPool(9)) {
            for (var result : threads.invokeAll(tasks)) {
                results.add(result.get());
            }
        }

        assertThat(results).hasSize(10);
        assertThat(first.send("GET /subjects/raced/versions")).isEqualTo("[1,2,3,4,5,6,7,8,9,10]");
    }

    /// Version 1 has `a`, and version 2 has `a?` and `b?`.
    @ParameterizedTest
    @CsvSource({
        "NONE, true, true, true",
        "BACKWARD, true, true, false",
        "BACKWARD_TRANSITIVE, false, true, false",
        "FORWARD, true, true, true",
        "FORWARD_TRANSITIVE, true, false, true",
        "FULL, true, true, false",
        "FULL_TRANSITIVE, false, false, false"
    })
    void eachLevelComparesWithItsVersionsInItsDirections(
            String level, boolean requiresB, boolean dropsA, boolean requiresC) {
        first.add(level, record("a"), "");
        first.add(level, record("a?", "b?"), "");
        first.send("PUT /config/" + level, "{'compatibility':'%s'}".formatted(level));

        assertThat(
                        Stream.of(record("a", "b"), record("b?"), record("a", "c"))
                                .map(each ->
                                        second.send(
                                                "POST /compatibility/subjects/%s/versions"
                                                        .formatted(level),
                                                body(each, ""))))
                .containsExactlyElementsOf(
                        Stream.of(requiresB, dropsA, requiresC)
                                .map("{'is_compatible':%s}"::formatted)
                                .toList());
    }

    @Test
    void aRejectionNamesTheFieldAndTheRule() {
        first.add("strict", record("a"), "");

        assertThat(second.register("strict", record("a", "note")))
                .startsWith("40901")
                .contains(
                        "BACKWARD",
                        "Order.note: Version 1 lacks this field, and the new schema has no default for it.");
        assertThat(second.send("GET /subjects/strict/versions")).isEqualTo("[1]");
    }

    @Test
    void aVersionIsDeletedSoftlyAndThenPermanently() {
        int id = first.add("deleted", record("deleted"), "");

        assertThat(first.send("DELETE /subjects/deleted?permanent=true")).startsWith("40405");
        assertThat(first.send("DELETE /subjects/deleted/versions/1?permanent=true"))
                .startsWith("40407");
        assertThat(first.send("DELETE /subjects/deleted")).isEqualTo("[1]");
        assertThat(second.send("DELETE /subjects/deleted")).startsWith("40404");
        assertThat(second.send("DELETE /subjects/deleted/versions/1")).startsWith("40406");
        assertThat(second.send("GET /subjects/deleted/versions")).startsWith("40401");
        assertThat(second.send("GET /subjects?subjectPrefix=deleted&deleted=True"))
                .isEqualTo("['deleted']");
        assertThat(second.send("GET /schemas/ids/" + id)).contains("deleted");
        assertThat(second.add("deleted", record("deleted"), "")).isEqualTo(id);
        assertThat(first.send("GET /subjects/deleted/versions?deletedAsNegative=true"))
                .isEqualTo("[-1,2]");
        assertThat(first.send("DELETE /subjects/deleted/versions/latest")).isEqualTo("2");
        assertThat(first.send("DELETE /subjects/deleted?permanent=true")).isEqualTo("[1,2]");
        assertThat(first.send("GET /schemas/ids/" + id)).startsWith("40403");
        assertThat(second.add("deleted", record("deleted"), "")).isGreaterThan(id);
    }

    @Test
    void aReferenceProtectsItsTargetAndIsFoundInlined() {
        var order = "{'type':'record','name':'Order','fields':[{'name':'c','type':%s}]}";
        var references = ",'references':[{'name':'Customer','subject':'customer','version':-1}]";
        assertThat(
                        first.send(
                                "POST /subjects/referring/versions",
                                body(order.formatted("'Customer'"), references)))
                .startsWith("42201")
                .contains("does not exist");
        first.add("customer", CUSTOMER, "");

        int id = second.add("referring", order.formatted("'Customer'"), references);

        assertThat(first.send("GET /subjects/customer/versions/1/referencedby"))
                .isEqualTo("[%s]".formatted(id));
        assertThat(first.send("DELETE /subjects/customer")).startsWith("42206");
        assertThat(first.add("referring", order.formatted(CUSTOMER), "")).isEqualTo(id);
        assertThat(first.send("GET /schemas/ids/%s/schema?format=resolved".formatted(id)))
                .isEqualTo(order.formatted(CUSTOMER));
    }

    @Test
    void theOrderOfKeywordsCountsUnlessTheRequestOrTheSubjectNormalizes() {
        var json = ",'schemaType':'JSON'";
        int id = first.add("normal", "{'type':'string','title':'t'}", json);
        var other = body("{'title':'t','type':'string'}", json);

        assertThat(second.send("POST /subjects/normal", other)).startsWith("40403");
        assertThat(second.send("POST /subjects/normal-2/versions?normalize=true", other))
                .isEqualTo("{'id':%s}".formatted(id));
        first.send("PUT /config/normal", "{'normalize':true}");
        assertThat(second.send("POST /subjects/normal", other)).contains("'id':" + id);
    }

    @Test
    void theModesGovernIdsAndChanges() {
        int taken = first.add("modes", record("modes"), "");
        var kept = body(record("imported"), ",'id':%s,'version':7".formatted(taken + 500));
        assertThat(first.send("POST /subjects/modes/versions", kept)).startsWith("42205");
        assertThat(first.send("PUT /mode/modes", "{'mode':'IMPORT'}")).startsWith("42205");
        first.send("PUT /mode/modes?force=true", "{'mode':'IMPORT'}");

        assertThat(
                        second.send(
                                "POST /subjects/modes/versions",
                                body(record("other"), ",'id':" + taken)))
                .startsWith("42205")
                .contains("another schema");
        assertThat(
                        List.of(
                                second.send("POST /subjects/modes/versions", kept),
                                first.send("POST /subjects/modes/versions", kept)))
                .containsOnly("{'id':%s}".formatted(taken + 500));
        first.send("PUT /mode/modes", "{'mode':'READONLY'}");
        assertThat(
                        Stream.of(
                                second.register("modes", record()),
                                second.send("DELETE /subjects/modes")))
                .allMatch(each -> each.startsWith("42205"));
        assertThat(second.add("modes", record("modes"), "")).isEqualTo(taken);
        assertThat(second.send("DELETE /mode/modes")).isEqualTo("{'mode':'READONLY'}");
        assertThat(first.add("modes", record("next?"), "")).isGreaterThan(taken + 500);
        assertThat(first.send("GET /subjects/modes/versions")).isEqualTo("[1,7,8]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    GET /config                          | {}                                             | {'compatibilityLevel':'BACKWARD'}
                    GET /config/none                     | {}                                             | 40408
                    GET /mode/none                       | {}                                             | 40409
                    GET /mode/none?defaultToGlobal=true  | {}                                             | READWRITE
                    GET /subjects/none/versions/1        | {}                                             | 40401
                    GET /subjects/none/versions/0        | {}                                             | 42202
                    GET /schemas/guids/x                 | {}                                             | 40403
                    GET /schemas/ids/1?findTags=a        | {}                                             | findTags
                    GET /subjects/:.dev:a/versions       | {}                                             | 40401
                    GET /exporters/a/status              | {}                                             | exporters
                    GET /associations/resources/-/orders | {}                                             | []
                    PATCH /config                        | {}                                             | 405
                    PUT /config                          | {'compatibility':'SOME'}                       | 42203
                    PUT /config/a                        | {'compatibility':'NONE','aliasForDeks':'b'}    | aliasForDeks
                    PUT /mode                            | {'mode':'FORWARD'}                             | 42204
                    POST /subjects/a/versions            | {'schema':                                     | 400
                    POST /subjects/a/versions            | {'schema':'x','schemaType':'XML'}              | 42201
                    POST /subjects/a/versions            | {'schema':'x','ruleSet':{'domainRules':[{}]}}  | 42210
                    POST /subjects/a/versions            | {'schema':'x','propagateSchemaTags':true}      | tags
                    POST /subjects/a%0Ab/versions        | {'schema':'x'}                                 | 42208
                    """)
    void respondsWithConfluentsCodesAndNamesWhatIsLeftOut(
            String line, String body, String expected) {
        assertThat(first.send(line, body)).contains(expected);
    }

    @Test
    void sizesAreLimited() {
        assertThat(first.register("large", "'int'" + " ".repeat(1 << 20))).startsWith("42209");
        assertThat(first.register("large", "'int'" + " ".repeat(4 << 20))).startsWith("42209");
    }

    @Test
    void aWebPageCannotUseThePort() {
        assertThat(
                        Stream.of(
                                        first.with("Origin", "https://other.example"),
                                        first.with("Host", "other.example"),
                                        first.with("X-Forwarded-For", "10.0.0.1"))
                                .map(client -> client.register("forged", "'int'")))
                .allMatch(response -> response.startsWith("40301"));
    }
}
