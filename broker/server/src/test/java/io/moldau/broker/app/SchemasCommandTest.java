package io.moldau.broker.app;

import static io.moldau.broker.app.RegistryTestClient.association;
import static io.moldau.broker.app.RegistryTestClient.body;
import static io.moldau.broker.app.RegistryTestClient.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import io.moldau.metadata.schema.IdRanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau schemas`, and the commands that use the registry without an option.
class SchemasCommandTest {
    private static final String CUSTOMER =
            "syntax = \"proto3\"; message Customer { string name = 1; }";

    @TempDir Path directory;
    private final InProcessNodes nodes = new InProcessNodes();

    @AfterEach
    void stop() {
        nodes.close();
    }

    /// Starts a cluster of one node.
    private RegistryTestClient start(int number) {
        var settings = new HashMap<>(RegistryTestClient.ENABLED);
        settings.putAll(
                Map.of(
                        "log.dir",
                        directory.resolve("node" + number).toString(),
                        "admin.listen",
                        "127.0.0.1:0"));
        nodes.start(number, settings);
        return RegistryTestClient.of(nodes.node(number));
    }

    private CommandResult run(String line) {
        return CommandResult.of(line + " -b " + InProcessNodes.address(nodes.node(1)));
    }

    private String url(int number) {
        return nodes.node(number).schemaRegistryUrl().orElseThrow();
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text.replace('\'', '"'));
    }

    private static void assertFails(CommandResult result, String... texts) {
        assertThat(result.text()).contains(texts);
        assertThat(result.status()).isOne();
    }

    @Test
    void registersChecksAndComparesFiles() throws IOException {
        start(1);
        var first = file("1.avsc", "\uFEFF" + record("a") + "\r\n");

        assertThat(run("schemas check orders-value " + first).assertSuccess())
                .contains("has no versions");
        assertThat(run("schemas register orders-value --format json " + first).assertSuccess())
                .contains("\"version\":1", "\"id\":1");
        assertFails(
                run("schemas check orders-value " + file("2.avsc", record("a", "b"))),
                "incompatible with orders-value (BACKWARD)",
                "Order.b");
        run("schemas compatibility orders-value --set forward").assertSuccess();
        run("schemas register orders-value " + directory.resolve("2.avsc")).assertSuccess();

        assertThat(run("schemas diff orders-value").assertSuccess())
                .contains(
                        "+      \"name\": \"b\",",
                        "Version 2 cannot read all data of version 1",
                        "Version 1 can read the data of version 2");
        assertThat(run("schemas show --id 1").assertSuccess())
                .contains("orders-value version 1")
                .doesNotContain("\"b\"");
        assertThat(run("schemas list").assertSuccess())
                .containsPattern("orders-value +AVRO +2 +2 +2 +FORWARD");
        run("schemas delete orders-value 2").assertSuccess();
        assertThat(run("schemas list orders-value").assertSuccess())
                .containsPattern("2 +2 +(true|yes)");
        assertFails(run("schemas show other"), "Subject 'other' not found");
    }

    @Test
    void produceConsumeAndTheConsoleNeedNoOption() throws IOException {
        start(1);
        run("schemas register customer " + file("customer.proto", CUSTOMER)).assertSuccess();
        run("schemas register orders-value --reference customer.proto=customer "
                        + file(
                                "order.proto",
                                "syntax = 'proto3'; import 'customer.proto'; message Order { Customer by = 1; }"))
                .assertSuccess();

        run("produce orders --value-format protobuf -i "
                        + file("order.json", "{'by':{'name':'Zoë'}}"))
                .assertSuccess();

        assertThat(run("consume orders -e --value-format auto").assertSuccess())
                .contains("{\"by\":{\"name\":\"Zoë\"}}");
        assertThat(nodes.api(1).send("GET", "/api/v1/topics/orders/records", "").body())
                .contains("protobuf", "name\\\":\\\"Zoë");
    }

    @Test
    void aClusterWithoutTheRegistrySaysHowToEnableIt() {
        nodes.start(1, Map.of("log.dir", directory.toString(), "admin.listen", "none"));

        assertFails(run("schemas list"), "schema.registry.listen");
    }

    private static void addContextsAndContracts(RegistryTestClient source) {
        source.send("PUT /mode/:.dev:", "{'mode':'IMPORT'}");
        source.add(":.dev:part", record("part"), ",'id':2,'metadata':{'properties':{'k':''}}");
        source.send("DELETE /subjects/:.dev:part");
        source.add(
                ":.dev:whole",
                "['Order']",
                ",'id':3,'references':[{'name':'Order','subject':'part','version':1}],'ruleSet':{'domainRules':[{'name':'r','type':'CEL'}]}");
        source.add(":.dev:unparsed", "message {", ",'id':4,'schemaType':'PROTOBUF'");
        source.send(
                "PUT /config/:.dev:",
                "{'defaultMetadata':{'tags':{'a':['PII']}},'validateNewSchemas':false}");
        source.send("PUT /mode/:.dev:", "{'mode':'READONLY'}");
        source.add("renamed", "'long'", "");
        source.add(":.other:renamed", "'string'", ",'metadata':{}");
        source.send("PUT /config/renamed", "{'alias':'b'}");
        source.send("PUT /config/nickname", "{'alias':':.dev:whole'}");
        source.send("PUT /config/unused", "{'compatibilityGroup':'major'}");
        source.send("PUT /config/:.__GLOBAL:", "{'compatibility':'FORWARD'}");
    }

    @Test
    void importAndExportKeepIdsVersionsGuidsDeletionsAndSettings() {
        var middle = start(1);
        var source = start(2);
        var last = start(3);
        source.add("gone", record("gone"), "");
        source.send("DELETE /subjects/gone");
        source.send("DELETE /subjects/gone?permanent=true");
        source.add("z", CUSTOMER, ",'schemaType':'PROTOBUF'");
        source.add(
                "a",
                "syntax = 'proto3'; import 'c.proto';",
                ",'schemaType':'PROTOBUF','references':[{'name':'c.proto','subject':'z','version':1}]");
        source.add("b", record("a"), "");
        source.add("b", record("a", "b?"), "");
        source.send("DELETE /subjects/b/versions/1");
        source.send("PUT /config/b", "{'compatibility':'FULL'}");
        source.send("PUT /config", "{'compatibility':'NONE'}");
        source.send("PUT /mode/z", "{'mode':'READONLY'}");
        addContextsAndContracts(source);
        middle.send("PUT /mode/a", "{'mode':'IMPORT'}"); // As after an interruption.

        assertThat(run("schemas import --dry-run --from " + url(2)).assertSuccess())
                .contains("The target lacks 9");
        assertThat(run("schemas import --from " + url(2)).assertSuccess())
                .contains("the 9 versions of 10 subjects", "New: 9");
        assertThat(run("schemas import --from " + url(2)).assertSuccess()).contains("New: 0");
        run("schemas export --to " + url(3)).assertSuccess();

        for (var line :
                List.of(
                        "GET /schemas?deleted=true&subjectPrefix=:*:&aliases=true",
                        "GET /config/:.__GLOBAL:",
                        "GET /config/:.dev:",
                        "GET /config/unused",
                        "GET /mode/:.dev:",
                        "GET /config",
                        "GET /config/b",
                        "GET /mode/z",
                        "GET /mode/a")) {
            assertThat(
                            Stream.of(source, middle, last)
                                    .map(each ->
                                            each.with("Confluent-Accept-Unknown-Properties", "true")
                                                    .send(line)
                                                    .replaceAll("'ts':\\d+", ""))
                                    .distinct())
                    .as(line)
                    .hasSize(1);
        }
        assertThat(middle.add("new", "'int'", "")).isGreaterThanOrEqualTo(IdRanges.FIRST_ID);
    }

    @Test
    void anImportCopiesAssociationsAndItsDryRunNamesThoseThatConflict() {
        var target = start(1);
        var source = start(2);
        Stream.of(source, target).forEach(each -> each.add("shared", "'int'", ""));
        source.send("POST /associations", association("cold", "'schema':" + body("'long'", "")));
        source.send("POST /associations", association("weak", "'subject':'shared'"));
        target.send(
                "POST /associations",
                association("own", "'subject':'shared','lifecycle':'STRONG'"));

        assertFails(
                run("schemas import --dry-run --from " + url(2)),
                "1 problem",
                "The association of weak-value");
        target.send("DELETE /associations/resources/id-own");
        run("schemas import --from " + url(2)).assertSuccess();
        nodes.clients().createTopic("_schemas", 1);
        var members =
                "'resourceName':'replayed','resourceNamespace':'site','associationType':'key','subject':'shared'";
        produceSchemasTopic(
                "{'keytype':'SCHEMA','subject':'shared','version':1}",
                body("'int'", ",'id':1"),
                "{'keytype':'ASSOC',%s}".formatted(members),
                "{'resourceId':'r','lifecycle':'WEAK',%s}".formatted(members));
        run("schemas import --from-topic _schemas").assertSuccess();

        assertThat(target.send("GET /associations/resources/-/-"))
                .contains("id-cold", "'frozen':true", "id-weak", "replayed");
        assertThat(target.send("GET /mode/:.site:cold-value")).startsWith("40409");
    }

    @Test
    void aCopyReservesDeletedIdsAndNamesWhatOnlyTheTargetHas() {
        var source = start(1);
        var target = start(2);
        source.add("a", "'long'", "");
        source.add("b", "'string'", "");
        source.send("PUT /config/a", "{'compatibility':'FULL'}");
        run("schemas export --to " + url(2)).assertSuccess();
        source.add("c", "'float'", "");
        for (var line :
                List.of(
                        "/subjects/b",
                        "/subjects/b?permanent=true",
                        "/subjects/c",
                        "/subjects/c?permanent=true",
                        "/config/a")) {
            source.send("DELETE " + line);
        }

        assertThat(run("schemas export --to " + url(2)).assertSuccess())
                .contains("keeps 1 version", "b version 1", "a keeps a configuration");
        assertThat(target.send("GET /schemas/ids/1?fetchMaxId=true")).contains("'maxId':3");
        assertThat(target.add("next", "'double'", "")).isGreaterThanOrEqualTo(IdRanges.FIRST_ID);
    }

    @Test
    void anImportNamesTheConfigurationsThatItGivesToTheSubjectsInstead() {
        var target = start(1);
        var source = start(2);
        target.add("own", "'int'", "");
        source.add("a", "'int'", "");
        source.send("PUT /config", "{'compatibility':'NONE'}");
        source.send("PUT /config/:.__GLOBAL:", "{'compatibility':'FULL'}");

        for (var option : List.of("--dry-run ", "")) {
            assertThat(run("schemas import %s--from %s".formatted(option, url(2))).assertSuccess())
                    .contains(":.__GLOBAL: is not copied", "the default context is not copied");
        }

        assertThat(target.send("GET /config/a")).contains("NONE");
        assertThat(target.send("GET /config")).contains("BACKWARD");
    }

    @Test
    void anImportChangesNothingIfAnIdHasAnotherSchema() {
        var target = start(1);
        var source = start(2);
        target.add("own", "'int'", "");
        source.add("a", "'long'", "");
        source.add("b", "'string'", "");

        assertFails(
                run("schemas import --from " + url(2)),
                "a version 1: Its id, 1, belongs to another schema in the target: own version 1.",
                "Nothing was changed");

        assertThat(target.send("GET /subjects")).isEqualTo("['own']");
        run("schemas import --exclude a --from " + url(2)).assertSuccess();
        assertThat(target.send("GET /subjects")).isEqualTo("['b','own']");
        source.add("c", "'float'", "");
        run("schemas import --exclude a|c --from " + url(2)).assertSuccess();
        assertThat(target.send("GET /schemas/ids/1?fetchMaxId=true"))
                .as("the excluded id")
                .contains("'maxId':3");
    }

    @Test
    void theTopicOfARegistryIsReplayedWithItsKeysInAnySpelling() {
        var target = start(1);
        nodes.clients().createTopic("_schemas", 1);
        produceSchemasTopic(
                "{'keytype':'NOOP','magic':0}",
                null,
                "{'keytype':'SCHEMA','subject':'a','version':1,'magic':1}",
                body(
                        "'int'",
                        ",'subject':'a','version':1,'id':10,'deleted':false,'md5':'AAAAAAAAAAAAAAAAAAAABw=='"),
                "{'keytype':'SCHEMA','subject':'a','version':2,'magic':1}",
                body("'long'", ",'id':11"),
                "{'subject':'a','version':2,'magic':1,'keytype':'SCHEMA'}",
                null,
                "{'keytype':'SCHEMA','subject':'b','version':3,'magic':1}",
                body("{'type':'null'}", ",'id':12,'schemaType':'JSON'"),
                "{'keytype':'DELETE_SUBJECT','subject':'b','magic':0}",
                "{'subject':'b','version':3}",
                "{'keytype':'CONFIG','subject':'a','magic':0}",
                "{'compatibilityLevel':'FULL'}");

        run("schemas import --from-topic _schemas").assertSuccess();

        assertThat(target.send("GET /schemas"))
                .isEqualTo("[{'subject':'a','version':1,'id':10,'schema':''int''}]");
        assertThat(target.send("GET /schemas/guids/00000000-0000-0000-0000-000000000007"))
                .contains("int");
        assertThat(target.send("GET /subjects/b/versions/3?deleted=true")).contains("'id':12");
        assertThat(target.send("GET /config/a")).contains("FULL");
        produceSchemasTopic(
                "{'keytype':'CONFIG','subject':'later'}",
                "{'compatibilityLevel':'NONE','compatibilityGroup':'major','aliasForDeks':'keys'}");
        assertFails(
                run("schemas import --from-topic _schemas"),
                "later: Moldau's schema registry does not support aliasForDeks");
        assertThat(target.send("GET /config/later")).contains("NONE", "major");
        produceSchemasTopic(
                "{'keytype':'SCHEMA','subject':':.dev:d','version':1}",
                body("'float'", ",'id':10,'metadata':{'tags':{},'properties':{'k':'v'}}"),
                "{'keytype':'SCHEMA','subject':'dangling','version':1}",
                body("['X']", ",'id':13,'references':[{'name':'X','subject':'gone','version':1}]"));
        assertFails(
                run("schemas import --from-topic _schemas"),
                "dangling version 1: It refers to gone version 1",
                "The rest was copied");
        assertThat(target.send("GET /schemas/ids/10?subject=d")).contains("float", "'k':'v'");
        target.send("DELETE /subjects/b?permanent=true");
        produceSchemasTopic(
                "{'keytype':'SCHEMA','subject':'b','version':3}",
                body("'double'", ",'id':12"),
                "{'keytype':'SCHEMA','subject':'e','version':1}",
                body("'int'", ",'id':14,'ruleSet':{'domainRules':[{'name':'e','type':'ENCRYPT'}]}"),
                "{'keytype':'SCHEMA','subject':'x','version':1}",
                body("<x/>", ",'id':15,'schemaType':'XML'"));
        for (var option : List.of("--dry-run ", "")) {
            assertFails(
                    run("schemas import %s--from-topic _schemas".formatted(option)),
                    "b version 3: The id 12 may have belonged to another schema",
                    "e version 1: Invalid rule set",
                    "x version 1: Invalid schema",
                    "Nothing was changed");
        }
        produceSchemasTopic(
                "{'keytype':'SCHEMA','subject':'c','version':1}", body("'string'", ",'id':10"));
        assertFails(
                run("schemas import --from-topic _schemas"),
                "In the source, a version 1 has the same id, 10, and another schema.");
    }

    private void produceSchemasTopic(String... keysAndValues) {
        try (var producer = nodes.clients().producer()) {
            for (int i = 0; i < keysAndValues.length; i += 2) {
                var value = keysAndValues[i + 1];
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "_schemas",
                                        keysAndValues[i].replace('\'', '"'),
                                        value == null ? null : value.replace('\'', '"')));
            }
        }
    }
}
