package io.moldau.broker.app;

import static io.moldau.broker.app.TestNodes.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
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

/// What each client reads at `/metrics` of a secured node with the default settings.
class MetricsAccessTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient root;

    @BeforeAll
    static void start() throws Exception {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("admin.listen", TestNodes.freeAddresses(1).getFirst());
        nodes = TestNodes.withApi(directory.resolve("secret-directory"), 1, settings);
        root = nodes.api(1).withPassword("root", PASSWORD);
        for (var topic : List.of("secret-topic", "known-topic")) {
            root.createTopic(topic, 1, 1, Map.of());
            nodes.clients().commit("secret-group", topic, 0);
            nodes.clients().commit("known-group", topic, 0);
        }
        allowDescribe("guest", ResourceType.TOPIC, "known-topic");
        allowDescribe("guest", ResourceType.GROUP, "known-group");
        await().untilAsserted(() ->
                assertThat(scrape(root).lines())
                        .filteredOn(line -> line.startsWith("kafka_consumergroup_lag{"))
                        .hasSize(4));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static void allowDescribe(String user, ResourceType type, String name) {
        allow(user, AclOperation.DESCRIBE, type, name);
    }

    private static void allow(String user, AclOperation operation, ResourceType type, String name) {
        root.call(
                ApiRoutes.CREATE_ACL,
                new AclEntry(
                        "User:" + user,
                        "*",
                        operation,
                        AclPermissionType.ALLOW,
                        type,
                        name,
                        PatternType.LITERAL));
    }

    private static ApiTestClient newScraper(String user) {
        root.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest(user, PASSWORD));
        allowDescribe(user, ResourceType.CLUSTER, "kafka-cluster");
        return nodes.api(1).withPassword(user, PASSWORD);
    }

    private static String scrape(ApiTestClient client) {
        var response = client.send("GET", "/metrics", "");
        assertThat(response.status()).isEqualTo(200);
        return response.body();
    }

    @Test
    void aScrapeWithoutALoginShowsTheAvailabilityButNoName() {
        assertThat(scrape(nodes.api(1)))
                .doesNotContain("secret-", "known-")
                .contains(
                        "\nkafka_controller_kafkacontroller_activecontrollercount 1",
                        "\nkafka_server_replicamanager_underminisrpartitioncount 0",
                        "\nmoldau_disk_full{directory=\"hidden-1\"} 0")
                .containsPattern("\nmoldau_metrics_hidden_series [1-9]");
    }

    @Test
    void aUserSeesASeriesOnlyWithDescribeOnAllThatItNames() {
        assertThat(scrape(nodes.api(1).withPassword("guest", PASSWORD)))
                .doesNotContain("secret-")
                .contains(
                        "kafka_consumergroup_lag{consumergroup=\"known-group\",partition=\"0\",topic=\"known-topic\"}");
    }

    @Test
    void describeOnTheClusterShowsEverySeries() {
        assertThat(scrape(newScraper("prometheus")))
                .contains("secret-topic", "secret-group", "secret-directory")
                .contains("\nmoldau_metrics_hidden_series 0");
    }

    @Test
    void theCommandTopDoesNotShowAPartAsAllMetrics() throws Exception {
        root.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("watcher", PASSWORD));
        // The command finds the admin endpoint in the node's settings.
        allow("watcher", AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, "kafka-cluster");
        var password = Files.writeString(directory.resolve("password"), PASSWORD);
        var line =
                "top --seconds 0.01 --format json -b %s --user watcher --user-password-file %s"
                        .formatted(nodes.bootstrap(), password);
        var output = new ByteArrayOutputStream();
        var stream = TestCommands.printingTo(output);

        Main.run(
                new CliSession(InputStream.nullInputStream(), stream, stream, false),
                line.split(" ", -1));

        stream.flush();
        assertThat(output.toString(UTF_8))
                .contains("Cannot read the metrics of node 1")
                .containsIgnoringCase("Describe on")
                .doesNotContain("secret-");
    }

    @Test
    void theCommandTopNamesThePermissionThatAUserWithoutAnyLacks() throws Exception {
        root.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("nobody", PASSWORD));
        var password = Files.writeString(directory.resolve("password"), PASSWORD);

        var result =
                CommandResult.of(
                        "top -b %s --user nobody --user-password-file %s"
                                .formatted(nodes.bootstrap(), password));

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.text())
                .containsIgnoringCase("Describe on")
                .doesNotContain("admin endpoint");
    }

    @Test
    void aScrapeRecordsNoDenial() {
        scrape(nodes.api(1).withPassword("guest", PASSWORD));

        assertThat(root.send("GET", "/acl-denials", "").body()).doesNotContain("guest");
    }

    @Test
    void aPasswordThatWasVerifiedIsRejectedOnceItHasChanged() {
        var scraper = newScraper("rotated");
        scrape(scraper);

        root.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("rotated", "another password"));

        assertThat(scraper.send("GET", "/metrics", "").status()).isEqualTo(401);
    }

    @Test
    void withoutAnAuthorizerTheNamesNeedOnlyALogin() {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.remove("authorizer.class.name");
        settings.put("offsets.topic.num.partitions", "1");
        try (var other = TestNodes.withApi(directory.resolve("sasl"), 1, settings)) {
            var guest = other.api(1).withPassword("guest", PASSWORD);
            guest.createTopic("secret-topic", 1, 1, Map.of());

            for (var path : List.of("/metrics", "/safe-to-stop")) {
                await().until(() -> guest.send("GET", path, "").body().contains("secret-topic"));
                assertThat(other.api(1).send("GET", path, "").body()).doesNotContain("secret-");
            }
        }
    }

    /// As a controller without listeners, which has the same Prometheus job as the brokers.
    @Test
    void aNodeThatCanVerifyNoLoginServesAScraperWithOneAsAnonymous() {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0");
        try (var other = TestNodes.withApi(directory.resolve("secret-plain"), 1, settings)) {
            assertThat(scrape(other.api(1).withPassword("root", PASSWORD)))
                    .contains("moldau_disk_full{")
                    .doesNotContain("secret-");
        }
    }
}
