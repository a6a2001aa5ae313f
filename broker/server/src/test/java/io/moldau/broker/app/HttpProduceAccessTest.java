package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.env.TestCertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The certificate, users, ACLs, quotas and audit log of a cluster apply to its HTTP produce port.
class HttpProduceAccessTest {
    private static final String ONE_RECORD = "{'records':[{'value':1}]}";

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient api;
    private static RestTestClient anonymous;

    @BeforeAll
    static void start() throws Exception {
        var authority = new TestCertificateAuthority(directory.resolve("ca"));
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.putAll(RestTestClient.ENABLED);
        settings.putAll(RegistryTestClient.ENABLED);
        settings.put("listeners", "SASL_PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0");
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", authority.pem("node").toString());
        settings.put("http.produce.tls", "true");
        settings.put("audit.log.file", directory.resolve("audit.jsonl").toString());
        nodes = TestNodes.withApi(directory, 1, settings);
        api = nodes.api(1).login("root", TestNodes.PASSWORD);
        anonymous = RestTestClient.of(nodes.node(1), authority.sslContext().getSocketFactory());
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    /// Creates a user and a topic of the same name.
    private static RestTestClient user(String name, AclOperation operation) {
        nodes.clients().createTopic(name, 1);
        api.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest(name, TestNodes.PASSWORD));
        allow(name, operation, name);
        return anonymous.as(name);
    }

    private static void allow(String user, AclOperation operation, String topic) {
        api.call(
                ApiRoutes.CREATE_ACL,
                new AclEntry(
                        "User:" + user,
                        "*",
                        operation,
                        AclPermissionType.ALLOW,
                        ResourceType.TOPIC,
                        topic,
                        PatternType.LITERAL));
    }

    @Test
    void aRequestNeedsALoginAndThePermissionToWrite() {
        var writer = user("writer", AclOperation.WRITE);
        var reader = user("reader", AclOperation.READ);

        assertThat(writer.v2("json", "writer", ONE_RECORD)).startsWith("200 ");
        assertThat(anonymous.v2("json", "writer", ONE_RECORD))
                .startsWith("401 {'error_code':40101");
        assertThat(anonymous.as("nobody").get("/v3/clusters")).startsWith("401 ");
        assertThat(
                        List.of(
                                reader.v2("json", "reader", ONE_RECORD),
                                reader.v3("reader", "{'value':null}"),
                                reader.batch("reader", "{'entries':[{'id':'a','value':null}]}"),
                                writer.v2("json", "missing", ONE_RECORD),
                                writer.get("/topics/reader")))
                .allMatch(response -> response.startsWith("403 {'error_code':40301"));
        assertThat(writer.get("/topics")).isEqualTo("200 ['writer']");
        assertThat(nodes.clients().read("reader")).isEmpty();
        await().untilAsserted(() ->
                assertThat(Files.readAllLines(directory.resolve("audit.jsonl")))
                        .anyMatch(line -> line.contains("AUTHENTICATION_FAILED"))
                        .anyMatch(line ->
                                line.contains("User:reader") && line.contains("\"Produce\"")));
    }

    @Test
    void aTopicIsNotCreatedForAUserWhoMayOnlyWrite() {
        var user = user("creator", AclOperation.WRITE);
        allow("creator", AclOperation.WRITE, "new");

        assertThat(user.v2("json", "new", ONE_RECORD)).startsWith("404 {'error_code':40401");
        assertThat(nodes.node(1).image().topic("new")).isNull();
    }

    @Test
    void aRememberedLoginEndsWithItsPassword() {
        var user = user("rotated", AclOperation.WRITE);
        assertThat(user.v2("json", "rotated", ONE_RECORD)).startsWith("200 ");

        api.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("rotated", "another password"));

        assertThat(user.v2("json", "rotated", ONE_RECORD)).startsWith("401 ");
    }

    @Test
    void aUserHasOnlyTheSchemasThatTheRegistryGivesIt() {
        var user = user("typed", AclOperation.WRITE);
        int hidden =
                RegistryTestClient.of(nodes.node(1))
                        .as("root")
                        .add("other-value", RegistryTestClient.record("secret"), "");
        var schema = "'type':'AVRO','schema':'\\'int\\''";

        assertThat(user.v3("typed", "{'value':{%s,'data':1}}".formatted(schema)))
                .startsWith("200 ");
        assertThat(
                        List.of(
                                "'subject':'other-value'",
                                "'schema_id':" + hidden,
                                schema + ",'subject':'third-value'"))
                .map(selection -> user.v3("typed", "{'value':{%s,'data':{}}}".formatted(selection)))
                .allMatch(response -> response.startsWith("403 ") && !response.contains("secret"));
    }

    /// @param bytesPerSecond null removes the quota
    private static void limit(String user, Double bytesPerSecond) throws Exception {
        try (var admin = nodes.clients().admin()) {
            var entity = Map.of("user", user, "client-id", "moldau-http-produce");
            var rate = new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond);
            admin.alterClientQuotas(
                            List.of(
                                    new ClientQuotaAlteration(
                                            new ClientQuotaEntity(entity), List.of(rate))))
                    .all()
                    .get();
        }
    }

    @Test
    void aRequestThatBeganBeforeTheQuotaWasExceededIsRejected() throws Exception {
        var user = user("early", AclOperation.WRITE);
        limit("early", 1_000.0);
        var large = "{'records':[{'value':'" + "x".repeat(200_000) + "'}]}";
        assertThat(user.get("/")).startsWith("200 "); // Verifies the password.

        try (var early = new RestTestStream(user, user.recordsPath("early") + ":batch")) {
            early.send("{'entries':[{'id':'a','value':null}]}");
            assertThat(user.v2("json", "early", large)).startsWith("200 ");

            assertThat(early.send("").status()).isEqualTo(429);
        }
        assertThat(nodes.clients().read("early")).hasSize(1);
    }

    @Test
    void theThrottleTimeEndsWithItsQuota() throws Exception {
        var user = user("freed", AclOperation.WRITE);
        limit("freed", 1_000.0);
        var large = "{'records':[{'value':'" + "x".repeat(200_000) + "'}]}";
        assertThat(user.v2("json", "freed", large)).startsWith("200 ");
        assertThat(user.v2("json", "freed", ONE_RECORD)).startsWith("429 ");

        limit("freed", null);

        assertThat(user.v2("json", "freed", ONE_RECORD)).startsWith("200 ");
    }

    @Test
    void aStreamEndsWithItsPassword() throws Exception {
        try (var stream = user("streamer", AclOperation.WRITE).stream("streamer")) {
            assertThat(stream.send("{'value':null}").status()).isEqualTo(200);
            assertThat(stream.chunk()).contains("'offset':0,");

            api.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("streamer", "a new password"));

            assertThat(stream.send("{'value':null}").chunk()).contains("40101");
        }
        assertThat(nodes.clients().read("streamer")).hasSize(1);
    }

    @Test
    void aUserThatIsFarOverItsQuotaIsToldWhenToTryAgain() throws Exception {
        var user = user("limited", AclOperation.WRITE);
        limit("limited", 1_000.0);
        var large = "{'records':[{'value':'" + "x".repeat(200_000) + "'}]}";

        assertThat(user.v2("json", "limited", large)).startsWith("200 ");

        var rejected =
                user.http()
                        .with("Content-Type", "application/json")
                        .send("POST", user.recordsPath("limited"), "{\"value\":null}");
        assertThat(rejected.status()).isEqualTo(429);
        assertThat(Integer.parseInt(rejected.headers().get("retry-after"))).isBetween(100, 201);
        assertThat(nodes.clients().read("limited")).hasSize(1);
    }
}
