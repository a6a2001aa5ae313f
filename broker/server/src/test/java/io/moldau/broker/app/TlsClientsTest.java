package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.Clock;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's Java client against a node's TLS listeners.
class TlsClientsTest {
    @TempDir static Path directory;
    private static TestCertificateAuthority authority;
    private static BrokerNode node;

    @BeforeAll
    static void start() throws Exception {
        authority = new TestCertificateAuthority(directory.resolve("certificates"));
        var settings = new HashMap<String, String>();
        settings.put("listeners", "JKS://127.0.0.1:0,MUTUAL://127.0.0.1:0,PEM://127.0.0.1:0");
        settings.put("listener.security.protocol.map", "JKS:SSL,MUTUAL:SSL,PEM:SSL");
        settings.put("listener.name.jks.ssl.keystore.location", authority.jks("node").toString());
        settings.put("listener.name.jks.ssl.keystore.password", TestCertificateAuthority.PASSWORD);
        settings.put("listener.name.mutual.ssl.keystore.type", "PKCS12");
        settings.put(
                "listener.name.mutual.ssl.keystore.location", authority.pkcs12("node").toString());
        settings.put(
                "listener.name.mutual.ssl.keystore.password", TestCertificateAuthority.PASSWORD);
        settings.put("listener.name.mutual.ssl.client.auth", "required");
        settings.put("listener.name.mutual.ssl.truststore.type", "PEM");
        settings.put(
                "listener.name.mutual.ssl.truststore.location", authority.trusted().toString());
        settings.put("listener.name.pem.ssl.keystore.type", "PEM");
        settings.put("listener.name.pem.ssl.keystore.location", authority.pem("first").toString());
        settings.put("log.dir", directory.resolve("data").toString());
        node = InProcessNodes.startNode(settings);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static int port(String listener) {
        return node.listeners().stream()
                .filter(bound -> bound.name().equals(listener))
                .findFirst()
                .orElseThrow()
                .port();
    }

    private static Map<String, Object> client(String listener) {
        return new HashMap<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + port(listener),
                        "security.protocol",
                        "SSL",
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        authority.trusted().toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void recordsOfEverySizeRoundTrip(String protocol) throws Exception {
        // given
        var settings = client("JKS");
        settings.put("ssl.enabled.protocols", protocol);
        settings.put("max.request.size", 2_000_000);
        var random = new Random(7);
        var sizes = List.of(1, 20_000, 900_000, 40_000);

        // when
        var sent = sizes.stream().map(bytes -> bytes(random, bytes)).toList();
        var partition = new TopicPartition("sizes-" + protocol, 0);
        try (var producer = TestClients.of(settings).bytesProducer()) {
            for (var value : sent) {
                producer.send(new ProducerRecord<>(partition.topic(), 0, null, value)).get();
            }
        }

        // then
        try (var consumer = TestClients.of(settings).bytesConsumer()) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            for (int seen = 0; seen < sent.size(); ) {
                for (var record : consumer.poll(Duration.ofSeconds(10))) {
                    assertThat(record.value()).isEqualTo(sent.get(seen++));
                }
            }
        }
    }

    private static byte[] bytes(Random random, int count) {
        var bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void aMutualTlsListenerRejectsClientsWithoutACertificate() throws Exception {
        // given
        var withoutCertificate = client("MUTUAL");
        var withCertificate = client("MUTUAL");
        withCertificate.put("ssl.keystore.type", "PEM");
        withCertificate.put("ssl.keystore.location", authority.pem("shop").toString());

        // when
        try (var admin = Admin.create(withCertificate)) {
            assertThat(admin.describeCluster().nodes().get()).hasSize(1);
        }

        // then
        try (var admin = Admin.create(withoutCertificate)) {
            assertThatThrownBy(() -> admin.describeCluster().nodes().get())
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(SslAuthenticationException.class);
        }
    }

    @Test
    void aReplacedCertificateIsUsedForNewConnections() throws Exception {
        // given
        var served = directory.resolve("certificates").resolve("first.pem");
        assertThat(subject(port("PEM"))).contains("CN=first");

        // when
        replace(authority.pem("second"), served);

        // then
        await().untilAsserted(() -> assertThat(subject(port("PEM"))).contains("CN=second"));
    }

    private static void replace(Path replacement, Path file) throws Exception {
        Files.move(replacement, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Returns the subject of the broker's certificate.
    private static String subject(int port) throws Exception {
        var context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new TrustAllManager()}, null);
        try (var socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.startHandshake();
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    private static final class TrustAllManager implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    @Test
    void aMalformedClientHelloAndDisconnectLogsNoStackTrace() throws Exception {
        // given
        var clientHello = new byte[200];
        System.arraycopy(new byte[] {22, 3, 1, 0, -61, 1, 0, 0, -65, 3, 3}, 0, clientHello, 0, 11);
        clientHello[43] = 89; // An invalid session id length: the maximum is 32.
        var log = new ByteArrayOutputStream();
        var stderr = System.err;
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));

        // when
        try {
            for (int i = 0; i < 300; i++) {
                try (var socket = new Socket(InetAddress.getLoopbackAddress(), port("JKS"))) {
                    socket.getOutputStream().write(clientHello);
                }
            }
            assertThat(subject(port("JKS"))).contains("CN=node"); // Accepted after all of those.
        } finally {
            System.setErr(stderr);
        }

        // then
        assertThat(log.toString(StandardCharsets.UTF_8)).doesNotContain("exceptionCaught");
    }

    @Test
    void anUnusableKeyStoreFailsStartupWithTheReason() {
        // given
        var config =
                InProcessNodes.config(
                        Map.of(
                                "log.dir",
                                directory.resolve("new").toString(),
                                "listeners",
                                "SSL://127.0.0.1:0",
                                "ssl.keystore.location",
                                directory.resolve("certificates/node.jks").toString(),
                                "ssl.keystore.password",
                                "hunter2"));

        // when
        assertThatThrownBy(() -> BrokerNode.start(config, Clock.system()))

                // then
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith("Listener SSL cannot enable TLS: ")
                .hasMessageContaining("node.jks")
                .message()
                .doesNotContain("hunter2");
    }
}
