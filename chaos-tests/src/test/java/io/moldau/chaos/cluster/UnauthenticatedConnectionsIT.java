package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.run.ProcessStats;
import io.moldau.chaos.run.RootLocaleExtension;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Opens several thousand connections that cannot authenticate to the ports of a test cluster. All
/// must be rejected, the log must have a line for each reason, and other clients must be
/// unaffected.
@Timeout(300)
@ExtendWith(RootLocaleExtension.class)
@Tag(Tier.FULL)
class UnauthenticatedConnectionsIT {
    private static final int ATTEMPTS_PER_KIND = 500;
    private static final int MAX_CONCURRENT_ATTEMPTS = 1_000;
    private static final int READ_TIMEOUT_MS = 60_000;
    private static final long MAX_MEMORY_GROWTH_BYTES = 400L << 20;
    private static final String TOPIC = "orders";

    /// The first request of a plaintext Kafka client: ApiVersions.
    private static final byte[] PLAINTEXT_REQUEST = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 7, -1, -1};

    /// A TLS ClientHello that declares a length of 16 MB.
    private static final byte[] OVERSIZED_CLIENT_HELLO = {22, 3, 1, 64, 0, 1, -1, -1, -1, 3, 3};

    private static final byte[] PARTIAL_TLS_HEADER = {22, 3, 1};

    /// The first bytes of a `cluster.secret` handshake.
    private static final byte[] PARTIAL_SECRET_HANDSHAKE = {'M', 'L', 'D', 'S', 1, 0};

    /// A complete `cluster.secret` handshake with a wrong HMAC.
    private static final byte[] WRONG_SECRET_HANDSHAKE =
            Arrays.copyOf(new byte[] {'M', 'L', 'D', 'S', 1}, 5 + 32 + 32);

    /// Matches a warning about a connection and captures the logger and the reason.
    private static final Pattern WARNING =
            Pattern.compile(
                    ".* WARN +(peer|broker\\.net) +(?:.* reason=)?\"?(.+?)\"?(?:"
                            + " (?:suppressed|address)=.*)?");

    @TempDir Path directory;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final PrintStream stderr = System.err;

    /// One connection attempt, which returns when the node closes the connection.
    private interface ConnectionAttempt {
        void connect(int port) throws IOException;
    }

    @BeforeEach
    void captureLog() {
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void printLog() {
        System.setErr(stderr);
        System.err.println(log.toString(StandardCharsets.UTF_8));
    }

    @Test
    void connectionsWithoutATrustedCertificateAreRejectedWithoutAffectingClients()
            throws Exception {
        // given
        var trustedCa = new TestCertificateAuthority(directory.resolve("ours"));
        var untrustedCa = new TestCertificateAuthority(directory.resolve("theirs"));
        var settings = new HashMap<String, String>();
        settings.put("ssl.keystore.type", "PEM");
        settings.put(
                "ssl.keystore.location",
                Files.writeString(directory.resolve("node.pem"), trustedCa.issue()).toString());
        settings.put("cluster.tls.certificate", directory.resolve("ours/node.crt").toString());
        settings.put("cluster.tls.key", directory.resolve("ours/node.key").toString());
        settings.put("cluster.tls.trusted", trustedCa.trusted().toString());
        var clientSecurity =
                Map.<String, Object>of(
                        "security.protocol", "SSL",
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", trustedCa.trusted().toString());
        try (var nodes = new InProcessCluster(directory)) {
            nodes.start(List.of("SSL"), settings);
            int clientPort = nodes.ports("SSL").getFirst();
            int clusterPort = nodes.clusterPort(0);

            // when
            long minutes =
                    runUnderLoad(
                            nodes.bootstrap("SSL"),
                            clientSecurity,
                            () -> {
                                var attempts = new ConnectionAttempts();
                                attempts.startAfterOne(clientPort, sending(PLAINTEXT_REQUEST, 0));
                                attempts.startAfterOne(
                                        clientPort, sending(OVERSIZED_CLIENT_HELLO, 100_000));
                                attempts.startAfterOne(clusterPort, sending(PLAINTEXT_REQUEST, 0));
                                attempts.startAfterOne(
                                        clusterPort, sending(OVERSIZED_CLIENT_HELLO, 100_000));
                                attempts.start(clusterPort, handshaking(trustedCa.sslContext()), 4);
                                attempts.start(
                                        clusterPort,
                                        handshaking(
                                                trustedCa.sslContext(untrustedCa.keyManagers())),
                                        4);
                                attempts.start(clientPort, sending(PARTIAL_TLS_HEADER, 0));
                                attempts.start(clusterPort, sending(PARTIAL_TLS_HEADER, 0));
                                return attempts;
                            });

            // then
            assertLogged(
                    minutes,
                    "broker.net: the client does not speak TLS",
                    "broker.net: The size of the handshake message (16777215) exceeds the maximum"
                            + " allowed size (32768)",
                    "broker.net: handshake timed out after 10000ms",
                    "peer: it does not speak TLS",
                    "peer: The size of the handshake message (16777215) exceeds the maximum"
                            + " allowed size (32768)",
                    "peer: handshake timed out after 10000ms",
                    "peer: (certificate_required) Empty client certificate chain",
                    "peer: (certificate_unknown) PKIX path validation failed:"
                            + " java.security.cert.CertPathValidatorException: Path does not chain"
                            + " with any of the trust anchors");
        }
    }

    @Test
    void connectionsWithoutTheSecretAreRejectedWithoutAffectingClients() throws Exception {
        // given
        try (var nodes = new InProcessCluster(directory)) {
            nodes.start(
                    List.of("PLAINTEXT"), Map.of("cluster.secret", "the river under the bridge"));
            int clusterPort = nodes.clusterPort(0);

            // when
            long minutes =
                    runUnderLoad(
                            nodes.bootstrap("PLAINTEXT"),
                            Map.of(),
                            () -> {
                                var attempts = new ConnectionAttempts();
                                attempts.startAfterOne(clusterPort, sending(PLAINTEXT_REQUEST, 0));
                                attempts.startAfterOne(
                                        clusterPort, sending(WRONG_SECRET_HANDSHAKE, 0));
                                attempts.start(clusterPort, sending(PARTIAL_SECRET_HANDSHAKE, 0));
                                return attempts;
                            });

            // then
            assertLogged(
                    minutes,
                    "peer: rejected a connection: the client did not authenticate with"
                            + " cluster.secret",
                    "peer: rejected a connection: cluster.secret does not match");
        }
    }

    /// Makes the connection attempts while a producer runs, and checks the producer's latency and
    /// the process's memory and file descriptors.
    ///
    /// @return the elapsed time in minutes, rounded up
    private static long runUnderLoad(
            String address,
            Map<String, Object> clientSecurity,
            Callable<ConnectionAttempts> startAttempts)
            throws Exception {
        try (var view = new ClusterView(address, clientSecurity)) {
            view.create(new NewTopic(TOPIC, 3, (short) InProcessCluster.COUNT));
        }
        long startNanos = System.nanoTime();
        var producers = new IdempotentProducers(address, TOPIC, 3, clientSecurity);
        try (producers) {
            producers.start(1);
            await().until(() -> producers.allAcknowledgedSince(startNanos));
            producers.burst();
            producers.resetGaps();
            var before = ProcessStats.of(ProcessHandle.current().pid());
            startAttempts.call().awaitEnd();
            var after = ProcessStats.of(ProcessHandle.current().pid());
            assertThat(producers.longestGap()).isLessThan(Duration.ofSeconds(20));
            assertThat(after.residentBytes() - before.residentBytes())
                    .isLessThan(MAX_MEMORY_GROWTH_BYTES);
            assertThat(after.openFiles()).isLessThan(before.openFiles() + ATTEMPTS_PER_KIND);
        }
        assertThat(producers.failures()).isEmpty();
        return 1 + Duration.ofNanos(System.nanoTime() - startNanos).toMinutes();
    }

    /// Asserts that the log has these warnings and no others, at a rate of at most one of each per
    /// minute.
    private void assertLogged(long minutes, String... lines) {
        var logged =
                log.toString(StandardCharsets.UTF_8)
                        .lines()
                        .map(WARNING::matcher)
                        .filter(Matcher::matches)
                        .map(line -> line.group(1) + ": " + line.group(2))
                        .toList();
        assertThat(logged)
                .containsOnly(lines)
                .hasSizeLessThanOrEqualTo((int) minutes * lines.length);
    }

    private static ConnectionAttempt sending(byte[] bytes, int paddingBytes) {
        return port -> {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(bytes);
                socket.getOutputStream().write(new byte[paddingBytes]);
                awaitClose(socket);
            }
        };
    }

    private static ConnectionAttempt handshaking(SSLContext sslContext) {
        return port -> {
            try (var socket =
                    (SSLSocket) sslContext.getSocketFactory().createSocket("127.0.0.1", port)) {
                socket.startHandshake();
                awaitClose(socket);
            }
        };
    }

    private static void awaitClose(Socket socket) throws IOException {
        socket.setSoTimeout(READ_TIMEOUT_MS);
        var _ = socket.getInputStream().readAllBytes();
    }

    /// Runs [#ATTEMPTS_PER_KIND] attempts of each kind, at most [#MAX_CONCURRENT_ATTEMPTS] of them
    /// concurrently.
    private static final class ConnectionAttempts {
        private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        private final Semaphore permits = new Semaphore(MAX_CONCURRENT_ATTEMPTS);
        private final AtomicInteger timedOut = new AtomicInteger();

        /// A busy node may close all attempts of a kind unread, to make room for later ones. It
        /// then logs no reason, so one attempt is completed first.
        private void startAfterOne(int port, ConnectionAttempt attempt) {
            run(port, attempt);
            start(port, attempt);
        }

        private void start(int port, ConnectionAttempt attempt) {
            start(port, attempt, MAX_CONCURRENT_ATTEMPTS);
        }

        /// @param maxConcurrency the maximum concurrency; low for CPU-intensive attempts, which
        ///   would starve the nodes in this process
        private void start(int port, ConnectionAttempt attempt, int maxConcurrency) {
            int permitsPerAttempt = MAX_CONCURRENT_ATTEMPTS / maxConcurrency;
            for (int i = 0; i < ATTEMPTS_PER_KIND; i++) {
                permits.acquireUninterruptibly(permitsPerAttempt);
                threads.execute(() -> {
                    try {
                        run(port, attempt);
                    } finally {
                        permits.release(permitsPerAttempt);
                    }
                });
            }
        }

        private void run(int port, ConnectionAttempt attempt) {
            try {
                attempt.connect(port);
            } catch (SocketTimeoutException e) {
                timedOut.incrementAndGet();
            } catch (IOException _) {
                // A connection reset also counts as a rejection.
            }
        }

        private void awaitEnd() {
            threads.close();
            assertThat(timedOut).hasValue(0);
        }
    }
}
