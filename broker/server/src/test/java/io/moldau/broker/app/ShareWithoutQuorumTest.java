package io.moldau.broker.app;

import static io.moldau.broker.app.TestNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
class ShareWithoutQuorumTest {
    /// The time after which a metadata command fails.
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);

    @TempDir Path root;

    @Test
    void anAcknowledgementFailsBeforeItsSaveTimesOut() throws Exception {
        try (var nodes =
                TestNodes.threeWithLogDirs(root, Map.of(), id -> List.of(root.resolve("d" + id)))) {
            var leader = nodes.node(1);
            var bootstrap = "127.0.0.1:" + leader.listeners().getFirst().port();
            DataFixture.createTopic(leader, new NewTopic("jobs", Map.of(0, List.of(1))));
            DataFixture.produce(leader, "jobs", 0, "first");
            CommandResult.of(
                            "configs set group workers share.auto.offset.reset=earliest -b "
                                    + bootstrap)
                    .assertSuccess();
            var member = TestClients.of(bootstrap).with("group.id", "workers").shareConsumer();
            try {
                member.subscribe(List.of("jobs"));
                await().pollInSameThread()
                        .atMost(TIMEOUT)
                        .until(() -> !member.poll(Duration.ofMillis(100)).isEmpty());
                nodes.kill(2);
                nodes.kill(3);

                long startNanos = System.nanoTime();
                var results = member.commitSync(TIMEOUT);

                assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                        .isLessThan(COMMAND_TIMEOUT);
                assertThat(results.values())
                        .singleElement()
                        .satisfies(error ->
                                assertThat(error)
                                        .containsInstanceOf(NotLeaderOrFollowerException.class));
            } finally {
                member.close(Duration.ZERO);
            }
        }
    }
}
