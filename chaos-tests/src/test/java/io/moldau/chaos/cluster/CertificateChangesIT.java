package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.security.TestUsers;
import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.Producers;
import io.moldau.chaos.load.Records;
import io.moldau.chaos.load.SteadyGroup;
import io.moldau.chaos.run.Authority;
import io.moldau.chaos.run.LatinDigits;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Repeatedly rotates the certificate of all nodes under load, while the clients re-authenticate
/// every few seconds.
///
/// System property: `moldau.certificates.minutes` (default 0.3).
@ExtendWith(LatinDigits.class)
class CertificateChangesIT {
    private static final double MINUTES =
            Double.parseDouble(System.getProperty("moldau.certificates.minutes", "0.3"));
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;
    private static final List<String> LISTENERS = List.of("SASL_SSL");

    @TempDir Path folder;

    private Map<String, String> settings() {
        return Map.of(
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                folder.resolve("node.pem").toString(),
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-512",
                "connections.max.reauth.ms",
                "4000");
    }

    @Test
    void noRecordFailsAndNewConnectionsSeeTheNewCertificate() throws Exception {
        // given
        var authority = new Authority(folder.resolve("certificates"));
        Files.writeString(folder.resolve("node.pem"), authority.issue());
        var login = authority.login("shop", "shops-own");
        var sockets = authority.sockets().getSocketFactory();
        try (var nodes = new LocalNodes(folder, TestUsers.scram("shop", "shops-own"))) {
            nodes.start(LISTENERS, settings());
            var address = nodes.bootstrap("SASL_SSL");
            try (var view = new ClusterView(address, login)) {
                view.create(new NewTopic(TOPIC, PARTITIONS, (short) LocalNodes.COUNT));
            }
            var producers = new Producers(address, TOPIC, PARTITIONS, login);
            var group = new SteadyGroup(address, "readers", TOPIC, 1, login);
            try (producers;
                    group) {
                producers.start(1);

                // when
                long end = System.nanoTime() + (long) (MINUTES * TimeUnit.MINUTES.toNanos(1));
                for (int turn = 0; System.nanoTime() < end; turn++) {
                    replace(authority.issue(), turn % 2 == 0);
                    var newest = authority.newest();
                    for (int port : nodes.ports("SASL_SSL")) {
                        await("the new certificate")
                                .atMost(Duration.ofSeconds(30))
                                .until(() -> shown(sockets, port).equals(newest));
                    }
                    long now = System.nanoTime();
                    try (var newcomer = new ClusterView(address, login)) {
                        newcomer.awaitFullIsr(TOPIC);
                    }
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> producers.allAcknowledgedSince(now));
                }
            }

            // then
            assertThat(producers.failures()).isEmpty();
            assertThat(group.failures()).isEmpty();
            var history = new ArrayList<>(producers.history());
            history.addAll(Records.readBack(address, TOPIC, PARTITIONS, login));
            assertThat(DeliveryChecker.check(history)).isEmpty();
        }
    }

    /// Replaces the file either by an atomic rename or in place, as `cp` does.
    private void replace(String certificate, boolean atOnce) throws IOException {
        var file = folder.resolve("node.pem");
        if (atOnce) {
            var beside = Files.writeString(folder.resolve("next.pem"), certificate);
            Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE);
        } else {
            Files.writeString(file, certificate);
        }
    }

    private static Certificate shown(SSLSocketFactory sockets, int port) throws IOException {
        try (var socket = (SSLSocket) sockets.createSocket("127.0.0.1", port)) {
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
