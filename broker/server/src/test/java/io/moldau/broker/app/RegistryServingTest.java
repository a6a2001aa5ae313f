package io.moldau.broker.app;

import static io.moldau.broker.app.RegistryTestClient.body;
import static io.moldau.broker.app.RegistryTestClient.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.records.value.JsonValues;
import io.moldau.env.MemoryUse;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What all routes of the registry share: bodies, responses, host names and metrics.
class RegistryServingTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static RegistryTestClient client;

    @BeforeAll
    static void start() {
        nodes =
                TestNodes.withApi(
                        directory,
                        1,
                        Map.of(
                                "schema.registry.listen", "127.0.0.1:0",
                                "admin.allowed.hosts", "console.example"));
        client = RegistryTestClient.of(nodes.node(1));
    }

    @AfterEach
    void releasesAllMemory() {
        for (var use : List.of(MemoryUse.HTTP, MemoryUse.SCHEMA_PARSING)) {
            await().until(() -> nodes.node(1).memory().account(use).usedBytes() == 0);
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void anUnknownFieldOfAnySizeIsSkippedAndAKnownOneIsLimited() {
        var values = "[" + "{},".repeat(100_000) + "{}]";

        assertThat(client.add("skipped", "'int'", ",'unknown':" + values)).isPositive();
        assertThat(client.send("POST /subjects/skipped", body("'int'", ",'references':" + values)))
                .startsWith("42209");
    }

    @Test
    void aLargeResponseIsWholeOnEveryPort() {
        // Pieces end inside the surrogate pairs of one of the two runs.
        var doc = "😀".repeat(20_000) + "x" + "😀".repeat(20_000);
        int id =
                client.add("large", "{'type':'fixed','name':'F','size':1,'doc':'" + doc + "'}", "");
        var target = "/schemas/ids/" + id;

        assertThat(
                        List.of(
                                client.http().send("GET", target, "").body(),
                                nodes.api(1)
                                        .send("GET", "/api/v1/registry?target=" + target, "")
                                        .body()))
                .allMatch(json -> JsonValues.parse(json).toString().contains(doc));
        assertThat(nodes.commands().output("schemas", "show", "large")).contains("F");
        assertThat(client.http().send("HEAD", target, "").body()).isEmpty();
    }

    @Test
    void aRepeatedRequestFollowsTheChangesOfItsSubjectAndItsSettings() {
        var stored = body("{'type':'string','title':'a'}", ",'schemaType':'JSON'");
        var reordered = body("{'title':'a','type':'string'}", ",'schemaType':'JSON'");
        var lookup = "POST /subjects/:.again:s";
        client.send(lookup + "/versions", stored);
        client.send("PUT /config/:.again:", "{'normalize':true}");
        assertThat(client.send(lookup, reordered)).contains("'version':1");
        client.send(lookup + "/versions", stored);

        client.send("PUT /config/:.again:", "{'normalize':false}");
        assertThat(client.send(lookup, reordered)).startsWith("40403");

        assertThat(client.send(lookup, stored)).contains("'version':1");
        client.send("DELETE /subjects/:.again:s");
        client.send(lookup + "/versions", stored);
        assertThat(client.send(lookup, stored)).contains("'version':2");
    }

    @ParameterizedTest
    @CsvSource({
        "moldau.shop.svc:8081, true",
        "moldau-0.moldau-nodes.shop.svc.cluster.local:8081, true",
        "moldau:8081, true",
        "console.example, true",
        "web.example:8081, false",
        "moldau.shop.svc.web.example, false"
    })
    void theNamesOfServicesAreAcceptedAndThoseOfWebPagesAreNot(String host, boolean isAccepted) {
        assertThat(client.with("Host", host).send("GET /schemas/types"))
                .startsWith(isAccepted ? "[" : "40301");
    }

    @Test
    void aBrowserDoesNotReachALoopbackAddressUnderANameOfTheLocalNetwork() {
        var named = client.with("Host", "registry.cluster.local");
        assertThat(named.send("GET /schemas/types")).startsWith("[");

        assertThat(named.with("User-Agent", "Mozilla/5.0").send("GET /schemas/types"))
                .startsWith("40301");
    }

    @Test
    void theMetricsCountRequestsAndNameNoSubject() throws IOException {
        client.add("secret-value", "message A {}", ",'schemaType':'PROTOBUF'");
        client.send("GET /subjects/secret-value/versions/7");

        assertThat(nodes.metrics())
                .anyMatch(
                        line -> line.matches("moldau_registry_schemas\\{type=\"PROTOBUF\"} 1(.0)?"))
                .anyMatch(line ->
                        line.startsWith(
                                "moldau_registry_errors_total{code=\"40402\",request=\"GET /subjects/{subject}/versions/{version}\"} 1"))
                .noneMatch(line -> line.contains("secret"));
    }

    @Test
    @Tag(Tier.FULL)
    void withoutAMajoritySerializersContinueAndNothingIsReportedAsAbsent(@TempDir Path data) {
        try (var cluster = TestNodes.withApi(data, 3, RegistryTestClient.ENABLED)) {
            var survivor = RegistryTestClient.of(cluster.node(1));
            int id = survivor.add("kept", record("a"), "");
            cluster.kill(2);
            cluster.kill(3);

            assertThat(
                            List.of(
                                    survivor.register("kept", record("a")),
                                    survivor.send("POST /subjects/kept", body(record("a"), "")),
                                    survivor.send("GET /subjects/kept/versions/latest"),
                                    survivor.send("GET /subjects/kept/versions/1")))
                    .allMatch(response -> response.contains("'id':" + id));
            assertThat(
                            survivor.send(
                                    "GET /schemas/ids/%s?fetchMaxId=false&subject=other"
                                            .formatted(id)))
                    .contains("Order");
            assertThat(survivor.send("GET /associations/resources/-/kept")).isEqualTo("[]");
            assertThat(
                            List.of(
                                    survivor.send("GET /schemas/ids/" + (id + 1)),
                                    survivor.send("GET /subjects/kept/versions/2"),
                                    survivor.send("GET /subjects/other/versions/latest"),
                                    survivor.send("POST /subjects/kept", body(record("b"), "")),
                                    survivor.send("GET /subjects"),
                                    survivor.send(
                                            "POST /compatibility/subjects/kept/versions",
                                            body(record("b"), "")),
                                    survivor.register("kept", record("a", "b?"))))
                    .allMatch(response -> response.startsWith("50002"));
        }
    }
}
