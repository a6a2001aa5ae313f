package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the options of `moldau dev` that tests in other languages use.
@Tag(Tier.FULL)
class DevForTestsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir Path directory;

    private final List<Process> processes = new ArrayList<>();

    private Process launch(String options) throws IOException {
        return launch("json", options);
    }

    private Process launch(String format, String options) throws IOException {
        var command = new ArrayList<>(List.of(AcceptanceSupport.executable().toString()));
        command.addAll(List.of("dev --format %s %s".formatted(format, options).split(" ", -1)));
        var builder =
                new ProcessBuilder(command)
                        .redirectError(directory.resolve("log-" + processes.size()).toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        processes.add(builder.start());
        return processes.getLast();
    }

    private static JsonNode ready(Process process) throws IOException {
        return new ObjectMapper().readTree(process.inputReader().readLine());
    }

    private static int awaitExit(Process process) throws InterruptedException {
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    /// Returns the status and the body.
    private static String request(String method, String url) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var request =
                    HttpRequest.newBuilder(URI.create(url))
                            .method(method, HttpRequest.BodyPublishers.noBody());
            var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (var process : processes) {
            process.toHandle().destroy();
            awaitExit(process);
        }
    }

    @Test
    void fourEphemeralClustersRunTogetherUntilTheirInputCloses() throws Exception {
        for (int i = 0; i < 4; i++) {
            launch("--ephemeral -n 3");
        }
        var clusters = new ArrayList<JsonNode>();
        for (var process : processes) {
            clusters.add(ready(process));
            try (var view = new ClusterView(clusters.getLast().get("bootstrapServers").asText())) {
                view.awaitNodes(3);
            }
        }
        assertThat(clusters)
                .allMatch(cluster -> cluster.get("controlUrl").isNull())
                .flatMap(
                        cluster -> List.of(cluster.get("bootstrapServers").asText().split(",", -1)))
                .hasSize(12)
                .doesNotHaveDuplicates();

        for (var process : processes) {
            process.getOutputStream().close();

            assertThat(awaitExit(process)).isZero();
            assertThat(process.inputReader().readLine()).isNull();
        }
        assertThat(clusters)
                .allSatisfy(cluster ->
                        assertThat(Path.of(cluster.get("dataDirectory").asText())).doesNotExist());
    }

    @Test
    void killedCommandLeavesNoNodeAndNoFile() throws Exception {
        var process = launch("--ephemeral --faults -n 1");
        var cluster = ready(process);
        assertThat(request("POST", cluster.get("controlUrl").asText() + "/nodes/pause?node=1"))
                .startsWith("200")
                .contains("paused");
        var descendants = process.descendants().toList();

        process.toHandle().destroyForcibly();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(descendants)
                            .isNotEmpty()
                            .noneMatch(child -> child.info().command().isPresent());
                    assertThat(Path.of(cluster.get("dataDirectory").asText())).doesNotExist();
                });
    }

    @Test
    void controlEndpointRejectsInvalidRequests() throws Exception {
        var url = ready(launch("--ephemeral --faults -n 1")).get("controlUrl").asText();
        var withoutSecret = url.substring(0, url.lastIndexOf('/'));

        assertThat(request("POST", withoutSecret + "/nodes/kill?node=1"))
                .startsWith("404")
                .doesNotContain(url);
        assertThat(request("GET", url + "/nodes/kill?node=1"))
                .startsWith("404")
                .contains("POST /nodes/kill");
        assertThat(request("POST", url + "/requests/drop-response?api=Fetch&topics=a"))
                .startsWith("400")
                .contains("no parameter topics");
        assertThat(request("GET", url + "/wait/stable?group=a&timeoutMs=1"))
                .startsWith("409")
                .contains("does not exist");
        assertThat(request("GET", url + "/status")).startsWith("200").contains("running");
    }

    @Test
    void theBannerOfAnEphemeralClusterHasOneLineForEachFact() throws Exception {
        var process = launch("text", "--ephemeral -n 1");

        assertThat(process.inputReader().readLine()).startsWith("Moldau").doesNotContain("clients");
    }

    @Test
    void dataOutlivesTheCommandWithoutEphemeral() throws Exception {
        var options =
                "-n 1 --override admin.listen=none --port %s --data %s"
                        .formatted(new DevProcess(directory).port(), directory.resolve("data"));
        var withFaults = launch("--faults " + options);
        var first = ready(withFaults);
        assertThat(request("POST", first.get("controlUrl").asText() + "/topics?topic=orders"))
                .startsWith("200");
        withFaults.toHandle().destroy();
        assertThat(awaitExit(withFaults)).isZero();

        var second = ready(launch(options));

        assertThat(second.get("bootstrapServers")).isEqualTo(first.get("bootstrapServers"));
        assertThat(second.get("controlUrl").isNull()).isTrue();
        assertThat(directory.resolve("data/node-1/orders-0")).isDirectory();
    }

    @Test
    void invalidSettingOfANodeIsReported() throws Exception {
        var process = launch("--ephemeral --faults -n 1 --override num.partitions=many");

        assertThat(awaitExit(process)).isEqualTo(3);
        assertThat(directory.resolve("log-0")).content().contains("moldau: ", "num.partitions");
    }
}
