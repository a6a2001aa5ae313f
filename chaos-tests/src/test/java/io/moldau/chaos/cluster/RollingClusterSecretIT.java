package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.run.TopicFixtures;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Adds a `cluster.secret` to a running cluster with two rolling restarts while clients produce.
@Timeout(180)
@Tag(Tier.FULL)
class RollingClusterSecretIT {
    private static final List<String> LISTENERS = List.of("PLAINTEXT");
    private static final Map<String, String> SECRET_OPTIONAL =
            Map.of(
                    "cluster.secret",
                    "the river under the bridge",
                    "cluster.secret.required",
                    "false");
    private static final Map<String, String> SECRET_REQUIRED =
            Map.of("cluster.secret", "the river under the bridge");

    @TempDir Path directory;

    @Test
    void noSendFailsWhileTheSecretIsAddedAndThenRequired() {
        try (var nodes = new InProcessCluster(directory)) {
            // given
            nodes.start(LISTENERS, Map.of());
            var address = nodes.bootstrap("PLAINTEXT");
            TopicFixtures.create(
                    address, new NewTopic("orders", 3, (short) InProcessCluster.COUNT));
            var producers = new IdempotentProducers(address, "orders", 3);
            try (producers;
                    var view = new ClusterView(address)) {
                producers.start(1);

                // when
                for (var security : List.of(SECRET_OPTIONAL, SECRET_REQUIRED)) {
                    nodes.rollingRestart(LISTENERS, security, () -> view.awaitFullIsr("orders"));
                }
            }

            // then
            assertThat(producers.failures()).isEmpty();
            assertThat(producers.acknowledgedCount()).isPositive();
        }
    }
}
