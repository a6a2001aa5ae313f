package io.moldau.broker.app;

import static io.moldau.broker.app.RegistryTestClient.association;
import static io.moldau.broker.app.RegistryTestClient.body;
import static io.moldau.broker.app.RegistryTestClient.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.model.TopicModel.CreateTopicRequest;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.resource.AuditLogReader;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.cli.CommandResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The users, ACLs and audit log of a cluster apply to its schema registry.
class RegistryAccessTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient api;
    private static RegistryTestClient anonymous;

    @BeforeAll
    static void start() {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.putAll(RegistryTestClient.ENABLED);
        settings.put("audit.log.file", directory.resolve("audit.jsonl").toString());
        nodes = TestNodes.withApi(directory, 1, settings);
        api = nodes.api(1).login("root", TestNodes.PASSWORD);
        anonymous = RegistryTestClient.of(nodes.node(1));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static RegistryTestClient user(String name, String topic, AclOperation... operations) {
        api.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest(name, TestNodes.PASSWORD));
        for (var operation : operations) {
            api.call(
                    ApiRoutes.CREATE_ACL,
                    new AclEntry(
                            "User:" + name,
                            "*",
                            operation,
                            AclPermissionType.ALLOW,
                            ResourceType.TOPIC,
                            topic,
                            PatternType.LITERAL));
        }
        return anonymous.as(name);
    }

    @Test
    void aSubjectHasThePermissionsOfItsTopicAndLendsThemToItsReferences() {
        var root = anonymous.as("root");
        int hidden = root.add("secret-value", record("secret"), "");
        root.add("common", "{'type':'record','name':'Common','fields':[]}", "");
        int id =
                root.add(
                        "orders-value",
                        "['Common']",
                        ",'references':[{'name':'Common','subject':'common','version':1}]");
        var reader = user("reader", "orders", AclOperation.READ);
        var writer = user("writer", "orders", AclOperation.WRITE);

        assertThat(anonymous.send("GET /subjects")).startsWith("40101");
        assertThat(reader.send("GET /subjects")).isEqualTo("['orders-value']");
        assertThat(reader.send("GET /schemas/ids/" + id)).contains("Common");
        assertThat(reader.send("GET /subjects/common/versions/1")).contains("fields");
        assertThat(
                        Stream.of(
                                reader.send("GET /schemas/ids/" + hidden),
                                reader.send("GET /schemas/ids/%s/versions".formatted(hidden)),
                                reader.send("GET /subjects/common/versions"),
                                reader.register("orders-key", "'int'"),
                                writer.send(
                                        "POST /subjects/orders-key/versions?force=true",
                                        body("'int'", "")),
                                writer.send("DELETE /subjects/orders-value"),
                                writer.send("PUT /config/orders-value", "{'compatibility':'NONE'}"),
                                writer.send("PUT /mode", "{'mode':'READONLY'}")))
                .allMatch(response -> response.startsWith("40301") && !response.contains("secret"));
        assertThat(
                        writer.send(
                                "POST /subjects/orders-key/versions",
                                body(
                                        "['Order']",
                                        ",'references':[{'name':'Order','subject':'secret-value','version':1}]")))
                .startsWith("40301");
        assertThat(writer.register("orders-key", "'int'")).startsWith("{'id'");
    }

    @Test
    void aRegistrationThatChangesNothingNeedsOnlyThePermissionToRead() {
        var root = anonymous.as("root");
        int imported = root.add("imported", record("a"), "");
        int unused = root.add("imported", record("a", "b?"), "");
        root.add(
                "importing-value",
                "['Order']",
                ",'references':[{'name':'Order','subject':'imported','version':1}]");
        var producer = user("importer", "importing", AclOperation.WRITE);
        var viewer = user("viewer", "imported", AclOperation.DESCRIBE);

        assertThat(producer.add("imported", record("a"), "")).isEqualTo(imported);
        assertThat(producer.send("POST /subjects/imported", body(record("a"), "")))
                .contains("'version':1");
        assertThat(viewer.add("imported", record("a", "b?"), "")).isEqualTo(unused);
        assertThat(
                        List.of(
                                producer.register("imported", record("a", "b?")),
                                producer.send(
                                        "POST /subjects/imported", body(record("a", "b?"), "")),
                                producer.send("POST /subjects/imported", body(record("c"), "")),
                                viewer.register("imported", record("a", "c?")),
                                user("stranger", "none").register("imported", record("a"))))
                .allMatch(response -> response.startsWith("40301"));
    }

    @Test
    void theReferrersOfASchemaAreThoseThatTheUserMayDescribe() {
        var root = anonymous.as("root");
        root.add("base-value", "{'type':'record','name':'Base','fields':[]}", "");
        var reference = ",'references':[{'name':'Base','subject':'base-value','version':1}]";
        int visible = root.add("base-key", "['Base']", reference);
        root.add("private-value", "['null','Base']", reference);

        assertThat(
                        user("owner-of-base", "base", AclOperation.READ)
                                .send("GET /subjects/base-value/versions/1/referencedby"))
                .isEqualTo("[%s]".formatted(visible));
    }

    @Test
    void anAssociationNeedsThePermissionsOfItsTopicAndOfItsSubject() {
        var root = anonymous.as("root");
        root.add("ledger", "'int'", "");
        root.add("gate-value", "'int'", "");
        root.send("POST /associations", association("bank", "'subject':'gate-value'"));
        var owner = user("owner-of-gate", "gate", AclOperation.ALL);

        assertThat(
                        List.of(
                                owner.send(
                                        "POST /associations",
                                        association("gate", "'subject':'ledger'")),
                                owner.send(
                                        "POST /associations",
                                        association("other", "'subject':'gate-value'"))))
                .allMatch(response -> response.startsWith("40301"));
        assertThat(
                        List.of(
                                "resources/-/-",
                                "resources/-/bank",
                                "resources/id-bank",
                                "subjects/gate-value"))
                .allMatch(path -> owner.send("GET /associations/" + path).equals("[]"));
        assertThat(owner.send("DELETE /associations/resources/id-bank")).startsWith("40410");
        assertThat(owner.send("POST /associations", association("gate", "'subject':'gate-value'")))
                .contains("WEAK");
    }

    @Test
    void aUserWhoMayOnlyDescribeASubjectCannotPreventItsDeletion() {
        var root = anonymous.as("root");
        root.add("visible-value", "'int'", "");
        user("onlooker", "visible", AclOperation.DESCRIBE);
        var onlooker = user("onlooker", "lookout", AclOperation.ALL);

        assertThat(
                        onlooker.send(
                                "POST /associations",
                                association("lookout", "'subject':'visible-value'")))
                .startsWith("40301");
        assertThat(root.send("DELETE /subjects/visible-value")).isEqualTo("[1]");
    }

    @Test
    void neitherAContextNorAnAliasOpensASubject() {
        var root = anonymous.as("root");
        int id = root.add(":.vault:closed-value", record("closed"), "");
        root.send("PUT /config/door-key", "{'alias':':.vault:closed-value'}");
        root.send("PUT /mode/:.vault:closed-value", "{'mode':'READWRITE'}");
        var owner = user("owner-of-door", "door", AclOperation.ALL);

        assertThat(
                        Stream.of(
                                owner.send("GET /subjects/door-key/versions"),
                                owner.send("GET /subjects/door-key/versions/1?deleted=true"),
                                owner.send("GET /subjects/door-key/metadata"),
                                owner.send("POST /subjects/door-key", body(record("closed"), "")),
                                owner.send(
                                        "POST /compatibility/subjects/door-key/versions",
                                        body("'int'", "")),
                                owner.register("door-key", record("closed", "more?")),
                                owner.send("DELETE /subjects/door-key"),
                                owner.send("GET /subjects/closed-value/versions/1"),
                                owner.send("GET /schemas/ids/%s?subject=door-key".formatted(id)),
                                owner.send("GET /contexts/.vault/schemas/ids/" + id),
                                owner.send(
                                        "PUT /config/door-value",
                                        "{'alias':':.vault:closed-value'}"),
                                owner.send("PUT /config/:.vault:", "{'compatibility':'NONE'}"),
                                owner.send("DELETE /mode/:.vault:?recursive=true"),
                                owner.send("DELETE /contexts/.vault"),
                                owner.send("POST /import-check/door-value", "{}"),
                                owner.send(
                                        "POST /subjects/:.vault:door-value/versions",
                                        body(
                                                "['Order']",
                                                ",'references':[{'name':'Order','subject':'closed-value','version':1}]"))))
                .allMatch(response -> response.startsWith("40301"));
        assertThat(owner.send("GET /schemas?subjectPrefix=:*:&aliases=true")).isEqualTo("[]");
        assertThat(owner.send("GET /contexts")).isEqualTo("['.']");
        assertThat(owner.register(":.vault:door-value", "'int'")).startsWith("{'id'");
    }

    private static void reserveNewVersions(String topic, String strategy) {
        api.call(
                ApiRoutes.CREATE_TOPIC,
                new CreateTopicRequest(
                        topic,
                        1,
                        null,
                        Map.of(
                                ValidationRule.REGISTRATION,
                                ValidationRule.ALTER_CONFIGS,
                                ValidationRule.VALUE_STRATEGY,
                                strategy)));
    }

    @Test
    void aTopicReservesTheNewVersionsBehindItsAliasAndItsAssociation() {
        var root = anonymous.as("root");
        reserveNewVersions("guarded", ValidationRule.TOPIC_NAME_STRATEGY);
        root.add("lent-key", record("a"), "");
        root.add("lent-value", record("a"), "");
        root.send("PUT /config/guarded-key", "{'alias':'lent-key'}");
        root.send("POST /associations", association("guarded", "'subject':'lent-value'"));
        user("sender", "guarded", AclOperation.WRITE);
        var sender = user("sender", "lent", AclOperation.WRITE);

        assertThat(List.of("guarded-key", "lent-value"))
                .allMatch(subject -> sender.register(subject, record("a")).startsWith("{'id'"))
                .allMatch(
                        subject -> sender.register(subject, record("a", "b?")).startsWith("40301"));
        assertThat(
                        user("lender", "lent", AclOperation.WRITE)
                                .register("lent-value", record("a", "b?")))
                .startsWith("{'id'");
    }

    @Test
    void aTopicReservesTheSubjectsOfItsRecordTypesWhateverTheirNames() {
        reserveNewVersions("typed", ValidationRule.TOPIC_RECORD_NAME_STRATEGY);
        var neighbor = user("neighbor", "typed-eu", AclOperation.ALL);
        var json = ",'schemaType':'JSON'";

        assertThat(
                        List.of(
                                neighbor.send(
                                        "POST /subjects/typed-eu-value/versions",
                                        body("{'title':'eu-value'}", json)),
                                neighbor.send("PUT /config/typed-eu", "{'alias':'typed-eu-key'}")))
                .allMatch(response -> response.startsWith("40301"));
        assertThat(neighbor.add("typed-eu-value", "{'title':'Order'}", json)).isPositive();
    }

    private static Path settingsOf(String user) throws IOException {
        var settings = new Properties();
        settings.putAll(nodes.clients().settings());
        settings.compute("sasl.jaas.config", (_, login) -> login.toString().replace("root", user));
        var file = directory.resolve(user + ".properties");
        try (var out = Files.newOutputStream(file)) {
            settings.store(out, null);
        }
        return file;
    }

    @Test
    void anImportSaysThatItLacksALoginOrHasCopiedNothing() throws IOException {
        anonymous.as("root").add("moving-value", "'int'", "");
        user("mover", "moving", AclOperation.READ);
        var file = settingsOf("mover");
        var line =
                "schemas import --from %s -b %s --command-config %s"
                        .formatted(
                                nodes.node(1).schemaRegistryUrl().orElseThrow(),
                                InProcessNodes.address(nodes.node(1)),
                                file);

        assertThat(CommandResult.of(line).text()).contains("requires a login");
        Files.writeString(
                file,
                "schema.registry.basic.auth.user.info=mover:" + TestNodes.PASSWORD,
                StandardOpenOption.APPEND);
        assertThat(CommandResult.of(line).text()).contains("Nothing was copied.");
    }

    @Test
    void produceSendsNoPlainTextIfTheUserMayNotReadTheTopicsSchema() throws IOException {
        var root = anonymous.as("root");
        root.add("locked", record("a"), "");
        root.send("POST /associations", association("associated", "'subject':'locked'"));
        root.send("PUT /config/aliased-value", "{'alias':'locked'}");
        root.add("permitted-value", record("a"), "");
        var file = settingsOf("clerk");

        for (var topic : List.of("aliased", "permitted", "associated")) {
            nodes.clients().createTopic(new NewTopic(topic, 1, (short) 1));
            user("clerk", topic, AclOperation.WRITE);
            var result =
                    CommandResult.of(
                            "produce %s -b %s --command-config %s"
                                    .formatted(topic, InProcessNodes.address(nodes.node(1)), file),
                            new ByteArrayInputStream("{\"a\": 1}".getBytes(UTF_8)));

            var stored = nodes.clients().readValues(topic, 0);
            if (topic.equals("permitted")) {
                result.assertSuccess();
                assertThat(stored).singleElement().asString().startsWith("\0");
            } else {
                assertThat(result.text()).as(topic).contains("Cannot read the subject", "--raw");
                assertThat(stored).isEmpty();
            }
        }
    }

    @Test
    void aRejectionNamesOnlyTheFieldsOfTheTopicsOwnSubject() throws IOException {
        var root = anonymous.as("root");
        int own = root.add("parcels-value", record("weight"), "");
        int linked = root.add("payroll", record("salary"), "");
        root.send("POST /associations", association("parcels", "'subject':'payroll'"));
        nodes.clients()
                .createTopic(
                        new NewTopic("parcels", 1, (short) 1)
                                .configs(Map.of(ValidationRule.VALUE_VALIDATION, "true")));
        user("packer", "parcels", AclOperation.WRITE);
        var line =
                "produce parcels --value-format hex -b %s --command-config %s"
                        .formatted(InProcessNodes.address(nodes.node(1)), settingsOf("packer"));
        IntFunction<String> reasonFor =
                id ->
                        CommandResult.of(
                                        line,
                                        new ByteArrayInputStream(
                                                ("00" + HexFormat.of().toHexDigits(id))
                                                        .getBytes(UTF_8)))
                                .text();

        assertThat(reasonFor.apply(own)).contains("Field 'weight'");
        assertThat(reasonFor.apply(linked))
                .contains("does not match the schema " + linked)
                .doesNotContain("salary");
        assertThat(
                        CommandResult.of(
                                        "topics invalid-producers --format json -b %s --command-config %s"
                                                .formatted(
                                                        InProcessNodes.address(nodes.node(1)),
                                                        settingsOf("root")))
                                .assertSuccess())
                .contains("schema " + linked)
                .doesNotContain("salary");
    }

    @Test
    void choosingAnIdNeedsAPermissionOnTheCluster() {
        var owner = user("owner", "own", AclOperation.ALL);
        assertThat(owner.send("PUT /mode/own-value", "{'mode':'IMPORT'}")).contains("IMPORT");

        assertThat(
                        owner.send(
                                "POST /subjects/own-value/versions",
                                body("'long'", ",'id':2147483647")))
                .startsWith("40301")
                .contains("the cluster");
    }

    @Test
    void aRememberedLoginEndsWithItsPassword() {
        var client = user("changing", "none");
        assertThat(client.send("GET /subjects")).isEqualTo("[]");
        assertThat(
                        new RegistryTestClient(anonymous.http().withPassword("changing", "wrong"))
                                .send("GET /subjects"))
                .startsWith("40101");

        api.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("changing", "another"));

        assertThat(client.send("GET /subjects")).startsWith("40101");
    }

    @Test
    void changesAndDenialsAreAudited() throws IOException {
        var auditor = user("audited", "logged", AclOperation.WRITE);
        var log = new AuditLogReader(directory.resolve("audit.jsonl"), List.of(api));
        log.next();

        int id = auditor.add("logged-value", record("logged"), "");
        auditor.send("DELETE /subjects/logged-value");

        var lines = log.next("principal", "request", "result", "name", "details");
        assertThat(lines).hasSize(2);
        assertThat(lines.getFirst())
                .startsWith("User:audited RegisterSchema SUCCESS logged")
                .contains("logged-value", "id:" + id);
        assertThat(lines.getLast()).startsWith("User:audited DeleteSchemas DENIED logged");
    }

    @Test
    void aNodeDoesNotServeOtherMachinesWithoutALoginUnlessToldTo(@TempDir Path data) {
        var settings =
                Map.of(
                        "log.dir",
                        data.toString(),
                        "admin.listen",
                        "none",
                        "schema.registry.listen",
                        "0.0.0.0:0");

        assertThatThrownBy(() -> InProcessNodes.startNode(settings).close())
                .hasMessageContainingAll("without a login", "schema.registry.remote.insecure");
    }
}
