package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.env.Clock;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MixedGroupTest {
    @TempDir Path directory;

    private static KafkaConsumer<String, String> member(InProcessNodes node, String protocol) {
        var member =
                TestClients.of(node.bootstrap())
                        .with(Map.of("group.id", "billing", "group.protocol", protocol))
                        .consumer();
        member.subscribe(List.of("orders"));
        await().until(() -> {
            member.poll(Duration.ofMillis(50));
            return member.groupMetadata().generationId() > 0;
        });
        return member;
    }

    @Test
    void describeShowsTheProgressOfAProtocolMigration() throws Exception {
        var noInitialDelay = Map.of("group.initial.rebalance.delay.ms", "0");
        try (var node = TestNodes.monitored(directory, Clock.system(), noInitialDelay)) {
            node.commands().output("topics", "create", "orders", "-p", "2");
            try (var classicMember = member(node, "classic")) {
                assertThat(node.commands().output("groups", "describe", "billing"))
                        .contains("Classic, Stable, 1 member\n");

                try (var consumerMember = member(node, "consumer")) {
                    assertThat(node.commands().output("groups", "describe", "billing"))
                            .containsPattern("Consumer, \\w+, 2 members, 1 of them classic\n");
                    assertThat(consumerMember.groupMetadata().generationId())
                            .isGreaterThan(classicMember.groupMetadata().generationId());
                }
            }
        }
    }
}
