package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsPartialSuccess;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that exports its metrics to an OpenTelemetry collector.
class MetricsPushTest {
    @TempDir Path directory;

    /// The latest received metrics, by name.
    private final Map<String, Metric> received = new ConcurrentHashMap<>();

    private volatile byte[] response = {};
    private final AtomicInteger requests = new AtomicInteger();

    private HttpServer collector = startCollector(FreePorts.next());

    @AfterEach
    void stop() {
        collector.stop(0);
    }

    private HttpServer startCollector(int port) {
        try {
            var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            var server = HttpServer.create(at, 0);
            server.createContext("/v1/metrics", this::handleExport);
            server.start();
            return server;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void handleExport(HttpExchange exchange) throws IOException {
        try (exchange;
                var body = new GZIPInputStream(exchange.getRequestBody())) {
            var request = ExportMetricsServiceRequest.parseFrom(body);
            boolean authenticated =
                    "Basic a+b=".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            if (authenticated) {
                request.getResourceMetricsList().stream()
                        .flatMap(resource -> resource.getScopeMetricsList().stream())
                        .flatMap(scope -> scope.getMetricsList().stream())
                        .forEach(metric -> received.put(metric.getName(), metric));
            }
            var responseBody = response;
            exchange.sendResponseHeaders(
                    authenticated ? 200 : 401, responseBody.length == 0 ? -1 : responseBody.length);
            exchange.getResponseBody().write(responseBody);
            requests.incrementAndGet();
        }
    }

    private InProcessNodes node() throws Exception {
        return TestNodes.monitored(
                directory,
                Clock.system(),
                Map.of(
                        "otel.exporter.otlp.endpoint",
                        "http://127.0.0.1:" + collector.getAddress().getPort(),
                        "otel.exporter.otlp.headers",
                        "authorization=Basic%20a+b%3D",
                        "otel.metric.export.interval",
                        "100"));
    }

    /// Returns the names of the metrics that have a value in `/metrics`.
    private static Set<String> scrapedNames(InProcessNodes node) throws IOException {
        var lines = node.metrics();
        var values =
                lines.stream()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> line.split("[{ ]", 2)[0])
                        .collect(Collectors.toSet());
        return lines.stream()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.split(" ", 4)[2])
                .filter(name -> values.contains(name) || values.contains(name + "_count"))
                .map(name -> name.replaceAll("_total$", ""))
                .collect(Collectors.toSet());
    }

    @Test
    void exportsEveryMetricOfTheScrapeEndpoint() throws Exception {
        try (var node = node()) {
            node.commands().output("topics", "create", "orders", "-p", "1");
            AgedRecords.produce(node, "orders", 0, false);
            node.clients().commit("billing", "orders", 5);
            var scraped = scrapedNames(node);

            await().untilAsserted(() -> assertThat(received.keySet()).containsAll(scraped));

            assertThat(received.get("kafka_consumergroup_lag").getGauge().getDataPoints(0))
                    .matches(lag -> lag.getAsDouble() == 5 && lag.getAttributesCount() == 3);
            assertThat(received.get("kafka_server_brokertopicmetrics_messagesin").getSum())
                    .matches(records -> records.getIsMonotonic());
            assertThat(received.get("moldau_request_seconds").getHistogram().getDataPoints(0))
                    .matches(times ->
                            times.getBucketCountsCount() == times.getExplicitBoundsCount() + 1);
        }
    }

    @Test
    void logsAPartialSuccessOnce() throws Exception {
        var partial =
                ExportMetricsPartialSuccess.newBuilder()
                        .setRejectedDataPoints(7)
                        .setErrorMessage("too-many-series");
        response =
                ExportMetricsServiceResponse.newBuilder()
                        .setPartialSuccess(partial)
                        .build()
                        .toByteArray();
        var stderr = System.err;
        var log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));

        try (var _ = node()) {
            await().until(() -> requests.get() > 3);
        } finally {
            System.setErr(stderr);
        }

        assertThat(log.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("partial success")
                .contains("rejectedDataPoints=7", "too-many-series");
    }

    @Test
    void logsAFailedExportOnceAndResumes() throws Exception {
        int port = collector.getAddress().getPort();
        collector.stop(0);
        var stderr = System.err;
        var log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try (var node = node()) {
            await().until(() ->
                    log.toString(StandardCharsets.UTF_8).contains("OTLP export failed"));
            node.commands()
                    .output(
                            "topics", "create", "orders", "-p",
                            "1"); // The node retries in the meantime.

            collector = startCollector(port);

            await().untilAsserted(() -> assertThat(received).containsKey("kafka_brokers"));
        } finally {
            System.setErr(stderr);
        }
        assertThat(log.toString(StandardCharsets.UTF_8)).containsOnlyOnce("OTLP export failed");
    }
}
