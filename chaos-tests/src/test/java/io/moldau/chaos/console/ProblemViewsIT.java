package io.moldau.chaos.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.ProblemKind;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.admin.ProblemReader;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster with an offline partition, expiring certificates and a link whose source has stopped.
@Tag(Tier.FULL)
class ProblemViewsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir static Path directory;
    private static InProcessNodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = TestNodes.withApi(directory, 3, TestNodes.expiringCertificate(directory));
        try (var source = TestNodes.standalone(directory.resolve("source"));
                var admin = nodes.clients().admin()) {
            run(ExitStatus.OK, "cluster health --wait 120");
            admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(3))))).all().get();
            source.commands().run("topics create copied");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            run(ExitStatus.OK, "link create old --from " + source.bootstrap()));
            // The copy is the only topic that has a replica less after the kill.
            run(ExitStatus.OK, "link status old --wait");
        }
        nodes.kill(3);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String run(int status, String line) {
        var bytes = new ByteArrayOutputStream();
        var out = TestCommands.printingTo(bytes);
        var session = new CliSession(InputStream.nullInputStream(), out, out, false);
        int actual = Main.run(session, (line + " -b " + nodes.bootstrap()).split(" ", -1));
        assertThat(actual).as(bytes.toString(UTF_8)).isEqualTo(status);
        return bytes.toString(UTF_8);
    }

    private static List<Problem> overview() {
        var problems = nodes.api(2).call(ApiRoutes.OVERVIEW, new Empty()).problems();
        assertThat(problems)
                .extracting(Problem::kind)
                .contains("offline_partitions", "certificate_expiring", "link_failing");
        return problems;
    }

    private static List<Problem> causes() {
        var problems = overview();
        assertThat(problems).filteredOn(Problem::isConsequence).hasSize(1);
        return problems.stream().filter(problem -> !problem.isConsequence()).toList();
    }

    @Test
    void healthAndTopShowTheProblemsOfTheApi() {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    var messages = causes().stream().map(Problem::message).toList();

                    var health = run(ExitStatus.UNAVAILABLE, "cluster health");
                    var top =
                            run(
                                    ExitStatus.OK,
                                    "top --seconds 0.01 --admin "
                                            + nodes.node(1).adminUrl().orElseThrow());

                    assertThat(health).containsSubsequence(messages);
                    assertThat(top.lines().filter(line -> line.startsWith("! ")))
                            .map(line -> line.substring(2))
                            .isEqualTo(messages);
                });
    }

    @Test
    void theKafkaProtocolShowsTheProblemsThatDecideTheExitStatus() {
        var settings = new Properties();
        settings.put("bootstrap.servers", nodes.bootstrap());
        try (var admin = Admin.create(settings)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(overview())
                                    .filteredOn(problem ->
                                            ProblemKind.of(problem).orElseThrow().health
                                                    != ProblemKind.Health.HEALTHY)
                                    .isEqualTo(new ProblemReader(admin, settings).fromProtocol()));
        }
    }

    @Test
    void theConsoleShowsTheProblemsOfTheApi() {
        var script = BrowserScript.named("problems.js");
        var console = URI.create(nodes.node(1).adminUrl().orElseThrow());
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    var expected = causes();

                    assertThat(script.run(console, _ -> {}))
                            .zipSatisfy(
                                    expected,
                                    (line, problem) ->
                                            assertThat(line).contains(problem.message()));
                });
    }
}
