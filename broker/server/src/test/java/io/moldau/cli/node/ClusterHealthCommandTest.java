package io.moldau.cli.node;

import static io.moldau.cli.TestCommands.printingTo;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.TestNodes;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterHealthCommandTest {
    @TempDir Path directory;

    private record Result(int status, String output) {}

    private static Result run(KraftNodes nodes, String line) {
        var bytes = new ByteArrayOutputStream();
        var out = printingTo(bytes);
        var session = new CliSession(InputStream.nullInputStream(), out, out, false);
        int status = Main.run(session, (line + " -b " + nodes.clientAddress(1)).split(" ", -1));
        return new Result(status, bytes.toString(UTF_8));
    }

    private static void awaitHealth(KraftNodes nodes, int status, String... texts) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    var result = run(nodes, "cluster health --format json");
                    assertThat(result.output()).contains(texts);
                    assertThat(result.status()).isEqualTo(status);
                });
    }

    @Test
    void aSingleNodeIsHealthy() {
        try (var node = TestNodes.standalone(directory)) {
            node.commands().run("topics create orders");

            assertThat(node.commands().run("cluster health --wait 10"))
                    .startsWith("The cluster is healthy.");
        }
    }

    @Test
    @Tag(Tier.FULL)
    void aBrokerThatClientsCannotReachDegradesTheCluster() {
        try (var nodes = new KraftNodes(directory)) {
            nodes.configure(1, "broker,controller", nodes.voters(1));
            nodes.configure(
                    2,
                    "broker",
                    nodes.voters(1),
                    "cluster.listen=" + nodes.controllerAddress(2),
                    "advertised.listeners=PLAINTEXT://" + nodes.clientAddress(3));

            nodes.start(1, 2);

            awaitHealth(nodes, ExitStatus.DEGRADED, "unresponsive-nodes", "Node 2");
        }
    }

    @Test
    @Tag(Tier.FULL)
    void theExitStatusFollowsTheClustersState() {
        try (var nodes = new KraftNodes(directory)) {
            IntStream.of(1, 2, 3)
                    .forEach(id -> nodes.configure(id, "broker,controller", nodes.voters(1, 2, 3)));
            nodes.start(1, 2, 3);
            run(nodes, "topics create orders --partitions 3 --replication-factor 3");
            awaitHealth(nodes, ExitStatus.OK, "\"status\":\"healthy\"");

            nodes.stop(3);
            awaitHealth(
                    nodes,
                    ExitStatus.DEGRADED,
                    "fenced-nodes",
                    "under-replicated-partitions",
                    "orders-2");

            run(nodes, "configs set topic orders min.insync.replicas=3");
            awaitHealth(
                    nodes,
                    ExitStatus.UNAVAILABLE,
                    "under-min-isr-partitions",
                    "under-replicated-partitions");

            nodes.start(3);
            assertThat(run(nodes, "cluster health --wait 60").status()).isZero();

            nodes.stop(3);
            nodes.stop(2);
            awaitHealth(nodes, ExitStatus.UNAVAILABLE, "\"check\":\"controller\"");
        }
    }
}
