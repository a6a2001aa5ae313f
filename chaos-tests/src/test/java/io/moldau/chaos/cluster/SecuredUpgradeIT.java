package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.load.StableGroup;
import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades a cluster of version 0.5.0 with TLS, SCRAM, an authorizer and a secret, node by node
/// and under load.
@Tag(Tier.FULL)
class SecuredUpgradeIT {
    private static final int NODES = 3;
    private static final String TOPIC = "orders";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String AUTHORIZER =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    @TempDir Path directory;
    private final List<Integer> clientPorts = freePorts();
    private final List<Integer> clusterPorts = freePorts();
    private final ClusterProcess cluster = new ClusterProcess();

    private static List<Integer> freePorts() {
        return Stream.generate(AcceptanceSupport::freePort).limit(NODES).toList();
    }

    private static String addresses(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    @AfterEach
    void stop() {
        cluster.kill();
    }

    @Test
    void noSendFailsDuringTheUpgradeAndTheProtectionStays() throws Exception {
        // given
        var authority = new TestCertificateAuthority(directory.resolve("certificates"));
        Files.writeString(directory.resolve("node.pem"), authority.issue());
        var version = ReleasedVersion.install("secured-upgrade");
        version.select(Version.RELEASED);
        startCluster(version.executable());
        var bootstrap = addresses(clientPorts);
        var login = authority.scramClientConfig("admin", "admins-own");
        var producers = new IdempotentProducers(bootstrap, TOPIC, NODES, login);
        try (producers;
                var view = new ClusterView(bootstrap, login)) {
            view.awaitNodes(NODES);
            view.create(new NewTopic(TOPIC, NODES, (short) NODES));
            producers.start(1);
            var group = new StableGroup(bootstrap, "readers", TOPIC, 1, login);

            // when
            try (group) {
                version.select(Version.CURRENT);
                restart(1, view, producers);
                version.select(Version.RELEASED);
                restart(1, view, producers);
                version.select(Version.CURRENT);
                for (int id = 1; id <= NODES; id++) {
                    restart(id, view, producers);
                }
                view.finalizeUpgrade();
                restart(1, view, producers);
            }

            // then
            assertThat(group.failures()).isEmpty();
            assertThat(group.commitCount()).isPositive();
        }
        var history = new ArrayList<>(producers.history());
        history.addAll(ProducedRecordReader.readBack(bootstrap, TOPIC, NODES, login));
        assertThat(DeliveryChecker.check(history)).isEmpty();
        assertThat(producers.failures()).isEmpty();
        assertNoStartWithoutTheAuthorizer(NODES);
    }

    private void startCluster(Path executable) throws IOException {
        var password = Map.of("MOLDAU_ADMIN_PASSWORD", "admins-own");
        for (int id = 1; id <= NODES; id++) {
            var file = configure(id, AUTHORIZER);
            var home = directory.resolve("node" + id);
            cluster.add(
                    Launch.bare(executable, home, clientPorts.get(id - 1), password)
                            .withArguments("--config", file.toString(), "--admin-user", "admin"));
        }
        cluster.nodes().forEach(BrokerProcess::launch);
        cluster.nodes().forEach(SecuredUpgradeIT::awaitServing);
    }

    /// The usual probe does not speak TLS.
    private static void awaitServing(BrokerProcess node) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(node.logText()).contains(" serving"));
    }

    private Path configure(int id, String authorizer) throws IOException {
        var text =
                """
                node.id=%s
                log.dirs=data
                listeners=SASL_SSL://127.0.0.1:%s
                cluster.listen=127.0.0.1:%s
                cluster.join=%s
                cluster.secret=0123456789abcdef0123456789abcdef
                admin.listen=none
                sasl.enabled.mechanisms=SCRAM-SHA-512
                ssl.keystore.type=PEM
                ssl.keystore.location=%s
                %s
                """
                        .formatted(
                                id,
                                clientPorts.get(id - 1),
                                clusterPorts.get(id - 1),
                                addresses(clusterPorts),
                                directory.resolve("node.pem"),
                                authorizer);
        return Files.writeString(directory.resolve(id + ".properties"), text);
    }

    private void restart(int id, ClusterView view, IdempotentProducers producers) {
        assertThat(cluster.node(id).stop()).isZero();
        cluster.node(id).launch();
        awaitServing(cluster.node(id));
        view.awaitFullIsr(TOPIC);
        producers.burst();
        long nowNanos = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> producers.allAcknowledgedSince(nowNanos));
    }

    private void assertNoStartWithoutTheAuthorizer(int id) throws IOException {
        var node = cluster.node(id);
        assertThat(node.stop()).isZero();
        configure(id, "");
        node.launch();
        await().atMost(TIMEOUT).until(() -> !node.isAlive());
        assertThat(node.exitStatus()).isEqualTo(3);
        assertThat(node.logText()).contains("client.protection.remove=authorizer");
    }
}
