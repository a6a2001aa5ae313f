package io.moldau.broker.app;

import static io.moldau.broker.app.RegistryTestClient.association;
import static io.moldau.broker.app.RegistryTestClient.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.backup.RestoreOptions;
import io.moldau.broker.app.backup.RestoreProgress;
import io.moldau.broker.backup.format.BackupSelector;
import io.moldau.broker.backup.restore.RestoreChoices;
import io.moldau.cli.CommandResult;
import io.moldau.env.Clock;
import io.moldau.metadata.schema.IdRanges;
import io.moldau.proto.backup.BackupListing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backups hold records and their schemas.
class BackupSchemasTest {
    private static final String REFERENCE =
            ",'references':[{'name':'Order','subject':'shop.Order','version':1}]";

    @TempDir Path directory;
    private final InProcessNodes nodes = new InProcessNodes();
    private String backedUp;

    private static final class NoProgress implements RestoreProgress {
        @Override
        public void onWaiting(String subject) {}

        @Override
        public void onProgress(BackupListing listing) {}

        @Override
        public void onWarning(String message) {}
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Map<String, String> settings(int number) {
        var settings = new HashMap<>(RegistryTestClient.ENABLED);
        settings.put("log.dir", directory.resolve("node" + number).toString());
        settings.put("admin.listen", "none");
        settings.put("remote.storage.url", store());
        settings.put("backup.key.file", directory.resolve("key").toString());
        return settings;
    }

    private String store() {
        return directory.resolve("store").toUri().toString();
    }

    private CommandResult run(BrokerNode node, String line) {
        return CommandResult.of(line + " -b " + InProcessNodes.address(node));
    }

    /// The topic `orders` has the schema 3, which refers to 2.
    @BeforeEach
    void backUpACluster() throws IOException {
        Files.createDirectory(directory.resolve("store"));
        Files.writeString(directory.resolve("key"), "a".repeat(32));
        nodes.start(1, settings(1));
        var registry = RegistryTestClient.of(nodes.node(1));
        registry.add("other-value", "'string'", "");
        registry.add("shop.Order", record("count"), "");
        registry.add("orders-value", "{'type':'array','items':'Order'}", REFERENCE);
        registry.send("PUT /config", "{'compatibility':'FULL'}");
        registry.add(":.dev:keys", "'long'", ",'metadata':{'properties':{'k':'v'}}");
        registry.send("PUT /config/:.dev:orders-key", "{'alias':'keys'}");
        registry.add(":.dev:linked", "'int'", "");
        registry.send(
                "POST /associations",
                association(
                        "orders",
                        "'associationType':'key','subject':':.dev:linked','lifecycle':'STRONG'"));
        registry.send(
                "POST /associations",
                association("orders", "'subject':'shop.Order'")
                        .replace("site", nodes.node(1).clusterId())
                        .replace("id-orders", "own-orders"));
        registry.add(":.emptied:a", "'long'", "");
        registry.send("DELETE /subjects/:.emptied:a");
        registry.send("DELETE /subjects/:.emptied:a?permanent=true");
        var values = Files.writeString(directory.resolve("values"), "[{\"count\":7}]");
        run(nodes.node(1), "topics create orders -c confluent.value.schema.validation=true")
                .assertSuccess();
        run(nodes.node(1), "produce orders --value-format avro -i " + values).assertSuccess();
        run(nodes.node(1), "backup create").assertSuccess();
        backedUp = registry.send("GET /schemas?subjectPrefix=:*:&aliases=true");
    }

    private String restoreTopic() {
        return "backup restore --topic orders --as copy --from %s --source-cluster %s"
                .formatted(store(), nodes.node(1).clusterId());
    }

    /// Returns the ID of the restored cluster's first new schema.
    private int restoreCluster(int number) {
        var restore =
                new RestoreOptions(
                        store(),
                        new BackupSelector(null, null, null),
                        0,
                        Map.of(),
                        1,
                        RestoreChoices.NONE);

        try (var node =
                InProcessNodes.startNode(
                        settings(number),
                        List.of(),
                        Clock.system(),
                        StartOptions.of(() -> {}, restore))) {
            node.restore(null, new NoProgress());

            var registry = RegistryTestClient.of(node);
            assertThat(registry.send("GET /schemas?subjectPrefix=:*:&aliases=true"))
                    .isEqualTo(backedUp);
            assertThat(registry.send("GET /config")).contains("FULL");
            assertThat(registry.send("GET /associations/subjects/:.dev:linked"))
                    .contains("id-orders", "STRONG", "'site'");
            assertThat(
                            registry.send(
                                    "GET /associations/resources/%s/orders"
                                            .formatted(node.clusterId())))
                    .contains("shop.Order");
            assertThat(registry.add(":.emptied:a", "'int'", ""))
                    .isGreaterThanOrEqualTo(IdRanges.FIRST_ID);
            assertThat(run(node, "consume orders -e --value-format auto").assertSuccess())
                    .contains("[{\"count\":7}]");
            return registry.add("new", "'int'", "");
        }
    }

    @Test
    void eachRestoredClusterHasAllSchemasAndItsOwnNewIds() {
        int original = RegistryTestClient.of(nodes.node(1)).add("later", "'long'", "");

        assertThat(List.of(original, restoreCluster(2), restoreCluster(3))).doesNotHaveDuplicates();
    }

    @Test
    void aTopicBringsItsSchemasIntoAnotherCluster() {
        nodes.start(2, settings(2));
        var registry = RegistryTestClient.of(nodes.node(2));
        registry.add("own", "'int'", "");

        run(nodes.node(2), restoreTopic()).assertSuccess();

        assertThat(run(nodes.node(2), "consume copy -e --value-format auto").assertSuccess())
                .contains("[{\"count\":7}]");
        assertThat(
                        nodes.node(2)
                                .image()
                                .configs(new ConfigResource(ConfigResource.Type.TOPIC, "copy")))
                .containsEntry("confluent.value.schema.validation", "true")
                .doesNotContainKey("schema.validation.mode");
        assertThat(registry.send("GET /subjects"))
                .isEqualTo("[':.dev:keys',':.dev:linked','copy-value','own','shop.Order']");
        assertThat(registry.send("GET /associations/resources/-/copy"))
                .contains(":.dev:linked", "WEAK");
        assertThat(
                        registry.send(
                                "GET /associations/resources/%s/copy"
                                        .formatted(nodes.node(2).clusterId())))
                .contains("shop.Order");
        assertThat(registry.send("GET /subjects/:.dev:copy-key/versions/1"))
                .contains("'id':1", "'k':'v'");
        assertThat(registry.add("new", "'long'", "")).isGreaterThanOrEqualTo(IdRanges.FIRST_ID);
    }

    @Test
    void aTopicWhoseIdsHaveOtherSchemasIsRejected() {
        nodes.start(2, settings(2));
        var registry = RegistryTestClient.of(nodes.node(2));
        registry.add("own", "'int'", "");
        registry.add("own", "'long'", "");

        var result = run(nodes.node(2), restoreTopic());

        assertThat(result.text()).contains("other schemas under the id 2", "--skip-schemas");
        assertThat(nodes.node(2).image().topic("copy")).isNull();
        assertThat(run(nodes.node(2), restoreTopic() + " --skip-schemas").assertSuccess())
                .contains("copy gets schema.validation.mode=report");
        assertThat(registry.send("GET /subjects")).isEqualTo("['own']");
        assertThat(registry.add("new", "'float'", "")).isGreaterThanOrEqualTo(IdRanges.FIRST_ID);
    }
}
