package io.moldau.chaos.clients;

import static io.moldau.testing.GeneratedSection.code;
import static io.moldau.testing.GeneratedSection.table;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.TestNodes;
import io.moldau.testing.GeneratedSection;
import io.moldau.testing.TestClients;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generates the tables of docs/reference/apis.md from a node's ApiVersions response and the tested
/// clients.
class ApisDocumentTest {
    private static final String PAGE = "reference/apis.md";
    private static final Pattern VERSIONED_MODULE = Pattern.compile("(.*)-(\\d[\\d.]*)");

    @Test
    void documentMatchesTheApiVersionsResponse(@TempDir Path directory) throws Exception {
        // given
        try (var node = TestNodes.standalone(directory)) {
            subscribeToClientMetrics(node.bootstrap());

            // when
            var advertised =
                    await().until(
                                    () -> apiVersions(node.bootstrap()),
                                    apis -> apis.find(ApiKeys.PUSH_TELEMETRY.id) != null);

            // then
            new GeneratedSection(PAGE, "supported").verify(supported(advertised));
            new GeneratedSection(PAGE, "unsupported").verify(unsupported(advertised));
        }
    }

    @Test
    void documentListsTheClientMatrix() throws IOException {
        var lines = ClientLibrary.all().stream().map(library -> "- " + library.name()).toList();

        new GeneratedSection(PAGE, "matrix").verify(String.join("\n", lines));
    }

    @Test
    void documentListsTheKafkaArtifactsThatTestsRun() throws IOException {
        var versions = new TreeMap<String, List<String>>();
        try (var modules = Files.list(Path.of("..", "chaos-tests", "clients"))) {
            modules.sorted()
                    .filter(module -> Files.exists(module.resolve("pom.xml")))
                    .map(module -> VERSIONED_MODULE.matcher(module.getFileName().toString()))
                    .filter(name -> name.matches())
                    .forEach(name ->
                            versions.computeIfAbsent(name.group(1), _ -> new ArrayList<>())
                                    .add(name.group(2)));
        }
        var rows = new ArrayList<List<String>>();
        versions.forEach((name, all) -> rows.add(List.of(code(name), String.join(", ", all))));

        new GeneratedSection(PAGE, "artifacts")
                .verify(table(List.of("Component", "Versions"), rows));
    }

    private static String supported(ApiVersionCollection advertised) {
        var rows = new ArrayList<List<String>>();
        for (var key : keys()) {
            var api = advertised.find(key.id);
            if (api != null) {
                rows.add(
                        List.of(
                                Short.toString(key.id),
                                key.name,
                                range(api.minVersion(), api.maxVersion()),
                                range(key.oldestVersion(), key.latestVersion(false))));
            }
        }
        return table(
                List.of("Key", "API", "Advertised versions", "Stable versions in Kafka"), rows);
    }

    private static String unsupported(ApiVersionCollection advertised) {
        var rows =
                keys().stream()
                        .filter(key -> advertised.find(key.id) == null)
                        .map(key ->
                                List.of(
                                        Short.toString(key.id),
                                        key.name,
                                        key.inScope(ListenerType.BROKER) ? "broker" : "controller"))
                        .toList();
        return table(List.of("Key", "API", "Served in Kafka by"), rows);
    }

    /// Omits the APIs that Kafka has removed.
    private static List<ApiKeys> keys() {
        return Arrays.stream(ApiKeys.values())
                .filter(ApiKeys::hasValidVersion)
                .sorted(Comparator.comparingInt(key -> key.id))
                .toList();
    }

    private static String range(short min, short max) {
        return min == max ? Short.toString(min) : min + "–" + max;
    }

    /// The telemetry APIs are advertised only while a subscription exists.
    private static void subscribeToClientMetrics(String address) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all");
        var change = new AlterConfigOp(new ConfigEntry("metrics", "*"), AlterConfigOp.OpType.SET);
        try (var admin = TestClients.of(address).admin()) {
            admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
        }
    }

    private static ApiVersionCollection apiVersions(String address) throws IOException {
        var request = new ApiVersionsRequest.Builder().build((short) 0);
        var header = new RequestHeader(ApiKeys.API_VERSIONS, request.version(), "docs", 1);
        var frame = request.serializeWithHeader(header);
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var bytes = new byte[frame.remaining()];
            frame.get(bytes);
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(bytes.length);
            out.write(bytes);
            var in = new DataInputStream(socket.getInputStream());
            var body = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            return ((ApiVersionsResponse) AbstractResponse.parseResponse(body, header))
                    .data()
                    .apiKeys();
        }
    }
}
