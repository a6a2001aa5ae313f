package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.apache.kafka.common.config.ConfigResource.Type.BROKER;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.CommonSettings;
import io.moldau.cli.CommandResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The validation of the settings of tiered topics, and their handling by links.
class TieredSettingsTest {
    @TempDir static Path directory;
    private static BrokerNode node;
    private static TieredClients clients;

    @BeforeAll
    static void start() throws IOException {
        node =
                InProcessNodes.startNode(
                        DataFixture.settings(
                                TieredClients.settings(directory.resolve("store")),
                                directory.resolve("data")));
        clients = TieredClients.of(node);
    }

    @AfterAll
    static void stop() {
        clients.close();
        node.close();
    }

    private static void create(String topic, String... settings) throws Exception {
        clients.create(topic, List.of(node.nodeId()), settings);
    }

    private static Map<String, String> overrides(String topic) {
        return node.image().configs(new ConfigResource(TOPIC, topic));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a | cleanup.policy=compact,delete | A compacted topic",
                "a | retention.ms=5 local.retention.ms=6 | must not exceed retention.ms=5",
                "a | retention.bytes=5 local.retention.bytes=-1 | must not exceed retention.bytes=5",
                "a | remote.copy.lag.bytes=2 | must not exceed the local retention",
                "a | retention.ms=5 remote.copy.lag.ms=6 | must not exceed the local retention",
                "a | remote.log.copy.disable=true | Also set local.retention.bytes to -2",
                "__transaction_state | retention.ms=5 | internal topic"
            })
    void rejectsConflictingSettings(String topic, String settings, String message) {
        assertThatThrownBy(() -> create(topic, settings.split(" ")))
                .hasCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void rejectsCompactionOfATieredTopicAlsoThroughTheDefault() throws Exception {
        create("inherits");

        assertThatThrownBy(() -> clients.alter(TOPIC, "inherits", "cleanup.policy=compact"))
                .hasMessageContaining("A compacted topic");
        assertThatThrownBy(() -> clients.alter(BROKER, "", "log.cleanup.policy=compact"))
                .hasMessageContaining("inherit it");
    }

    @Test
    void brokerDefaultAppliesToTheLocalRetention() throws Exception {
        clients.alter(BROKER, "", "log.local.retention.ms=1000");
        try {
            assertThatThrownBy(() -> create("short", "retention.ms=999"))
                    .hasMessageContaining("local.retention.ms=1000");
            assertThatThrownBy(() -> clients.alter(BROKER, "", "log.retention.ms=999"))
                    .hasMessageContaining("defaults for topics");
        } finally {
            clients.alter(BROKER, "", "log.local.retention.ms=-2");
        }
    }

    @Test
    void validateOnlyRejectsDisablingWithoutDeletion() throws Exception {
        create("kept");
        var disable =
                new AlterConfigOp(
                        new ConfigEntry("remote.storage.enable", null),
                        AlterConfigOp.OpType.DELETE);

        var result =
                clients.admin()
                        .incrementalAlterConfigs(
                                Map.of(new ConfigResource(TOPIC, "kept"), List.of(disable)),
                                new AlterConfigsOptions().validateOnly(true));

        assertThatThrownBy(() -> result.all().get())
                .hasCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("remote.log.delete.on.disable=true");
    }

    @Test
    void nodeWithoutAStoreRejectsTieredTopics() {
        try (var plain =
                        InProcessNodes.startNode(
                                DataFixture.settings(Map.of(), directory.resolve("plain")));
                var other = TieredClients.of(plain)) {
            assertThatThrownBy(() -> other.create("a", List.of(plain.nodeId())))
                    .hasCauseInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("remote.storage.url is not set on node");
            assertThat(CommonSettings.brokersWithoutStore(plain.image()))
                    .containsExactly(plain.nodeId());
            assertThat(CommonSettings.brokersWithoutStore(node.image())).isEmpty();
        }
    }

    @Test
    void rejectsTieredTopicsWhileAnotherBrokerHasNoStore() throws IOException {
        var store = TieredClients.settings(directory.resolve("store"));
        try (var cluster = new InProcessNodes()) {
            cluster.startAll(
                    2,
                    number -> {
                        var settings = new HashMap<>(cluster.joinSettings(number, 2));
                        settings.put("node.id", Integer.toString(number));
                        settings.putAll(number == 1 ? store : Map.of());
                        return DataFixture.settings(settings, directory.resolve("mixed-" + number));
                    });
            var first = cluster.node(1);
            until(() -> !CommonSettings.brokersWithoutStore(first.image()).isEmpty());

            try (var other = TieredClients.of(first)) {
                assertThatThrownBy(() -> other.create("a", List.of(1)))
                        .hasMessageContaining("remote.storage.url is not set on node 2.");
            }
        }
    }

    @Test
    void linkNeitherCopiesNorChangesTheSettingsOfTieredStorage() throws Exception {
        try (var source =
                        InProcessNodes.startNode(
                                DataFixture.settings(
                                        TieredClients.settings(directory.resolve("store")),
                                        directory.resolve("source")));
                var there = TieredClients.of(source)) {
            there.create("linked", List.of(source.nodeId()));
            CommandResult.of(
                            "link create old --from %s --topics linked -b %s"
                                    .formatted(there.bootstrap(), clients.bootstrap()))
                    .assertSuccess();
            until(() -> overrides("linked").containsKey("segment.bytes"));
            assertThat(overrides("linked"))
                    .doesNotContainKeys("remote.storage.enable", "local.retention.bytes");

            clients.alter(TOPIC, "linked", "remote.storage.enable=true", "local.retention.bytes=7");
            there.alter(TOPIC, "linked", "segment.ms=123456");

            until(() -> overrides("linked").containsKey("segment.ms"));
            assertThat(overrides("linked"))
                    .containsEntry("remote.storage.enable", "true")
                    .containsEntry("local.retention.bytes", "7");
        }
    }
}
