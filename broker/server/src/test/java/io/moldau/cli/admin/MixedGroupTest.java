package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.MonitoredNodeFixture;
import io.moldau.env.Clock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MixedGroupTest {
    @TempDir Path directory;

    private static KafkaConsumer<String, String> member(
            MonitoredNodeFixture node, String protocol) {
        var member =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                node.broker(),
                                "group.id",
                                "billing",
                                "group.protocol",
                                protocol),
                        new StringDeserializer(),
                        new StringDeserializer());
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
        try (var node = new MonitoredNodeFixture(directory, Clock.system(), noInitialDelay)) {
            node.run("topics", "create", "orders", "-p", "2");
            try (var classicMember = member(node, "classic")) {
                assertThat(node.run("groups", "describe", "billing"))
                        .contains("Classic, Stable, 1 member\n");

                try (var consumerMember = member(node, "consumer")) {
                    assertThat(node.run("groups", "describe", "billing"))
                            .containsPattern("Consumer, \\w+, 2 members, 1 of them classic\n");
                    assertThat(consumerMember.groupMetadata().generationId())
                            .isGreaterThan(classicMember.groupMetadata().generationId());
                }
            }
        }
    }
}
