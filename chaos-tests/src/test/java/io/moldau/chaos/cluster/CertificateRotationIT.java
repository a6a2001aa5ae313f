package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.security.TestUsers;
import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.load.StableGroup;
import io.moldau.chaos.run.RootLocaleExtension;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Repeatedly rotates the certificate of all nodes under load, while the clients re-authenticate
/// every few seconds.
///
/// System property: `moldau.certificates.minutes` (default 0.3).
@ExtendWith(RootLocaleExtension.class)
@Tag(Tier.FULL)
class CertificateRotationIT {
    private static final double MINUTES =
            Double.parseDouble(System.getProperty("moldau.certificates.minutes", "0.3"));
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;
    private static final List<String> LISTENERS = List.of("SASL_SSL");

    @TempDir Path directory;

    private Map<String, String> settings() {
        return Map.of(
                "cluster.secret",
                "0123456789abcdef0123456789abcdef",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                directory.resolve("node.pem").toString(),
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-512",
                "connections.max.reauth.ms",
                "4000");
    }

    @Test
    void noSendFailsAndNewConnectionsSeeTheNewCertificate() throws Exception {
        // given
        var authority = new TestCertificateAuthority(directory.resolve("certificates"));
        Files.writeString(directory.resolve("node.pem"), authority.issue());
        var clientSecurity = authority.scramClientConfig("shop", "shops-own");
        var socketFactory = authority.sslContext().getSocketFactory();
        try (var nodes = new InProcessCluster(directory, TestUsers.scram("shop", "shops-own"))) {
            nodes.start(LISTENERS, settings());
            var address = nodes.bootstrap("SASL_SSL");
            try (var view = new ClusterView(address, clientSecurity)) {
                view.create(new NewTopic(TOPIC, PARTITIONS, (short) InProcessCluster.COUNT));
            }
            var producers = new IdempotentProducers(address, TOPIC, PARTITIONS, clientSecurity);
            var group = new StableGroup(address, "readers", TOPIC, 1, clientSecurity);
            try (producers;
                    group) {
                producers.start(1);

                // when
                long end = System.nanoTime() + (long) (MINUTES * TimeUnit.MINUTES.toNanos(1));
                for (int round = 0; System.nanoTime() < end; round++) {
                    replace(authority.issue(), round % 2 == 0);
                    var newest = authority.lastIssued();
                    for (int port : nodes.ports("SASL_SSL")) {
                        await("the new certificate")
                                .atMost(Duration.ofSeconds(30))
                                .until(() -> serverCertificate(socketFactory, port).equals(newest));
                    }
                    producers.burst();
                    long now = System.nanoTime();
                    try (var newClient = new ClusterView(address, clientSecurity)) {
                        newClient.awaitFullIsr(TOPIC);
                    }
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> producers.allAcknowledgedSince(now));
                }
            }

            // then
            assertThat(producers.failures()).isEmpty();
            assertThat(group.failures()).isEmpty();
            var history = new ArrayList<>(producers.history());
            history.addAll(
                    ProducedRecordReader.readBack(address, TOPIC, PARTITIONS, clientSecurity));
            assertThat(DeliveryChecker.check(history)).isEmpty();
        }
    }

    /// Replaces the file either by an atomic rename or in place, as `cp` does.
    private void replace(String certificate, boolean atomically) throws IOException {
        var file = directory.resolve("node.pem");
        if (atomically) {
            var temporary = Files.writeString(directory.resolve("next.pem"), certificate);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } else {
            Files.writeString(file, certificate);
        }
    }

    private static Certificate serverCertificate(SSLSocketFactory socketFactory, int port)
            throws IOException {
        try (var socket = (SSLSocket) socketFactory.createSocket("127.0.0.1", port)) {
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
