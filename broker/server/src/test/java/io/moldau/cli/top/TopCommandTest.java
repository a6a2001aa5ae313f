package io.moldau.cli.top;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.text.ControlCharacters;
import io.moldau.broker.text.Json;
import io.moldau.cli.AgedRecords;
import io.moldau.cli.CommandResult;
import io.moldau.cli.admin.ProblemReader;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicCollection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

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
    void showsNamesWithAnyControlCharacter() throws Exception {
        var name = new StringBuilder("a\r\"}\\,=\u2028\u202e\u007f\u0085");
        IntStream.range(0, ' ').forEach(name::appendCodePoint);
        name.append("z"); // The client trims its id.
        var shown = ControlCharacters.replace(name.toString());
        try (var node = TestNodes.monitored(directory);
                var admin =
                        Admin.create(
                                Map.of(
                                        "bootstrap.servers",
                                        node.bootstrap(),
                                        "client.id",
                                        "c" + name))) {
            AgedRecords.produce(node, "orders", 0, false);
            node.clients().commit(name.toString(), "orders", 4);
            admin.listTopics().names().get();

            assertThat(node.commands().output("top", "--seconds", "0.1"))
                    .containsPattern("\n" + Pattern.quote(shown) + " +0/s +6 ")
                    .doesNotContain("Cannot read", "not shown");
            assertThat(node.commands().output("top", "--seconds", "0.1", "--format", "json"))
                    .contains("{\"group\":" + Json.of(name.toString()) + ",");
            assertThat(node.commands().output("clients", "--seconds", "0.1")).contains("c" + shown);
            for (var line : List.of("groups list", "cluster health", "cluster check")) {
                assertThat(CommandResult.of(line + " -b " + node.bootstrap()).text())
                        .doesNotContain("Exception", "\r", "\u001b");
            }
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
    @Tag(Tier.FULL)
    void keepsThePartitionCountsWhileTopicsCannotBeDescribed() throws Exception {
        try (var nodes = TestNodes.withApi(directory, 3, Map.of())) {
            nodes.clients().createTopic(new NewTopic("away", Map.of(0, List.of(2), 1, List.of(3))));
            await().until(() -> nodes.node(1).image().topic("away") != null);
            nodes.kill(2);
            nodes.kill(3);
            var address = InProcessNodes.address(nodes.node(1));
            var command = new Scraping();
            new CommandLine(command)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .parseArgs("-b", address);

            try (var admin = new FailingAdmin(address);
                    var scraper = command.scraper(admin)) {
                await().atMost(1, TimeUnit.MINUTES)
                        .ignoreExceptions()
                        .until(() -> scraper.scrape().partitionCounts().containsKey("away"));
                admin.failsDescriptions = true;

                assertThat(scraper.scrape().partitionCounts()).containsEntry("away", 2);
            }
        }
    }

    @Test
    void saysThatTheProblemsAreOldWhileTheirReadHangs() throws Exception {
        try (var node = TestNodes.monitored(directory)) {
            var command = new Scraping();
            new CommandLine(command)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .parseArgs("-b", node.bootstrap());

            try (var admin = new FailingAdmin(node.bootstrap());
                    var scraper = command.scraper(admin)) {
                var first = scraper.scrape();
                admin.hangsOnTheQuorum = true;

                assertThat(TopScreen.text(TopSnapshot.between(first, scraper.scrape())))
                        .contains("The list of problems is not current")
                        .doesNotContain("No problems detected.");
            }
        }
    }

    /// Creates a scraper as `top` does.
    private static final class Scraping extends DiagnosticsCommand {
        ClusterMetricsScraper scraper(Admin admin) {
            var problems = new ProblemReader(admin, client().properties(Map.of()));
            return new ClusterMetricsScraper(admin, diagnostics(admin), problems);
        }

        @Override
        protected void run(Admin admin) {}
    }

    private static final class FailingAdmin extends ForwardingAdmin {
        volatile boolean failsDescriptions;
        volatile boolean hangsOnTheQuorum;

        FailingAdmin(String address) {
            super(Map.of("bootstrap.servers", address));
        }

        @Override
        public DescribeTopicsResult describeTopics(
                TopicCollection topics, DescribeTopicsOptions options) {
            return super.describeTopics(
                    failsDescriptions ? TopicCollection.ofTopicNames(List.of("missing")) : topics,
                    options);
        }

        /// Hangs until the scraper is closed.
        @Override
        public DescribeMetadataQuorumResult describeMetadataQuorum(
                DescribeMetadataQuorumOptions options) {
            while (hangsOnTheQuorum && !Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            return super.describeMetadataQuorum(options);
        }

        @Override
        public void close() {
            close(Duration.ZERO);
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
