package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.Main;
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
