package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.createTopic;
import static io.moldau.broker.app.DataFixture.produce;
import static io.moldau.broker.app.TestNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.ReplicaManagerFixture;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.log.AppendResult;
import io.moldau.testing.Tier;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverloadedNodeTest {
    private static final String TOPIC = "orders";

    /// Longer than `replica.lag.time.max.ms`, and than three times `broker.stall.timeout.ms`.
    private static final int OVERLOADED_INTERVALS = 45;

    @TempDir Path root;

    @Test
    @Tag(Tier.FULL)
    void aSaturatedLeaderReportsOverloadAndKeepsItsEpochAndIsr() throws Exception {
        // given
        var settings = Map.of("replica.lag.time.max.ms", "6000", "admin.listen", "127.0.0.1:0");
        try (var nodes =
                        TestNodes.threeWithLogDirs(
                                root, settings, id -> List.of(root.resolve("logs" + id)));
                var http = HttpClient.newHttpClient()) {
            var node = nodes.node(1);
            createTopic(node, new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3))));
            produce(node, TOPIC, 0, "before");
            var before = node.image().partition(TOPIC, 0);
            var partition = node.storage().replicaManager().partition(new TopicPartition(TOPIC, 0));
            var intervals = new AtomicInteger();
            node.storage().watchdog().onMeasured(intervals::incrementAndGet);

            // when
            var appended = new CompletableFuture<AppendResult>();
            partition
                    .shard()
                    .execute(() -> {
                        partition.append(
                                ReplicaManagerFixture.batch("during"),
                                new AppendOptions(true, 60_000, false),
                                appended::complete);
                        while (intervals.get() < OVERLOADED_INTERVALS) {
                            LockSupport.parkNanos(
                                    1_000_000); // Like a failed allocation of direct memory.
                        }
                    });

            // then
            assertThat(appended).succeedsWithin(TIMEOUT).isInstanceOf(AppendResult.Appended.class);
            var request =
                    HttpRequest.newBuilder(
                                    URI.create(node.adminUrl().orElseThrow() + "/api/v1/cluster"))
                            .build();
            assertThat(http.send(request, BodyHandlers.ofString()).body())
                    .contains("Node 1 is overloaded", "moldau top")
                    .doesNotContain("has not responded");
            produce(node, TOPIC, 0, "after");
            assertThat(nodes.node(2).image().partition(TOPIC, 0)).isEqualTo(before);
            assertThat(node.image().node(1).impairments()).isEmpty();
        }
    }
}
