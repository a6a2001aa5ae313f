package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The name of a dead node stops resolving, as that of a deleted pod does in Kubernetes.
@Timeout(400)
@Tag(Tier.FULL)
class UnresolvableNodeIT {
    private static final int NODES = 3;
    private static final int LOG_CHARS_MAX = 60_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SUMMARY = "suppressed repeated log events";
    private static final String FAILED_LOOKUP = "Unable to resolve host n2.test";

    @TempDir Path directory;
    private final ClusterProcess cluster = new ClusterProcess();

    @AfterEach
    void stop() {
        cluster.kill();
    }

    private void writeHosts(String lastNode) throws IOException {
        Files.writeString(
                directory.resolve("hosts"), "127.0.0.1 localhost n0.test n1.test\n" + lastNode);
    }

    private void startNodes() {
        var ports = Stream.generate(AcceptanceSupport::freePort).limit(NODES).toList();
        var addresses =
                IntStream.range(0, NODES).mapToObj(i -> "n" + i + ".test:" + ports.get(i)).toList();
        var environment =
                BrokerProcess.jvmEnvironment(
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + directory.resolve("hosts"));
        for (int i = 0; i < NODES; i++) {
            int port = AcceptanceSupport.freePort();
            var home = directory.resolve("n" + i);
            cluster.add(
                    Launch.bare(AcceptanceSupport.executable(), home, port, environment)
                            .withOverrides(
                                    "node.id=" + i,
                                    "log.dirs=data",
                                    "listeners=PLAINTEXT://127.0.0.1:" + port,
                                    "admin.listen=none",
                                    "cluster.listen=" + addresses.get(i),
                                    "cluster.join=" + String.join(",", addresses)));
        }
        cluster.start();
    }

    /// Only the controller logs the event, and each start of a node has a new log.
    private static long unfencingsLoggedBy(List<BrokerProcess> processes) {
        return processes.stream()
                .flatMap(node -> node.logText().lines())
                .filter(line -> line.contains("node unfenced nodeId=2"))
                .count();
    }

    /// A follower calls the dead node only in an election, which the pause of its peer causes.
    private static void awaitFailedLookup(BrokerProcess node, BrokerProcess peer) {
        peer.pause();
        try {
            await().atMost(TIMEOUT).until(() -> node.logText().contains(FAILED_LOOKUP));
        } finally {
            peer.resume();
        }
    }

    @Test
    void theOtherNodesLogLittleAndTheNodeRejoinsAtAnotherAddress() throws IOException {
        writeHosts("127.0.0.1 n2.test\n");
        startNodes();
        await().atMost(TIMEOUT).until(() -> unfencingsLoggedBy(cluster.nodes()) > 0);

        cluster.nodes().getLast().kill();
        writeHosts("");

        var others = cluster.nodes().subList(0, 2);
        awaitFailedLookup(others.getFirst(), others.getLast());
        awaitFailedLookup(others.getLast(), others.getFirst());
        for (var node : others) {
            var log =
                    await().atMost(TIMEOUT)
                            .until(
                                    node::logText,
                                    text ->
                                            text.contains(SUMMARY)
                                                    || text.length() > LOG_CHARS_MAX);
            assertThat(log.length()).isLessThanOrEqualTo(LOG_CHARS_MAX);
            assertThat(log).containsPattern(SUMMARY + " count=.*" + FAILED_LOOKUP);
        }

        long before = unfencingsLoggedBy(others);
        Prerequisites.requireLoopback("127.0.0.2");
        writeHosts("127.0.0.2 n2.test\n");
        cluster.nodes().getLast().start();
        await().atMost(TIMEOUT).until(() -> unfencingsLoggedBy(cluster.nodes()) > before);
    }
}
