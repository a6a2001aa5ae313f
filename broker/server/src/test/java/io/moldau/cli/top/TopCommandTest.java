package io.moldau.cli.top;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.AgedRecords;
import io.moldau.cli.CommandResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau top` without a terminal.
class TopCommandTest {
    @TempDir Path directory;

    @Test
    void printsTheNodesMetricsOnce() throws Exception {
        try (var node = TestNodes.monitored(directory)) {
            AgedRecords.produce(node, "orders", 0, false);
            node.clients().commit("billing", "orders", 4);

            assertThat(node.commands().output("top", "--seconds", "0.1"))
                    .contains("1 node, ", "controller")
                    .containsPattern("\norders .*\n")
                    .containsPattern("\nbilling +0/s +6 ");
            assertThat(node.commands().output("top", "--seconds", "0.1", "--format", "json"))
                    .startsWith("{\"problems\":[")
                    .contains("{\"group\":\"billing\",\"recordsPerSecond\":0.0,\"lag\":6,");
        }
    }

    @Test
    void listsAllTopicsWithoutAController() {
        try (var nodes = TestNodes.withApi(directory, 3, Map.of())) {
            nodes.clients().createTopic(new NewTopic("away", Map.of(0, List.of(2), 1, List.of(3))));
            nodes.clients()
                    .createTopic(new NewTopic("split", Map.of(0, List.of(1), 1, List.of(2))));
            await().until(() -> nodes.node(1).image().topic("split") != null);
            nodes.kill(2);
            nodes.kill(3);
            var top = "top --seconds 0.1 --format json -b " + InProcessNodes.address(nodes.node(1));

            await().atMost(1, TimeUnit.MINUTES)
                    .untilAsserted(() ->
                            assertThat(CommandResult.of(top).text())
                                    .contains("majority")
                                    .containsPattern("\"topic\":\"away\"[^}]*\"partitions\":2")
                                    .containsPattern("\"topic\":\"split\"[^}]*\"partitions\":2"));
        }
    }

    @Test
    void namesAClientThatKeepsReconnecting() throws Exception {
        try (var node = TestNodes.monitored(directory)) {
            var settings =
                    Map.<String, Object>of(
                            "bootstrap.servers", node.bootstrap(), "client.id", "short-lived");
            var stopped = new AtomicBoolean();
            var client =
                    Thread.startVirtualThread(() -> {
                        while (!stopped.get()) {
                            try (var admin = Admin.create(settings)) {
                                admin.describeCluster()
                                        .clusterId()
                                        .toCompletionStage()
                                        .toCompletableFuture()
                                        .join();
                            }
                        }
                    });
            try {
                await().atMost(1, TimeUnit.MINUTES)
                        .untilAsserted(() ->
                                assertThat(
                                                node.commands()
                                                        .output(
                                                                "top",
                                                                "--seconds",
                                                                "0.6",
                                                                "--format",
                                                                "json"))
                                        .containsPattern(
                                                "\\{\"clientId\":\"short-lived\",\"node\":1,\"threadPercent\":[0-9.]+,"
                                                        + "\"sharePercent\":[1-9][0-9.]*,\"memoryBytes\":\\d+,"
                                                        + "\"host\":\"127.0.0.1\",\"principal\":\"User:ANONYMOUS\""));
            } finally {
                stopped.set(true);
                client.join();
            }
        }
    }
}
