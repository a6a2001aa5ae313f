package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Changes the protection of the inter-node port with rolling restarts while clients produce.
@Timeout(400)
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
        roll(Map.of(), List.of(SECRET_OPTIONAL, SECRET_REQUIRED));
    }

    @Test
    void noSendFailsWhileTheSecretIsRotated() {
        var next = "another river, another town";
        roll(
                SECRET_REQUIRED,
                List.of(
                        Map.of(
                                "cluster.secret",
                                next,
                                "cluster.secret.previous",
                                SECRET_REQUIRED.get("cluster.secret")),
                        Map.of("cluster.secret", next)));
    }

    @Test
    void noSendFailsWhileTlsIsEnabledAndDisabled() throws Exception {
        var authority = new TestCertificateAuthority(directory.resolve("certificates"));
        authority.issue();
        var trusted = authority.trusted();
        var required = new HashMap<>(SECRET_REQUIRED);
        required.put("cluster.tls.certificate", trusted.resolveSibling("node.crt").toString());
        required.put("cluster.tls.key", trusted.resolveSibling("node.key").toString());
        required.put("cluster.tls.trusted", trusted.toString());
        var optional = new HashMap<>(required);
        optional.put("cluster.tls.required", "false");

        roll(SECRET_REQUIRED, List.of(optional, required, optional, SECRET_REQUIRED));
    }

    private void roll(Map<String, String> initial, List<Map<String, String>> rounds) {
        try (var nodes = new InProcessCluster(directory)) {
            // given
            nodes.start(LISTENERS, initial);
            var address = nodes.bootstrap("PLAINTEXT");
            TestClients.of(address)
                    .createTopic(new NewTopic("orders", 3, (short) InProcessCluster.COUNT));
            var producers = new IdempotentProducers(address, "orders", 3);
            try (producers;
                    var view = new ClusterView(address)) {
                producers.start(1);

                // when
                for (var security : rounds) {
                    nodes.rollingRestart(
                            LISTENERS,
                            security,
                            () -> {
                                view.awaitFullIsr("orders");
                                producers.burst();
                            });
                }
            }

            // then
            assertThat(producers.failures()).isEmpty();
            assertThat(producers.acknowledgedCount()).isPositive();
        }
    }
}
