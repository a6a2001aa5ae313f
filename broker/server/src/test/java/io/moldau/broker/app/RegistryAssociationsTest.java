package io.moldau.broker.app;

import static io.moldau.broker.app.RegistryTestClient.association;
import static io.moldau.broker.app.RegistryTestClient.body;
import static io.moldau.broker.app.RegistryTestClient.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegistryAssociationsTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static RegistryTestClient client;

    @BeforeAll
    static void start() {
        nodes = TestNodes.withApi(directory, 1, RegistryTestClient.ENABLED);
        client = RegistryTestClient.of(nodes.node(1));
        client.add("first", "'boolean'", "");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String post(String topic, String members) {
        return client.send("POST /associations", association(topic, members));
    }

    private static String put(String topic, String members) {
        return client.send("PUT /associations/resources/id-" + topic, association(topic, members));
    }

    private static String run(String line) {
        return CommandResult.of(line + " -b " + InProcessNodes.address(nodes.node(1)))
                .assertSuccess();
    }

    @Test
    void anAssociationIsFoundByItsTopicItsIdAndItsSubject() {
        client.add("parcel", "'int'", "");
        assertThat(
                        client.send(
                                "POST /associations?dryRun=true",
                                association("sent", "'subject':'parcel'")))
                .startsWith("{");
        assertThat(client.send("GET /associations/subjects/parcel")).isEqualTo("[]");

        assertThat(List.of(post("sent", "'subject':'parcel'"), post("sent", "'subject':'parcel'")))
                .allMatch(response ->
                        response.contains("'associationType':'value','lifecycle':'WEAK'"));

        assertThat(
                        List.of(
                                "/associations/resources/-/sent",
                                "/associations/resources/site/sent?associationType=value",
                                "/associations/resources/site/-",
                                "/associations/resources/id-sent",
                                "/associations/subjects/parcel",
                                "/schemas?lifecycle=WEAK"))
                .allMatch(path -> client.send("GET " + path).contains("'resourceId':'id-sent'"));
        assertThat(
                        List.of(
                                "/associations/resources/elsewhere/sent",
                                "/associations/resources/-/sent?associationType=key",
                                "/associations/subjects/parcel?lifecycle=STRONG",
                                "/schemas?lifecycle=NONE&subjectPrefix=parcel"))
                .allMatch(path -> client.send("GET " + path).equals("[]"));
        assertThat(post("sent", "'subject':'first'")).startsWith("40903");
        assertThat(put("sent", "'subject':'first'")).startsWith("42212");
    }

    @Test
    void anAssociatedSubjectKeepsAVersion() {
        client.add("held", record("a"), "");
        client.add("held", record("a", "b?"), "");
        assertThat(post("holder", "'subject':'absent'")).startsWith("40907");
        post("holder", "'subject':'held'");

        assertThat(client.send("DELETE /subjects/held")).startsWith("40904");
        assertThat(client.send("DELETE /subjects/held/versions/1")).isEqualTo("1");
        assertThat(client.send("DELETE /subjects/held/versions/2")).startsWith("40904");
        client.send("DELETE /associations/resources/id-holder?cascadeLifecycle=true");
        assertThat(client.send("DELETE /subjects/held")).isEqualTo("[2]");
        assertThat(client.send("DELETE /associations/resources/id-holder")).startsWith("40410");
    }

    @Test
    void theSubjectThatIsNamedAfterTheTopicNeitherShowsNorRemovesTheAssociation() {
        client.add("named-value", "'int'", "");
        post("named", "'subject':'first'");
        assertThat(client.send("GET /config/named-value")).startsWith("40408");

        client.send("PUT /config/named-value", "{'compatibility':'FULL'}");
        client.send("DELETE /config/named-value");
        client.send("DELETE /subjects/named-value");
        client.send("DELETE /subjects/named-value?permanent=true");

        assertThat(client.send("GET /associations/resources/-/named")).contains("'first'");
        assertThat(client.send("GET /subjects?deleted=true")).doesNotContain("named");
    }

    @Test
    void aStrongAssociationSharesNoSubject() {
        client.add("single", "'int'", "");
        post("one", "'subject':'single'");

        assertThat(post("two", "'subject':'single','lifecycle':'STRONG'")).startsWith("40904");
        assertThat(put("one", "'lifecycle':'STRONG'")).contains("'STRONG'");
        assertThat(post("two", "'subject':'single'")).startsWith("40905");
    }

    @Test
    void aFrozenAssociationIsDeletedOnlyWithItsSubject() {
        var schema = "'schema':" + body(record("a"), "");

        assertThat(List.of(post("cold", schema), post("cold", schema)))
                .allMatch(response ->
                        response.contains(
                                "'frozen':true,'schema':{'subject':':.site:cold-value','version':1"));

        assertThat(put("cold", "'schema':" + body(record("a", "b?"), ""))).startsWith("40908");
        assertThat(client.send("DELETE /associations/resources/id-cold")).startsWith("40908");
        client.send("DELETE /associations/resources/id-cold?cascadeLifecycle=true");
        assertThat(client.send("GET /subjects?deleted=true")).doesNotContain("cold");
    }

    @Test
    void aCascadeThatCannotDeleteASubjectChangesNothing() {
        client.add("base-key", "'int'", "");
        client.add("base", "{'type':'fixed','name':'Base','size':1}", "");
        client.add(
                "derived",
                "['Base']",
                ",'references':[{'name':'Base','subject':'base','version':1}]");
        assertThat(
                        List.of(
                                post("based", "'subject':'base','lifecycle':'STRONG'"),
                                post(
                                        "based",
                                        "'subject':'base-key','lifecycle':'STRONG','associationType':'key'")))
                .allMatch(each -> each.contains("STRONG"));
        var cascade = "DELETE /associations/resources/id-based?cascadeLifecycle=true";

        assertThat(List.of(client.send(cascade + "&dryRun=true"), client.send(cascade)))
                .allMatch(each -> each.startsWith("42206"));

        assertThat(client.send("GET /associations/resources/id-based"))
                .contains("'base'", "'base-key'");
        client.send("DELETE /subjects/derived");
        assertThat(client.send(cascade)).startsWith("42206");
        assertThat(client.send("GET /subjects")).contains("'base'", "'base-key'");
        client.send("DELETE /subjects/derived?permanent=true");
        client.send(cascade);
        assertThat(client.send("GET /associations/resources/id-based")).isEqualTo("[]");
        assertThat(client.send("GET /subjects?deleted=true")).doesNotContain("base");
    }

    @Test
    void theToolsAndTheValidationUseTheAssociatedSubjectOfAnyContext() throws IOException {
        client.add(":.depot:shop.Order", record("count"), "");
        post("stock", "'subject':':.depot:shop.Order'");
        var values = Files.writeString(directory.resolve("values"), "{\"count\":7}");
        run(
                "topics create stock -c confluent.value.schema.validation=true -c confluent.schema.validation.context.name=.depot");

        run("produce stock -i " + values);

        assertThat(run("consume stock -e --value-format auto")).contains("{\"count\":7}");
        assertThat(run("schemas validate stock")).contains("1 record");
    }
}
