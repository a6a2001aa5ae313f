package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.load.Producers;
import io.moldau.chaos.run.Topics;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Adds a `cluster.secret` to a running cluster with two rolling restarts while clients produce.
@Timeout(180)
class SecretNodeByNodeIT {
    private static final List<String> OPEN = List.of("PLAINTEXT");
    private static final Map<String, String> KNOWN =
            Map.of(
                    "cluster.secret",
                    "the river under the bridge",
                    "cluster.secret.required",
                    "false");
    private static final Map<String, String> DEMANDED =
            Map.of("cluster.secret", "the river under the bridge");

    @TempDir Path folder;

    @Test
    void noRecordFailsWhileEachNodeLearnsTheSecretAndThenDemandsIt() {
        try (var nodes = new LocalNodes(folder)) {
            // given
            nodes.start(OPEN, Map.of());
            var address = nodes.bootstrap("PLAINTEXT");
            Topics.create(address, new NewTopic("orders", 3, (short) LocalNodes.COUNT));
            var producers = new Producers(address, "orders", 3);
            try (producers;
                    var view = new ClusterView(address)) {
                producers.start(1);

                // when
                for (var security : List.of(KNOWN, DEMANDED)) {
                    nodes.restart(OPEN, security, () -> view.awaitFullIsr("orders"));
                }
            }

            // then
            assertThat(producers.failures()).isEmpty();
            assertThat(producers.acknowledgedCount()).isPositive();
        }
    }
}
