package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.testing.TestClients;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExplainGroupCommandTest {
    @TempDir Path directory;

    private static KafkaConsumer<String, String> member(InProcessNodes node, String name) {
        var member =
                TestClients.of(node.bootstrap())
                        .with(
                                Map.of(
                                        "group.id",
                                        "billing",
                                        "group.protocol",
                                        "consumer",
                                        "client.id",
                                        name))
                        .consumer();
        member.subscribe(List.of("orders"));
        await().until(() -> {
            member.poll(Duration.ofMillis(50));
            return !member.groupMetadata().memberId().isEmpty()
                    && member.groupMetadata().generationId() > 0;
        });
        return member;
    }

    @Test
    void theRebalancesSurviveTheLossOfTheCoordinatorButNotTheDeletionOfTheGroup() throws Exception {
        try (var nodes = TestNodes.withApi(directory, 3, Map.of());
                var admin = nodes.clients().admin()) {
            nodes.clients().createTopic(new NewTopic("orders", 1, (short) 3));
            member(nodes, "anne").close();
            int coordinator = GroupsCommand.describe(admin, "billing").coordinator().id();
            int survivor = coordinator % 3 + 1;
            var commands = new TestCommands(InProcessNodes.address(nodes.node(survivor)));
            await().untilAsserted(() ->
                    assertThat(commands.output("groups", "explain", "billing"))
                            .containsPattern("client anne [^\n]* left"));
            nodes.clients().commit("billing", "orders", 0); // Follows the copy of the rebalance.

            nodes.kill(coordinator);

            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(commands.output("groups", "explain", "billing"))
                                    .containsOnlyOnce("joined")
                                    .containsPattern("client anne [^\n]* left"));
            commands.output("groups", "delete", "billing");
            nodes.clients(survivor).commit("billing", "orders", 0);
            assertThat(commands.output("groups", "explain", "billing")).doesNotContain("anne");
        }
    }

    @Test
    void followPrintsEachNewRebalanceOnce() throws Exception {
        try (var node = TestNodes.monitored(directory);
                var out = new ByteArrayOutputStream();
                var print = new PrintStream(out, true, StandardCharsets.UTF_8)) {
            node.commands().output("topics", "create", "orders", "-p", "2");
            try (var anne = member(node, "anne")) {
                var session =
                        new CliSession(new ByteArrayInputStream(new byte[0]), print, print, false);
                var line =
                        new String[] {
                            "groups", "explain", "billing", "--follow", "-b", node.bootstrap()
                        };
                var command = Thread.ofPlatform().start(() -> Main.run(session, line));
                await().until(() -> out.toString(StandardCharsets.UTF_8).contains("client anne"));

                member(node, "bert").close();

                await().untilAsserted(() ->
                        assertThat(out.toString(StandardCharsets.UTF_8))
                                .containsPattern("client bert [^\n]* joined")
                                .containsPattern("client bert [^\n]* left")
                                .containsOnlyOnce("client anne"));
                command.interrupt();
                command.join();
                assertThat(anne.groupMetadata().groupId()).isEqualTo("billing");
            }
        }
    }
}
