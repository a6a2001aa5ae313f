package io.moldau.cli.link;

import static io.moldau.broker.app.RegistryTestClient.body;
import static io.moldau.broker.app.RegistryTestClient.record;
import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.PairRole;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `SchemaSyncTest` has the rules of the copy.
class PairSchemasTest {
    private static final String REGISTRY = "schema.registry.listen=127.0.0.1:0";

    private LinkNode primary;
    private LinkNode standby;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        primary = new LinkNode(directory.resolve("primary"), REGISTRY);
        standby = new LinkNode(directory.resolve("standby"), REGISTRY);
        primary.createTopic("orders", Map.of());
        primary.registry().add("orders-value", record("a"), "");
        primary.produce("orders", "a");
    }

    @AfterEach
    void stop() {
        standby.close();
        primary.close();
    }

    @Test
    void plainLinkDiffersUntilTheSchemasAreImportedAndCanThenBecomeAPair() {
        standby.run("link create dr --from " + primary.address());
        standby.awaitRecords("orders", "0=a");

        assertThat(standby.failure("link verify dr --wait 0s"))
                .contains("The clusters differ in: schemas.", "lacks these ids: 1.")
                .contains("--standby", "moldau schemas import", "schemas:missing:all")
                .doesNotContain("Equal");
        assertThat(standby.failure("link promote dr --leave-source-open"))
                .contains("the schemas differ");

        standby.registry().add("orders-value", record("own"), "");
        assertThat(standby.failure("link create dr --standby --from " + primary.address()))
                .contains("schemas of its own, such as version 1 of the subject 'orders-value'");
        standby.registry().send("DELETE /subjects/orders-value");
        standby.registry().send("DELETE /subjects/orders-value?permanent=true");
        standby.registry().send("PUT /mode", "{'mode':'IMPORT'}");
        standby.registry().add("orders-value", record("a"), ",'id':1,'version':1");

        assertThat(standby.run("link verify dr")).containsPattern("Equal: .*schemas");
        assertThat(standby.run("link create dr --standby --from " + primary.address()))
                .contains("schema registry are replaced by those of the primary");
        assertThat(standby.run("link verify dr")).containsPattern("Equal: .*schemas");
        assertThat(standby.registry().send("GET /mode")).contains("READWRITE");
    }

    @Test
    void standbyHasEachSchemaBeforeItsRecordsAndServesSerializers() throws Exception {
        standby.standByFor(primary);
        int id = 0;
        try (var producer = primary.producer(Map.of("linger.ms", "0"))) {
            for (int i = 0; i < 5; i++) {
                id = primary.registry().add("orders-value", record("a", "b" + i + "?"), "");
                long offset = LinkNode.send(producer, "orders", "record");

                eventually().until(() -> standby.read("orders").size() > offset);
                assertThat(standby.image().schemas().schema("", id)).isNotNull();
            }
        }

        var registry = standby.registry();
        for (var line : new String[] {"/schemas/ids/" + id, "/subjects/orders-value/versions/1"}) {
            assertThat(registry.send("GET " + line))
                    .isEqualTo(primary.registry().send("GET " + line));
        }
        assertThat(registry.add("orders-value", record("a", "b4?"), "")).isEqualTo(id);
        assertThat(registry.send("POST /subjects/orders-value", body(record("a"), "")))
                .contains("'id':1");
        assertThat(registry.register("orders-value", record("a", "new?")))
                .startsWith("42205")
                .contains("standby");

        // The lookup above is cached.
        primary.registry().send("DELETE /subjects/orders-value/versions/1");
        assertThat(standby.run("link verify dr")).containsPattern("Equal: .*schemas");
        assertThat(registry.send("POST /subjects/orders-value", body(record("a"), "")))
                .startsWith("40403");

        standby.run("link promote dr --force");
        standby.awaitRole(PairRole.PRIMARY);
        assertThat(registry.add("orders-value", record("a", "new?"), "")).isGreaterThan(1 << 28);
    }

    @Test
    @Tag(Tier.FULL)
    void idsAndAssociationsSurviveAFailoverAFailbackAndASwitchover() throws Exception {
        var primaryId = primary.image().clusterId();
        primary.registry()
                .send(
                        "POST /associations",
                        "{'resourceName':'returns','resourceNamespace':'%s','resourceId':'1','associations':[{'associationType':'value','subject':'orders-value'}]}"
                                .formatted(primaryId));
        standby.standByFor(primary);
        standby.run("link pause dr");
        int lost = primary.registry().add("orders-value", record("a", "lost?"), "");
        standby.run("link promote dr --force");
        primary.awaitRole(PairRole.FENCED);
        int later = standby.registry().add("orders-value", record("a", "later?"), "");

        assertThat(primary.run("link failback dr --dry-run"))
                .contains("the schema 2 (version 2 of the subject 'orders-value')");
        primary.run("link failback dr");
        primary.run("link switchover dr");
        int last = primary.registry().add("orders-value", record("a", "last?"), "");
        standby.run("link status dr --wait");

        assertThat(List.of(1, lost, later, last)).doesNotHaveDuplicates();
        assertThat(standby.run("link verify dr")).containsPattern("Equal: .*schemas");
        for (var node : List.of(primary, standby)) {
            var registry = node.registry();
            assertThat(registry.send("GET /schemas/ids/" + lost + "?subject=orders-value"))
                    .contains("'lost'");
            assertThat(registry.send("GET /schemas/ids/" + later)).contains("'later'");
            assertThat(registry.send("GET /subjects/orders-value/versions")).isEqualTo("[1,2,4]");
            for (var namespace : List.of(primaryId, standby.image().clusterId())) {
                assertThat(registry.send("GET /associations/resources/" + namespace + "/returns"))
                        .contains("'orders-value'", node.image().clusterId());
            }
        }
    }
}
