package io.moldau.broker.app;

import static io.moldau.broker.app.RegistryTestClient.body;
import static io.moldau.broker.app.RegistryTestClient.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Contexts, aliases, metadata, rules and the settings that govern them.
class RegistryContractsTest {
    private static final String RULE =
            "{'name':'%s','kind':'CONDITION','mode':'WRITE','type':'CEL','expr':'%s','disabled':false}";
    private static final String PART =
            "{'type':'record','name':'Part','fields':[{'name':'%s','type':'int'}]}";
    private static final String PART_REFERENCE =
            ",'references':[{'name':'Part','subject':'%s','version':1}]";

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static RegistryTestClient client;
    private static RegistryTestClient current;

    @BeforeAll
    static void start() {
        nodes = TestNodes.withApi(directory, 1, RegistryTestClient.ENABLED);
        client = RegistryTestClient.of(nodes.node(1));
        current = client.with("Confluent-Accept-Unknown-Properties", "true");
        client.add("first", "'boolean'", "");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String properties(String members) {
        return ",'metadata':{'properties':{%s}}".formatted(members);
    }

    private static String post(String subject, String schema, String more) {
        return client.send("POST /subjects/%s/versions".formatted(subject), body(schema, more));
    }

    private static String guidOf(String subject) {
        return current.send("GET /subjects/%s/versions/latest".formatted(subject))
                .replaceAll(".*'guid':'([^']*)'.*", "$1");
    }

    private static String run(String line) {
        return CommandResult.of(line + " -b " + InProcessNodes.address(nodes.node(1)))
                .assertSuccess();
    }

    @Test
    void anIdIsSoughtInTheContextThatHasTheSubject() {
        assertThat(client.send("POST /contexts/ids/subjects/moved/versions", body("'float'", "")))
                .isEqualTo("{'id':1}");

        assertThat(
                        List.of(
                                "/schemas/ids/1?subject=moved",
                                "/schemas/ids/1?subject=:.ids:",
                                "/contexts/.ids/schemas/ids/1",
                                "/subjects/moved/versions/1"))
                .allMatch(path -> client.send("GET " + path).contains("float"));
        assertThat(List.of("/schemas/ids/1", "/schemas/ids/1?subject=unknown"))
                .allMatch(path -> client.send("GET " + path).contains("boolean"));
        assertThat(client.send("POST /subjects/moved", body("'float'", "")))
                .contains("':.ids:moved'");
        assertThat(List.of("/subjects?subjectPrefix=:*:moved", "/contexts/.ids/subjects"))
                .allMatch(path -> client.send("GET " + path).equals("[':.ids:moved']"));
        assertThat(client.send("GET /subjects?subjectPrefix=")).doesNotContain("moved");
        assertThat(client.send("GET /contexts?contextPrefix=.id")).isEqualTo("['.ids']");
        assertThat(client.send("DELETE /contexts/.ids")).startsWith("42211");
    }

    @Test
    void consumeDecodesWithTheSchemaAndTheReferencesOfTheContext() {
        client.add("part", PART.formatted("outside"), "");
        client.add(":.shop:part", PART.formatted("inside"), "");
        int id =
                client.add(
                        ":.shop:sold-value",
                        "{'type':'record','name':'Sale','fields':[{'name':'p','type':'Part'}]}",
                        PART_REFERENCE.formatted("part") + properties("'owner':'shop'"));
        nodes.clients().createTopic("sold", 1);
        try (var producer = nodes.clients().producer()) {
            var _ = producer.send(new ProducerRecord<>("sold", "\0\0\0\0" + (char) id + "\16"));
        }

        assertThat(run("consume sold -e --value-format auto")).contains("{\"p\":{\"inside\":7}}");
        assertThat(run("schemas show --context shop --id " + id))
                .contains(":.shop:sold-value version 1", "property owner: shop");
        assertThat(run("schemas list")).contains(":.shop:sold-value");
    }

    @Test
    void aTextWhoseReferencesDifferBetweenContextsHasTwoGuids() {
        for (var context : List.of("left", "right")) {
            client.add(":.%s:piece".formatted(context), PART.formatted(context), "");
            client.add(
                    ":.%s:whole".formatted(context), "['Part']", PART_REFERENCE.formatted("piece"));
        }

        assertThat(client.send("GET /schemas/guids/" + guidOf(":.right:whole")))
                .contains("':.right:piece'");
        assertThat(client.send("GET /subjects/:.right:whole/versions/1"))
                .contains("'subject':'piece'");
        assertThat(client.send("DELETE /subjects/:.right:piece")).startsWith("42206");
    }

    @Test
    void aContextHasSettingsOfItsOwnAndItsModesAreDeletedRecursively() {
        client.send("PUT /contexts/.own/config", "{'compatibility':'NONE'}");
        client.add(":.own:a", "'int'", "");
        client.add(":.own:a", "'string'", "");
        for (var scope : List.of(":.own:", ":.own:a", ":.owner:a")) {
            client.send("PUT /mode/" + scope, "{'mode':'READONLY'}");
        }
        assertThat(client.register(":.own:b", "'int'")).startsWith("42205");

        assertThat(client.send("DELETE /mode/:.own:?recursive=true")).contains("READONLY");

        assertThat(client.send("GET /mode/:.own:a?defaultToGlobal=true")).contains("READWRITE");
        assertThat(client.send("GET /mode/:.owner:a")).contains("READONLY");
    }

    @Test
    void anAliasStandsForItsTargetUntilItIsRemoved() {
        client.send("PUT /config/nickname", "{'alias':'named','unknown':[{}]}");

        int id = client.add("nickname", record("named"), "");

        assertThat(client.send("GET /subjects/nickname/versions/1"))
                .startsWith("{'subject':'named','version':1,'id':" + id);
        assertThat(client.send("GET /schemas?subjectPrefix=nick&aliases=true"))
                .contains("'aliases':['nickname']");
        assertThat(client.send("PUT /config/nickname", "{'alias':null}")).isEqualTo("{}");
        assertThat(client.send("GET /subjects/nickname/versions")).startsWith("40401");
    }

    @Test
    void anAliasDoesNotHideAVersionThatASchemaRefersTo() {
        client.add("former", PART.formatted("referred"), "");
        client.add("successor", PART.formatted("different"), "");
        client.add("user-of-former", "['Part']", PART_REFERENCE.formatted("former"));

        client.send("PUT /config/former", "{'alias':'successor'}");

        assertThat(client.send("GET /subjects/former/versions/1?deleted=true"))
                .contains("referred");
        assertThat(client.send("GET /subjects/former/versions/latest")).contains("different");
    }

    @Test
    void aVersionInheritsMergesAndIsFoundByItsMetadataAndRules() {
        client.send(
                "PUT /config/merged",
                "{'defaultMetadata':{'properties':{'a':'default','b':'default'}},'overrideMetadata':{'properties':{'c':'override'}},'defaultRuleSet':{'domainRules':[%s]}}"
                        .formatted(RULE.formatted("first", "1")));
        client.add(
                "merged",
                record("a"),
                properties("'b':'own','c':'own'")
                        + ",'ruleSet':{'domainRules':[%s]}"
                                .formatted(RULE.formatted("second", "2")));

        int id = client.add("merged", record("a", "b?"), "");

        assertThat(client.send("GET /subjects/merged/metadata?key=a&value=default&key=b&value=own"))
                .contains(
                        "'version':2",
                        "'properties':{'a':'default','b':'own','c':'override'}",
                        "'domainRules':[%s,%s]"
                                .formatted(
                                        RULE.formatted("first", "1"),
                                        RULE.formatted("second", "2")));
        assertThat(client.add("merged", record("a", "b?"), "")).isEqualTo(id);
        assertThat(client.send("POST /subjects/merged", body(record("a", "b?"), "")))
                .contains("'id':" + id);
        assertThat(client.send("GET /subjects/merged/metadata?key=b&value=default"))
                .startsWith("40403");
    }

    @Test
    void aTextKeepsItsVersionWhenALaterOneHasOtherMetadata() {
        int id = client.add("owned", record("a"), properties("'owner':'a'"));
        client.add("owned", record("a", "b?"), properties("'owner':'b'"));

        assertThat(client.send("POST /subjects/owned", body(record("a"), "")))
                .contains("'version':1");
        assertThat(client.add("owned", record("a"), "")).isEqualTo(id);
        assertThat(client.add("owned", record("a"), properties("'owner':'b'"))).isNotEqualTo(id);
    }

    @Test
    void aTextKeepsItsVersionWhenTheSubjectGetsDefaults() {
        int id = client.add("defaulted", record("a"), "");
        client.send("PUT /config/defaulted", "{'defaultMetadata':{'properties':{'k':'v'}}}");

        assertThat(client.add("defaulted", record("a"), "")).isEqualTo(id);
        client.send("POST /subjects/defaulted/versions", "{'version':-1}");
        assertThat(client.add("defaulted", record("a"), "")).isNotEqualTo(id);
        assertThat(client.send("GET /subjects/defaulted/versions/latest"))
                .contains("'version':2", "'k':'v'");
    }

    /// Confluent's registry 8.3 has assigned this GUID to the same request.
    @Test
    void theGuidCoversMetadataAndRules() {
        client.add(
                "guid",
                "'bytes'",
                ",'metadata':{'tags':{'p':['y','x']},'properties':{'k':'v','a':'é'},'sensitive':['k']},'ruleSet':{'enableAt':'CLIENT','migrationRules':[{'name':'m','mode':'UPDOWN','type':'JSONATA','doc':'d','tags':['t'],'params':{'p':'q'},'expr':'e','onSuccess':'NONE','onFailure':'DLQ','disabled':true}]}");

        assertThat(guidOf("guid")).isEqualTo("9698a06d-e62d-d810-9c60-f25d416944f5");
    }

    @Test
    void aRegistrationThatNamesItsVersionRecordsItAndSerializersStillFindIt() {
        client.add("numbered", record("numbered"), properties("'k':'v'"));

        int id = client.add("numbered", record("numbered", "b?"), ",'version':2");

        assertThat(client.send("GET /schemas/ids/" + id))
                .contains("{'confluent:version':'2','k':'v'}");
        assertThat(client.add("numbered", record("numbered", "b?"), "")).isEqualTo(id);
        assertThat(post("numbered", record("numbered", "c?"), ",'version':2")).startsWith("42201");
    }

    @Test
    void emptyMetadataFindsAVersionWithoutAny() {
        int id = client.add("empty", record("empty"), "");

        assertThat(client.add("empty", record("empty"), ",'metadata':{},'ruleSet':{}"))
                .isEqualTo(id);
    }

    @Test
    void aRuleThatNeedsKeysIsRejected() {
        assertThat(
                        post(
                                "encrypted",
                                "'int'",
                                ",'ruleSet':{'domainRules':[{'name':'e','type':'ENCRYPT'}]}"))
                .startsWith("42210")
                .contains("keys");
    }

    @Test
    void onlyTheVersionsOfOneGroupAreCompared() {
        client.send("PUT /config/grouped", "{'compatibilityGroup':'major'}");
        client.add("grouped", record("a"), properties("'major':'1'"));

        assertThat(post("grouped", record("b"), "")).startsWith("40901");
        client.add("grouped", record("b"), properties("'major':'2'"));
        client.add("grouped", record("a", "c?"), properties("'major':'1'"));
    }

    @Test
    void theSettingsOfValidationHaveTheirEffect() {
        var badDefault =
                "{'type':'record','name':'R','fields':[{'name':'f','type':'int','default':'x'}]}";
        assertThat(client.register("lax", badDefault)).startsWith("42201");

        client.send("PUT /config/lax", "{'validateNewSchemas':false,'validateFields':true}");

        assertThat(post("lax", badDefault, properties("'confluent:reserved':'g, f'")))
                .startsWith("40901");
        client.add("lax", badDefault, properties("'confluent:reserved':'g'"));
        assertThat(post("lax", badDefault, properties("'other':''")))
                .startsWith("40901")
                .contains("reserves");
    }

    @Test
    void anAvroSchemaIsFoundInAnotherSpelling() {
        var decimal = "{'type':'fixed','name':'D','size':8,'logicalType':'decimal',%s}";
        int id =
                client.add(
                        "spelled",
                        decimal.formatted("'scale':2,'precision':9,'aliases':['A','B']"),
                        "");

        assertThat(
                        client.add(
                                "spelled-too",
                                decimal.formatted("'precision':9,'scale':2,'aliases':['A','B']"),
                                ""))
                .isEqualTo(id);
        assertThat(
                        client.add(
                                "spelled",
                                decimal.formatted("'precision':9,'scale':2,'aliases':['B','A']"),
                                ""))
                .isEqualTo(id);
        assertThat(
                        client.send(
                                "POST /subjects/spelled",
                                body(
                                        decimal.formatted(
                                                "'precision':9,'scale':3,'aliases':['A','B']"),
                                        "")))
                .startsWith("40403");
    }

    @Test
    void anImportedTextThatCannotBeParsedIsReturnedAndFound() {
        var subject = ":.unparsed:a";
        assertThat(client.register(subject, "'unknown'")).startsWith("42201");
        client.send("PUT /mode/" + subject, "{'mode':'IMPORT'}");
        client.add(subject, "'unknown'", ",'id':7,'version':1");
        client.send("DELETE /mode/" + subject);

        assertThat(client.send("GET /schemas/ids/7?format=resolved&subject=" + subject))
                .contains("unknown");
        assertThat(client.add(subject, "'unknown'", "")).isEqualTo(7);
        assertThat(client.register(subject, "'int'"))
                .startsWith("40901")
                .contains("cannot parse version 1");
        assertThat(run("schemas show " + subject)).contains("\"unknown\"");
    }

    @Test
    void anImportRestoresOrReplacesASoftDeletedVersion() {
        var subject = ":.replaced:a";
        client.add(subject, "'int'", "");
        client.send("PUT /mode/%s?force=true".formatted(subject), "{'mode':'IMPORT'}");

        for (var id : List.of(1, 2)) {
            client.send("DELETE /subjects/" + subject);
            client.add(subject, "'int'", ",'version':1,'id':" + id);

            assertThat(client.send("GET /subjects/%s/versions/1".formatted(subject)))
                    .contains("'id':" + id);
        }
    }
}
