package io.moldau.chaos.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Prerequisites;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/// Runs the installed Prometheus with the configuration and alert rules of `deploy/monitoring`, but
/// with shorter intervals and `for` durations.
final class PrometheusProcess implements AutoCloseable {
    private static final String PROGRAM = "prometheus";
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final String SCRAPE_COUNT_QUERY = "sum_over_time(up{job=\"moldau\"}[1h])";
    private static final Pattern LISTENING_LINE =
            Pattern.compile("\"Listening on\" address=127\\.0\\.0\\.1:(\\d+)");
    private static final Pattern ALERT = Pattern.compile("\"alertname\":\"(\\w+)\"");
    private static final Pattern VALUE = Pattern.compile("\"value\":\\[[0-9.]+,\"([^\"]+)\"]");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Set<String> expected = new TreeSet<>();
    private final int nodeCount;
    private final Process process;
    private final int port;
    private long trackingStartNanos;

    /// Starts Prometheus. Skips the test if it is not installed.
    ///
    /// @param addresses the nodes' admin endpoints, as HOST:PORT
    PrometheusProcess(Path home, Collection<String> addresses) throws IOException {
        assumeInstalled();
        nodeCount = addresses.size();
        Files.createDirectories(AcceptanceSupport.cleanDirectory(home));
        var deployed = AcceptanceSupport.checkout().resolve("deploy/monitoring");
        var targets = addresses.stream().collect(Collectors.joining("\", \"", "[\"", "\"]"));
        var settings =
                Files.readString(deployed.resolve("prometheus.yml"))
                        .replaceAll("_interval: \\w+", "_interval: 1s")
                        .replaceAll("targets: .*", "targets: " + targets);
        Files.writeString(home.resolve("prometheus.yml"), settings);
        // A node in this JVM reports the JVM's start time, which can be hours ago.
        long uptimeS = ManagementFactory.getRuntimeMXBean().getUptime() / 1_000;
        var rules =
                Files.readString(deployed.resolve("moldau-alerts.yml"))
                        .replace(
                                "process_start_time_seconds <",
                                "process_start_time_seconds - %s <".formatted(uptimeS));
        Files.writeString(
                home.resolve("moldau-alerts.yml"), rules.replaceAll("for: \\w+", "for: 4s"));
        // Warm up the endpoints: the first scrape loads many classes and would exceed the scrape
        // timeout.
        // A node responds to clients slightly before it serves its metrics.
        addresses.forEach(node ->
                await().atMost(Duration.ofMinutes(1))
                        .ignoreException(UncheckedIOException.class)
                        .untilAsserted(() -> get("http://" + node + "/metrics")));
        process =
                new ProcessBuilder(
                                PROGRAM,
                                "--config.file=prometheus.yml",
                                "--storage.tsdb.path=data",
                                "--web.listen-address=127.0.0.1:0")
                        .directory(home.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(home.resolve("prometheus.log").toFile())
                        .start();
        port = awaitPort(home.resolve("prometheus.log"));
    }

    /// Reads the port from the log. Prometheus selects its own port, because one selected here
    /// could be taken before it binds.
    private int awaitPort(Path log) {
        try {
            await("Prometheus")
                    .atMost(TIMEOUT)
                    .pollInterval(POLL_INTERVAL)
                    .until(() -> Files.readString(log).contains("ready to receive web requests"));
            return LISTENING_LINE
                    .matcher(Files.readString(log))
                    .results()
                    .mapToInt(match -> Integer.parseInt(match.group(1)))
                    .findFirst()
                    .orElseThrow();
        } catch (ConditionTimeoutException | IOException e) {
            process.destroyForcibly();
            throw new IllegalStateException("Prometheus did not start, see " + log, e);
        }
    }

    static void assumeInstalled() {
        boolean installed =
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, PROGRAM)));
        if (!installed) {
            System.out.println("skipped: prometheus is not installed");
        }
        Prerequisites.require(installed, "prometheus is not installed");
    }

    /// Returns the current values of the query, excluding NaN.
    List<Double> values(String query) {
        return VALUE.matcher(query(query))
                .results()
                .map(match -> match.group(1))
                .filter(value -> !"NaN".equals(value))
                .map(value -> Double.parseDouble(value.replace("Inf", "Infinity")))
                .toList();
    }

    private String query(String query) {
        return get(
                "http://127.0.0.1:%s/api/v1/query?query=%s"
                        .formatted(
                                Integer.toString(port),
                                URLEncoder.encode(query, StandardCharsets.UTF_8)));
    }

    private String get(String uri) {
        try {
            var request = HttpRequest.newBuilder(URI.create(uri)).build();
            var response = http.send(request, BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IOException(uri + ": " + response.body());
            }
            return response.body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private Set<String> alertsOf(String query) {
        return ALERT.matcher(query(query))
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Set<String> firing() {
        return alertsOf("ALERTS{alertstate=\"firing\"}");
    }

    /// Waits until all nodes have been scraped and no alert fires, starts tracking alerts, and
    /// asserts that none fires during eight more scrapes.
    ///
    /// Rules are evaluated before the first scrape, so an alert can fire briefly at startup. With
    /// the deployed `for` durations it does not.
    void startTrackingAlerts() {
        awaitScrapes(1);
        await("no other alerts")
                .atMost(TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .untilAsserted(() -> assertThat(firing()).isEmpty());
        trackingStartNanos = System.nanoTime();
        awaitScrapes(8 + values(SCRAPE_COUNT_QUERY).stream().min(Double::compare).orElse(0.0));
        assertNoUnexpectedAlerts();
    }

    /// @param count the number of successful scrapes of each node since the start
    private void awaitScrapes(double count) {
        await("scrapes")
                .atMost(TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() ->
                        values(SCRAPE_COUNT_QUERY).stream()
                                        .filter(scrapes -> scrapes >= count)
                                        .count()
                                == nodeCount);
    }

    /// Asserts that exactly the expected alerts have fired at any time since
    /// [#startTrackingAlerts()].
    void assertNoUnexpectedAlerts() {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - trackingStartNanos);
        assertThat(
                        alertsOf(
                                "count_over_time(ALERTS{alertstate=\"firing\"}[%ss])"
                                        .formatted(seconds)))
                .isEqualTo(expected);
    }

    /// Waits until these alerts fire, and asserts that no unexpected alert has fired.
    void awaitFiring(String... alerts) {
        expected.addAll(List.of(alerts));
        await("alerts")
                .atMost(TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .untilAsserted(() -> assertThat(firing()).contains(alerts));
        assertNoUnexpectedAlerts();
    }

    /// Waits until exactly these alerts are firing.
    void awaitOnly(String... alerts) {
        await("no other alerts")
                .atMost(TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .untilAsserted(() -> assertThat(firing()).containsExactlyInAnyOrder(alerts));
    }

    @Override
    public void close() {
        http.close();
        process.destroy();
        process.onExit().completeOnTimeout(process, 20, TimeUnit.SECONDS).join();
        process.destroyForcibly();
    }
}
