package io.moldau.broker.admin.resource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.AccessModel.AlterQuotaRequest;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.TopicModel.TrimRequest;
import io.moldau.broker.admin.model.TopicModel.TrimTarget;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.RequestBinding;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.http.HttpMemory;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The admin API through the Kafka listener of node 1. Node 2 leads the topic.
@Tag(Tier.FULL)
class ListenerApiTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;

    @BeforeAll
    static void start() throws Exception {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("audit.log.file", directory.resolve("audit.jsonl").toString());
        nodes = TestNodes.withApi(directory, 2, settings);
        try (var admin = nodes.clients().admin()) {
            admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(2))))).all().get();
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> produce("setup", 1).getStatus() == 200);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static PageResponse send(
            String user, String clientId, String method, String target, String body)
            throws IOException {
        var settings = nodes.clients().with("client.id", clientId).settings();
        settings.computeIfPresent(
                "sasl.jaas.config", (_, jaas) -> jaas.toString().replace("root", user));
        var request =
                PageRequest.newBuilder()
                        .setMethod(method)
                        .setTarget(target)
                        .setBody(ByteString.copyFrom(body, UTF_8))
                        .build();
        try (var client = new ClusterClient(settings)) {
            var envelope =
                    new EnvelopeRequestData()
                            .setRequestData(ByteBuffer.wrap(request.toByteArray()));
            var response =
                    (EnvelopeResponseData) client.sendUnadvertised(client.anyBroker(), envelope);
            return PageResponse.parseFrom(response.responseData());
        }
    }

    private static <Q> PageResponse send(String clientId, ApiRoute<Q, ?> route, Q request)
            throws IOException {
        return send(
                "root",
                clientId,
                route.method(),
                RequestBinding.target(route, request),
                JsonWriter.write(route.request(), request));
    }

    private static PageResponse produce(String clientId, int bytes) throws IOException {
        return send(
                "root",
                clientId,
                "POST",
                "/api/v1/topics/orders/records",
                "{\"value\":{\"text\":\"" + "x".repeat(bytes) + "\"}}");
    }

    @ParameterizedTest
    @CsvSource({
        "root, GET, /api/v1/topics/orders, 200",
        "guest, GET, /api/v1/topics/orders, 403",
        "guest, DELETE, /api/v1/topics/orders, 403",
        "guest, GET, /api/v1/clients, 403",
        "guest, GET, /api/v1/openapi.json, 200",
        "root, POST, /api/v1/session, 404",
        "root, HEAD, /api/v1/topics, 405",
        "root, POST, /api/v1/topics, 400",
        "root, GET, /api/v1/topics?search=%, 400",
        "root, GET, a:b, 404",
        "root, GET, /metrics, 404"
    })
    void respondsLikeTheAdminEndpoint(String user, String method, String target, int status)
            throws IOException {
        var response = send(user, "test", method, target, "");

        assertThat(response.getStatus()).as(response.getBody().toStringUtf8()).isEqualTo(status);
        assertThat(response.getContentType()).isEqualTo("application/json");
    }

    @Test
    void acceptsTheSameBodiesAsTheAdminEndpoint() throws IOException {
        assertThat(produce("test", 1_000_000).getStatus()).isEqualTo(200);
        assertThat(produce("test", 3_000_000).getStatus()).isEqualTo(413);
    }

    /// A body is read before its request is authorized, and each value takes many times its bytes.
    @Test
    void aBodyWithTooManyValuesIsRejected() throws IOException {
        var body = "{\"to\":\"earliest\",\"partitions\":[" + "0,".repeat(200_000) + "0]}";

        var response = send("guest", "test", "POST", "/api/v1/groups/g/offset-reset", body);

        assertThat(response.getStatus()).isEqualTo(400);
        assertThat(response.getBody().toStringUtf8()).contains("more than 100000 values");
    }

    @Test
    void anExportHasItsHeaders() throws IOException {
        assertThat(
                        send("root", "test", "GET", "/api/v1/topics/orders/export?limit=1", "")
                                .getHeadersMap())
                .containsKey("X-Moldau-Records");
    }

    @Test
    void aForwardedChangeIsAuditedWithTheConnectionsIdentity() throws IOException {
        assertThat(produce("auditor", 1).getStatus()).isEqualTo(200);

        var response =
                send(
                        "auditor",
                        ApiRoutes.TRIM_TOPIC,
                        new TrimRequest("orders", TrimTarget.OFFSET, 1L, null, 0, true));

        assertThat(response.getStatus()).isEqualTo(200);
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(Files.readAllLines(directory.resolve("audit.jsonl")))
                                .anySatisfy(line ->
                                        assertThat(line)
                                                .contains(
                                                        "\"nodeId\":2",
                                                        "DeleteRecords",
                                                        "User:root",
                                                        "\"channel\":\"KAFKA\"",
                                                        "\"auditor\"")));
    }

    /// The admin API delays a throttled response by 2 s.
    @Test
    void theQuotaOfTheConnectionsClientIdApplies() throws IOException {
        var quota =
                new AlterQuotaRequest(
                        null, "slow", null, Map.of("producer_byte_rate", 1.0), List.of());
        assertThat(send("test", ApiRoutes.ALTER_QUOTA, quota).getStatus()).isEqualTo(200);
        assertThat(produce("slow", 1_000).getStatus()).isEqualTo(200);

        long startNanos = System.nanoTime();
        assertThat(produce("slow", 1_000).getStatus()).isEqualTo(200);

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .isGreaterThan(Duration.ofMillis(1_900));
    }

    /// The second is that of a principal builder with its own class.
    static List<KafkaPrincipal> anonymous() {
        return List.of(KafkaPrincipal.ANONYMOUS, new KafkaPrincipal("User", "ANONYMOUS") {});
    }

    @ParameterizedTest
    @MethodSource("anonymous")
    void withoutAnAuthorizerAnAnonymousClientOnAnotherMachineIsRejected(KafkaPrincipal principal) {
        var caller =
                new Caller(
                        principal,
                        "PLAINTEXT",
                        new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 1));
        var request = PageRequest.newBuilder().setMethod("GET").setTarget("/api/v1/trash").build();

        var response =
                new ListenerApi(null, false, false, () -> PageAccess.ALL)
                        .respond(caller, request, HttpMemory.unlimited().forRequest(""));

        assertThat(response.getStatus()).isEqualTo(403);
        assertThat(response.getBody().toStringUtf8()).contains(ApiError.LOCAL_ONLY);
    }
}
