package io.moldau.broker.app;

import static io.moldau.broker.app.RegistryTestClient.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.CommandResult;
import io.moldau.metadata.schema.IdRanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A record that moves to another cluster is decoded with its own schema, or not at all.
class SchemaIdsTest {
    private static final String PAYMENT = "{\"id\":7,\"cents\":999}";

    @TempDir Path directory;
    @AutoClose private final InProcessNodes nodes = new InProcessNodes();

    /// Starts a cluster of one node.
    private RegistryTestClient start(int cluster) {
        var settings = new HashMap<>(RegistryTestClient.ENABLED);
        settings.put("log.dir", directory.resolve("node" + cluster).toString());
        settings.put("admin.listen", "none");
        nodes.start(cluster, settings);
        return RegistryTestClient.of(nodes.node(cluster));
    }

    private String address(int cluster) {
        return InProcessNodes.address(nodes.node(cluster));
    }

    private CommandResult run(int cluster, String line) {
        return CommandResult.of(line + " -b " + address(cluster));
    }

    private RegistryTestClient startPrimary() throws IOException {
        var primary = start(1);
        assertThat(primary.add("orders-value", record("id", "cents"), "")).isOne();
        var values = Files.writeString(directory.resolve("values"), PAYMENT);
        run(1, "produce orders --value-format avro -i " + values).assertSuccess();
        return primary;
    }

    private String importFrom(int cluster) {
        return "schemas import --from " + nodes.node(cluster).schemaRegistryUrl().orElseThrow();
    }

    @Test
    void aPromotedStandbyDoesNotGiveThePrimarysIdToAnotherSchema() throws IOException {
        startPrimary();
        var standby = start(2);
        run(2, "link create dr --from " + address(1)).assertSuccess();
        run(2, "link status dr --wait").assertSuccess();
        run(2, "link promote dr --force").assertSuccess();

        standby.add("orders-value", record("cents", "id"), "");
        var values = Files.writeString(directory.resolve("values"), "{\"cents\":5,\"id\":8}");
        run(2, "produce orders --value-format avro -i " + values).assertSuccess();

        assertThat(run(2, "consume orders -e --value-format auto").text())
                .doesNotContain("{\"cents\":7,\"id\":999}");
        assertThat(run(2, "consume orders -e --offset 1 --value-format auto").assertSuccess())
                .contains("{\"cents\":5,\"id\":8}");
    }

    @Test
    void aCopyOfAValidatedTopicOnlyReportsUntilItsSchemasAreImported() throws IOException {
        startPrimary();
        run(1, "configs set topic orders confluent.value.schema.validation=true").assertSuccess();
        start(2);
        var orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        run(2, "link create dr --from " + address(1)).assertSuccess();
        run(2, "link status dr --wait").assertSuccess();
        assertThat(nodes.node(2).image().configs(orders))
                .containsEntry("schema.validation.mode", "report");

        run(2, importFrom(1)).assertSuccess();

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(nodes.node(2).image().configs(orders))
                                .containsEntry("confluent.value.schema.validation", "true")
                                .doesNotContainKey("schema.validation.mode"));
    }

    @Test
    void aChainAndAFailBackGiveEachClusterItsOwnIds() {
        var first = start(1);
        var second = start(2);
        var third = start(3);
        run(2, "link create dr --from " + address(1)).assertSuccess();
        run(3, "link create dr --from " + address(2)).assertSuccess();
        int ofSecond = second.add("a", "'int'", "");
        run(1, importFrom(2)).assertSuccess();

        assertThat(
                        List.of(
                                ofSecond,
                                first.add("b", "'long'", ""),
                                second.add("c", "'float'", ""),
                                third.add("d", "'double'", "")))
                .doesNotHaveDuplicates();
        assertThat(nodes.node(3).image().schemas().ranges().taken())
                .containsExactlyElementsOf(IdRanges.containing(ofSecond));
    }

    @Test
    void anImportGivesADeletedIdAnotherSchemaOnlyOnRequest() {
        var target = start(1);
        var source = start(2);
        target.add("own", "'int'", "");
        target.send("DELETE /subjects/own");
        target.send("DELETE /subjects/own?permanent=true");
        source.add("a", "'long'", "");

        assertThat(run(1, importFrom(2)).text()).contains("permanently deleted");
        assertThat(target.send("GET /schemas/ids/1")).startsWith("40403");

        run(1, importFrom(2) + " --reuse-deleted-ids").assertSuccess();
        assertThat(target.send("GET /schemas/ids/1")).contains("long");
    }

    @Test
    void anExportIsProducedUnchangedOnlyWhereItsIdsHaveTheSameSchemas() throws IOException {
        startPrimary();
        var target = start(2);
        var export =
                Files.writeString(
                        directory.resolve("export"),
                        run(1, "consume orders -e --format json --value-format avro")
                                .assertSuccess());
        var produce = "produce orders --format json -i " + export;

        assertThat(run(2, produce).text()).contains("schema id 1", "moldau schemas import");
        target.add("orders-value", record("cents", "id"), "");
        assertThat(run(2, produce).text()).contains("schema id 1", "--value-format avro");
        run(2, produce + " --value-format avro").assertSuccess();
        run(1, produce).assertSuccess();

        assertThat(run(2, "consume orders -e --value-format avro").assertSuccess().lines())
                .containsExactly("{\"cents\":999,\"id\":7}");
    }
}
