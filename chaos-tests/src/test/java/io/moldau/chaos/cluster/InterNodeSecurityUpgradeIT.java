package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.released.StoredCluster;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades the stored cluster of commit 45460381, which has users and no `cluster.secret`, then
/// secures its inter-node port as `docs/operate/security.md` describes, while a client produces.
@Timeout(600)
@Tag(Tier.FULL)
class InterNodeSecurityUpgradeIT {
    private static final int NODES = 3;
    private static final String TOPIC = "events";
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
    private static final String INTER_BROKER =
            """
            security.inter.broker.protocol=SASL_SSL
            sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
            listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="pw";
            """;

    @TempDir Path directory;
    private final List<Ports> ports = Stream.generate(Ports::free).limit(NODES).toList();
    private final ClusterProcess cluster = new ClusterProcess();
    private TestCertificateAuthority authority;

    private record Ports(int plain, int sasl, int cluster, int admin) {
        static Ports free() {
            return new Ports(
                    AcceptanceSupport.freePort(),
                    AcceptanceSupport.freePort(),
                    AcceptanceSupport.freePort(),
                    AcceptanceSupport.freePort());
        }
    }

    @AfterEach
    void stop() {
        cluster.kill();
    }

    /// Writes a node's configuration. The first node binds its inter-node port to all interfaces.
    private Path configure(int index, String extraSettings) throws IOException {
        var nodePorts = ports.get(index);
        var text =
                """
                log.dirs=data
                log.retention.ms=-1
                offsets.retention.minutes=2147483647
                offsets.topic.num.partitions=3
                transaction.state.log.num.partitions=3
                listeners=PLAINTEXT://127.0.0.1:%s,SASL_SSL://127.0.0.1:%s
                cluster.listen=%s:%s
                cluster.join=%s
                admin.listen=127.0.0.1:%s
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS;User:kim
                sasl.enabled.mechanisms=SCRAM-SHA-512
                ssl.keystore.type=PEM
                ssl.keystore.location=%s
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                """
                        .formatted(
                                nodePorts.plain(),
                                nodePorts.sasl(),
                                index == 0 ? "" : "127.0.0.1",
                                nodePorts.cluster(),
                                addresses(ports.stream().map(Ports::cluster)),
                                nodePorts.admin(),
                                directory.resolve("node.pem"),
                                authority.trusted());
        return Files.writeString(directory.resolve(index + ".properties"), text + extraSettings);
    }

    private static String addresses(Stream<Integer> ports) {
        return ports.map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    @Test
    void unprotectedClusterUpgradesAndThenSecuresTheInterNodePort() throws Exception {
        // given: the released version ignored the inter-broker settings
        authority = new TestCertificateAuthority(directory.resolve("certificates"));
        Files.writeString(directory.resolve("node.pem"), authority.issue());
        StoredCluster.unpackFiles(4, directory);
        for (int i = 0; i < NODES; i++) {
            var file = configure(i, INTER_BROKER);
            var home = directory.resolve("node-" + (i + 1));
            cluster.add(
                    Launch.bare(
                                    AcceptanceSupport.executable(),
                                    home,
                                    ports.get(i).plain(),
                                    Map.of())
                            .withArguments("--config", file.toString()));
        }
        assertStartIsRefused(1, "cluster.protection=optional");
        for (int i = 0; i < NODES; i++) {
            configure(i, INTER_BROKER + "cluster.protection=none");
        }
        cluster.start();
        var bootstrap = addresses(ports.stream().map(Ports::sasl));
        var clientSecurity = authority.scramClientConfig("kim", "kim-password");
        try (var plaintextView = new ClusterView(cluster.node(1).bootstrap())) {
            plaintextView.awaitNodes(NODES);
            plaintextView.create(
                    new NewTopic(TOPIC, NODES, (short) NODES)
                            .configs(Map.of("min.insync.replicas", "2")));
        }
        var producers = new IdempotentProducers(bootstrap, TOPIC, NODES, clientSecurity);
        try (producers;
                var view = new ClusterView(bootstrap, clientSecurity)) {
            producers.start(1);

            // when / then
            for (int i = 0; i < NODES; i++) {
                assertThat(cluster.node(i + 1).logText())
                        .contains("as cluster.protection=none allows");
                assertThat(metrics(i)).contains("moldau_cluster_port_unprotected 1");
            }
            for (var mode : List.of("optional", "required")) {
                for (int i = 0; i < NODES; i++) {
                    configure(i, INTER_BROKER + "cluster.protection=" + mode);
                    restart(i, view, producers);
                    assertThat(metrics(i))
                            .contains(
                                    "moldau_cluster_port_unprotected "
                                            + (mode.equals("optional") ? 1 : 0),
                                    "moldau_certificate_days_left{listener=\"cluster.listen\"}");
                }
            }
        }
        var history = new ArrayList<>(producers.history());
        history.addAll(ProducedRecordReader.readBack(bootstrap, TOPIC, NODES, clientSecurity));
        assertThat(DeliveryChecker.check(history)).isEmpty();
        assertThat(producers.failures()).isEmpty();
        assertUnauthenticatedNodeIsRejected();
        assertNoFallbackWithoutTheSettings();
    }

    private void restart(int index, ClusterView view, IdempotentProducers producers) {
        assertThat(cluster.node(index + 1).stop()).isZero();
        cluster.node(index + 1).start();
        view.awaitFullIsr(TOPIC);
        producers.burst();
        long now = System.nanoTime();
        await().atMost(RECOVERY_TIMEOUT).until(() -> producers.allAcknowledgedSince(now));
    }

    private String metrics(int index) throws IOException {
        var address = URI.create("http://127.0.0.1:" + ports.get(index).admin() + "/metrics");
        try (var in = address.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void assertUnauthenticatedNodeIsRejected() {
        var launch =
                Launch.of(
                                AcceptanceSupport.executable(),
                                directory.resolve("stranger"),
                                AcceptanceSupport.freePort())
                        .withOverrides(
                                "cluster.listen=127.0.0.1:" + AcceptanceSupport.freePort(),
                                "cluster.join=127.0.0.1:" + ports.get(1).cluster(),
                                "admin.listen=none");
        var unauthenticated = cluster.add(launch);
        unauthenticated.launch();
        await().atMost(RECOVERY_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(cluster.node(2).logText()).contains("it does not speak TLS"));
        try (var view = new ClusterView(cluster.node(1).bootstrap())) {
            assertThat(TestClients.get(view.admin().describeCluster().nodes())).hasSize(NODES);
        }
    }

    private void assertNoFallbackWithoutTheSettings() throws IOException {
        cluster.node(3).kill();
        configure(2, "");
        assertStartIsRefused(3, "protected at the last start");
    }

    private void assertStartIsRefused(int id, String message) {
        var node = cluster.node(id);
        node.launch();
        await().atMost(RECOVERY_TIMEOUT).until(() -> !node.isAlive());
        assertThat(node.exitStatus()).isEqualTo(3);
        assertThat(node.logText()).contains(message);
    }
}
