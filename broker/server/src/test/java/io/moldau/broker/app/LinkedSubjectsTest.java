package io.moldau.broker.app;

import static io.moldau.broker.app.RegistryTestClient.association;
import static io.moldau.broker.app.RegistryTestClient.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.text.Json;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.cli.CommandResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands, the admin API and the validation agree on a topic's subjects and on who may use
/// them. The user `writer` has only `Write` on the topics `v-*`, and `reader` only `Read`.
class LinkedSubjectsTest {
    private static final String VALIDATED = ValidationRule.VALUE_VALIDATION + "=true";

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient root;
    private static ApiTestClient writer;
    private static ApiTestClient reader;
    private static RegistryTestClient registry;

    @BeforeAll
    static void start() throws IOException {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.putAll(RegistryTestClient.ENABLED);
        nodes = TestNodes.withApi(directory, 1, settings);
        root = nodes.api(1).login("root", TestNodes.PASSWORD);
        registry = RegistryTestClient.of(nodes.node(1)).as("root");
        Files.writeString(directory.resolve("password"), TestNodes.PASSWORD);
        Map.of("writer", AclOperation.WRITE, "reader", AclOperation.READ)
                .forEach((user, operation) -> {
                    root.call(
                            ApiRoutes.SET_PASSWORD,
                            new SetPasswordRequest(user, TestNodes.PASSWORD));
                    root.call(
                            ApiRoutes.CREATE_ACL,
                            new AclEntry(
                                    "User:" + user,
                                    "*",
                                    operation,
                                    AclPermissionType.ALLOW,
                                    ResourceType.TOPIC,
                                    "v-",
                                    PatternType.PREFIXED));
                });
        writer = nodes.api(1).login("writer", TestNodes.PASSWORD);
        reader = nodes.api(1).login("reader", TestNodes.PASSWORD);
        // Each context starts with the id 1, which has this schema in the default one.
        assertThat(registry.add("v-default-value", record("wrong"), "")).isOne();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static void createTopic(String name, String... settings) {
        var map = new HashMap<String, String>();
        for (var setting : settings) {
            map.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
        }
        root.createTopic(name, 1, 1, map);
    }

    private static void link(String kind, String topic, String subject) {
        assertThat(
                        kind.equals("alias")
                                ? registry.send(
                                        "PUT /config/%s-value".formatted(topic),
                                        "{'alias':'%s'}".formatted(subject))
                                : registry.send(
                                        "POST /associations",
                                        association(topic, "'subject':'%s'".formatted(subject))))
                .startsWith("{");
    }

    private static CommandResult run(String user, String line, String input) {
        return CommandResult.of(
                "%s -b %s --user %s --user-password-file %s"
                        .formatted(
                                line,
                                InProcessNodes.address(nodes.node(1)),
                                user,
                                directory.resolve("password")),
                new ByteArrayInputStream(input.getBytes(UTF_8)));
    }

    private static String failure(String user, String line, String input) {
        var result = run(user, line, input);
        assertThat(result.status()).as(result.text()).isOne();
        return result.text();
    }

    private static ApiTestClient.Response produce(
            String topic, String text, Map<String, Object> encoding) {
        var value =
                encoding.isEmpty()
                        ? Map.of("text", text)
                        : Map.of("text", text, "encoding", encoding);
        return writer.send(
                "POST",
                "/api/v1/topics/%s/records".formatted(topic),
                Json.of(Map.of("value", value, "headers", List.of())));
    }

    private static String read(String topic, String query) {
        return reader.send("GET", "/api/v1/topics/%s/records?%s".formatted(topic, query), "")
                .body();
    }

    private static String hex(int id, String payload) {
        return "00" + HexFormat.of().toHexDigits(id) + payload + "\n";
    }

    @ParameterizedTest
    @ValueSource(strings = {"alias", "association"})
    void aLinkedSubjectKeepsItsPermissions(String kind) {
        var topic = "v-copy-" + kind;
        var subject = "secret-%s-value".formatted(kind);
        int id = registry.add(subject, record("hidden" + kind), "");
        createTopic(topic);
        link(kind, topic, subject);
        run("root", "produce " + topic, "{\"hidden%s\": 1}".formatted(kind)).assertSuccess();

        assertThat(
                        List.of(
                                produce(topic, "{}", Map.of()),
                                produce(topic, "{}", Map.of("format", "avro"))))
                .allSatisfy(response -> assertThat(response.status()).isEqualTo(403));
        assertThat(
                        List.of(
                                produce(topic, "{}", Map.of("format", "avro", "schemaId", id))
                                        .body(),
                                produce(
                                                topic,
                                                "{}",
                                                Map.of(
                                                        "format",
                                                        "avro",
                                                        "subject",
                                                        topic + "-value"))
                                        .body(),
                                read(topic, "from=oldest"),
                                read(topic, "from=oldest&valueFormat=avro")))
                .allSatisfy(body ->
                        assertThat(body).contains("that you may read").doesNotContain("hidden"));
        assertThat(failure("writer", "produce " + topic, "{}")).doesNotContain("hidden");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "context",
                "alias",
                "association",
                "alias-elsewhere",
                "association-elsewhere"
            })
    void allToolsUseTheSubjectThatTheValidationUses(String kind) {
        var topic = "v-" + kind;
        var subject =
                kind.equals("context")
                        ? ":.shop:v-context-value"
                        : (kind.endsWith("elsewhere") ? ":.%s:".formatted(kind) : "")
                                + "v-target."
                                + kind;
        registry.add(subject, record("right"), "");
        if (kind.equals("context")) {
            createTopic(topic, VALIDATED, ValidationRule.CONTEXT + "=.shop");
            registry.add(topic + "-value", record("wrong"), "");
        } else {
            createTopic(topic, VALIDATED);
            link(kind.split("-", 2)[0], topic, subject);
        }
        var value = "{\"right\":7}";

        run("writer", "produce --dry-run " + topic, value).assertSuccess();
        run("writer", "produce " + topic, value).assertSuccess();
        run("writer", "produce --value-format avro " + topic, value).assertSuccess();
        assertThat(
                        List.of(
                                produce(topic, value, Map.of()),
                                produce(topic, value, Map.of("format", "avro"))))
                .allSatisfy(response ->
                        assertThat(response.status()).as(response.body()).isEqualTo(200));

        assertThat(
                        List.of(
                                run("reader", "consume -e --format json " + topic, "")
                                        .assertSuccess(),
                                run("reader", "consume -e --value-format avro " + topic, "")
                                        .assertSuccess(),
                                read(topic, "from=oldest"),
                                read(topic, "from=oldest&valueFormat=avro")))
                .allSatisfy(text -> assertThat(text).contains("right").doesNotContain("wrong"));
        assertThat(run("root", "schemas validate " + topic, "").assertSuccess())
                .contains("4 records: none");
    }

    @Test
    void aSelectedSubjectMustHaveTheIdThatReadersWillFind() {
        createTopic("v-default");
        registry.add(":.staging:v-default-value", record("staged"), "");

        assertThat(
                        failure(
                                "writer",
                                "produce v-default --value-format avro --value-subject :.staging:v-default-value",
                                "{\"staged\": 1}"))
                .contains("in another context");
    }

    @Test
    void aWriterChecksTheValidationWithoutDescribeConfigs() throws IOException {
        createTopic("v-checked", VALIDATED);
        int id = registry.add("v-checked-value", record("a"), "");
        var file = Files.writeString(directory.resolve("input"), hex(id, "02") + hex(id, ""));

        assertThat(failure("writer", "produce v-checked --raw --dry-run", "plain"))
                .contains("The topic would reject it");
        assertThat(failure("writer", "produce v-checked --value-format hex -i " + file, ""))
                .contains("Line 2", "No record was sent");
        assertThat(run("writer", "produce v-checked --dry-run", "{\"a\": 1}").assertSuccess())
                .contains("1 record can be sent", "Not checked", "max.message.bytes");
        assertThat(failure("reader", "produce v-checked --dry-run", "{\"a\": 1}"))
                .contains("not authorized for Write");
        assertThat(failure("reader", "schemas validate v-checked", "")).contains("DescribeConfigs");
    }

    @Test
    void aRejectionNamesWhatExists() {
        createTopic("v-told", VALIDATED);
        registry.add("v-told.Order", record("told"), "");
        link("association", "v-told", "v-told.Order");

        for (var command : List.of("produce", "produce --dry-run")) {
            var line = command + " v-told --value-format hex";
            assertThat(failure("writer", line, hex(1, "02")))
                    .contains("not a version of the subject 'v-told.Order'");
            assertThat(failure("writer", line, hex(9999, "02")))
                    .contains("9999, which the registry does not have");
        }
        assertThat(
                        List.of(
                                failure("writer", "produce v-told", "plain"),
                                produce("v-told", "plain", Map.of()).body()))
                .allSatisfy(text ->
                        assertThat(text)
                                .contains("'v-told.Order'")
                                .doesNotContain("without a schema"));
    }

    @Test
    void aTopicWithSubjectsOfRecordTypesGetsNoPlainText() {
        createTopic(
                "v-typed",
                VALIDATED,
                ValidationRule.VALUE_STRATEGY + "=" + ValidationRule.RECORD_NAME_STRATEGY);
        registry.add("Order", record("typed"), "");

        assertThat(failure("writer", "produce v-typed", "plain"))
                .contains("--value-subject", "No record was sent");
        var response = produce("v-typed", "plain", Map.of());
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("a format and the subject");
        assertThat(failure("writer", "produce v-typed --value-format hex", hex(1, "02")))
                .contains("under the name of its record type")
                .doesNotContain("TYPE");

        run("root", "produce v-typed --value-format avro --value-subject Order", "{\"typed\":1}")
                .assertSuccess();
        assertThat(run("root", "consume v-typed -e --value-format auto", "").assertSuccess())
                .contains("{\"typed\":1}");
        assertThat(read("v-typed", "from=oldest")).doesNotContain("\\\"typed");
    }
}
