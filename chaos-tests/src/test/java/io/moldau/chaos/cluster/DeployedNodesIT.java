package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs three nodes with a container-style configuration: underscores in host names, mutual TLS
/// from Kafka's settings, and the StatefulSet's probes and preStop hook.
@Timeout(400)
@Tag(Tier.FULL)
class DeployedNodesIT {
    private static final int NODES = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir Path directory;
    private final List<Integer> clusterPorts = freePorts();
    private final List<Integer> adminPorts = freePorts();
    private final ClusterProcess cluster = new ClusterProcess();
    private final List<Process> tools = new ArrayList<>();
    private final CountDownLatch metricsPushed = new CountDownLatch(1);
    private HttpServer collector;

    private static List<Integer> freePorts() {
        return Stream.generate(AcceptanceSupport::freePort).limit(NODES).toList();
    }

    @AfterEach
    void stop() {
        tools.forEach(Process::destroyForcibly);
        cluster.kill();
        collector.stop(0);
    }

    private Map<String, String> environment() {
        return Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "MOLDAU_JVM_OPTS",
                "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + directory.resolve("hosts"));
    }

    private void prepare() throws Exception {
        collector =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext(
                "/v1/metrics",
                exchange -> {
                    exchange.getRequestBody().readAllBytes();
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                    metricsPushed.countDown();
                });
        collector.start();
        Files.writeString(
                directory.resolve("hosts"),
                "127.0.0.1 localhost kafka_0 kafka_1 kafka_2 otel_1 other_1\n");
        var authority = new TestCertificateAuthority(directory.resolve("certificates"));
        var join =
                IntStream.range(0, NODES)
                        .mapToObj(i -> "kafka_" + i + ":" + clusterPorts.get(i))
                        .collect(Collectors.joining(","));
        for (int i = 0; i < NODES; i++) {
            var host = "kafka_" + i;
            var keyStore =
                    Files.writeString(directory.resolve(host + ".pem"), authority.issueFor(host));
            int port = AcceptanceSupport.freePort();
            var listeners =
                    "PLAINTEXT://"
                            + host
                            + ":"
                            + port
                            + ",SSL://"
                            + host
                            + ":"
                            + AcceptanceSupport.freePort();
            cluster.add(
                    Launch.bare(
                                    AcceptanceSupport.executable(),
                                    directory.resolve(host),
                                    port,
                                    environment())
                            .withOverrides(
                                    "log.dirs=data",
                                    "listeners=" + listeners,
                                    "advertised.listeners=" + listeners,
                                    "cluster.listen=" + host + ":" + clusterPorts.get(i),
                                    "cluster.join=" + join,
                                    "admin.listen=" + host + ":" + adminPorts.get(i),
                                    "security.inter.broker.protocol=SSL",
                                    "ssl.client.auth=required",
                                    "ssl.keystore.type=PEM",
                                    "ssl.keystore.location=" + keyStore,
                                    "ssl.truststore.type=PEM",
                                    "ssl.truststore.location=" + authority.trusted(),
                                    "otel.metric.export.interval=2000",
                                    "otel.exporter.otlp.endpoint=http://otel_1:"
                                            + collector.getAddress().getPort()));
        }
    }

    @Test
    void nodesFormAClusterAndStopOnlyWhenSafe() throws Exception {
        prepare();

        // A node that is waiting for its peers is live but not ready, and may stop immediately.
        cluster.node(1).launch();
        awaitStatus(0, "/livez", 200);
        assertThat(status(0, "/readyz")).isEqualTo(503);
        assertThat(preStop(0).waitFor(30, TimeUnit.SECONDS)).isTrue();

        cluster.nodes().subList(1, NODES).forEach(BrokerProcess::launch);
        IntStream.range(0, NODES).forEach(i -> awaitStatus(i, "/readyz", 200));
        assertThat(metricsPushed.await(1, TimeUnit.MINUTES)).isTrue();
        var bootstrap = "kafka_0:" + cluster.node(1).port();
        var tool =
                start(
                        AcceptanceSupport.executable().toString(),
                        "clients",
                        "--bootstrap-server",
                        bootstrap);
        var output = tool.inputReader().lines().toList();
        assertThat(tool.waitFor()).as(output.toString()).isZero();

        // While one node is down, the hook blocks the shutdown of the next.
        assertThat(cluster.node(3).stop()).isZero();
        awaitStatus(1, "/safe-to-stop", 503);
        var hook = preStop(1);
        assertThat(hook.waitFor(2, TimeUnit.SECONDS)).isFalse();
        cluster.node(3).start();
        assertThat(hook.waitFor(2, TimeUnit.MINUTES)).isTrue();
        assertThat(hook.exitValue()).isZero();
        assertThat(status(1, "/safe-to-stop")).isEqualTo(200);

        // Host name verification also applies to names with an underscore.
        var misnamed =
                cluster.add(
                        Launch.bare(
                                        AcceptanceSupport.executable(),
                                        directory.resolve("misnamed"),
                                        0,
                                        environment())
                                .withOverrides(
                                        "log.dirs=data",
                                        "listeners=PLAINTEXT://127.0.0.1:0",
                                        "admin.listen=none",
                                        "cluster.listen=127.0.0.1:" + AcceptanceSupport.freePort(),
                                        "cluster.join=other_1:" + clusterPorts.getFirst(),
                                        "cluster.tls.certificate=../certificates/node.crt",
                                        "cluster.tls.key=../certificates/node.key",
                                        "cluster.tls.trusted=../certificates/ca.pem"));
        misnamed.launch();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(misnamed.logText()).contains("names [kafka_0], not other_1"));
    }

    /// Starts the manifest's preStop command against the node's admin port.
    private Process preStop(int index) throws IOException {
        var manifest =
                Files.readString(
                        AcceptanceSupport.checkout().resolve("deploy/kubernetes/moldau.yaml"));
        int begin = manifest.indexOf("- |\n", manifest.indexOf("preStop:")) + "- |\n".length();
        var script = manifest.substring(begin, manifest.indexOf("- wait-until-safe"));
        return start(
                "bash", "-c", script, "wait-until-safe", adminPorts.get(index).toString(), "300");
    }

    private Process start(String... command) throws IOException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment());
        tools.add(builder.start());
        return tools.getLast();
    }

    private void awaitStatus(int index, String path, int expected) {
        await(path)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> status(index, path), status -> status == expected);
    }

    private int status(int index, String path) throws IOException {
        var address = URI.create("http://127.0.0.1:" + adminPorts.get(index) + path);
        var connection = (HttpURLConnection) address.toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
