package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.Producers;
import io.moldau.chaos.run.Acceptance;
import io.moldau.chaos.run.Authority;
import io.moldau.chaos.run.LatinDigits;
import io.moldau.chaos.run.ProcessFigures;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Opens several thousand connections that cannot authenticate to the ports of a test cluster. All
/// must be rejected, the log must have a line for each reason, and other clients must be
/// unaffected.
@Timeout(300)
@ExtendWith(LatinDigits.class)
class StrangersIT {
    private static final int TIMES = 500;
    private static final int AT_ONCE = 1_000;
    private static final int PATIENCE_MS = 60_000;
    private static final long MEMORY_BYTES_MAX = 400L << 20;
    private static final String TOPIC = "orders";

    /// The first request of a plaintext Kafka client: ApiVersions.
    private static final byte[] IN_THE_CLEAR = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 7, -1, -1};

    /// A TLS ClientHello that declares a length of 16 MB.
    private static final byte[] OVERSIZED = {22, 3, 1, 64, 0, 1, -1, -1, -1, 3, 3};

    private static final byte[] HALF = {22, 3, 1};

    /// The first bytes of a `cluster.secret` handshake.
    private static final byte[] HALF_A_PROOF = {'M', 'L', 'D', 'S', 1, 0};

    /// A complete `cluster.secret` handshake with a wrong HMAC.
    private static final byte[] WRONG_PROOF =
            Arrays.copyOf(new byte[] {'M', 'L', 'D', 'S', 1}, 5 + 32 + 32);

    /// Matches a warning about a connection and captures the logger and the reason.
    private static final Pattern LINE =
            Pattern.compile(
                    ".* WARN +(peer|broker\\.net) +(?:.* reason=)?\"?(.+?)\"?(?: (?:leftOut|address)=.*)?");

    @TempDir Path folder;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final PrintStream stderr = System.err;

    /// One connection attempt, which returns when the node closes the connection.
    private interface Knock {
        void at(int port) throws IOException;
    }

    @BeforeEach
    void readTheLog() {
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void showTheLog() {
        System.setErr(stderr);
        System.err.println(log.toString(StandardCharsets.UTF_8));
    }

    @Test
    void whoHasNoCertificateOfTheClusterHarmsNobody() throws Exception {
        // given
        var ours = new Authority(folder.resolve("ours"));
        var theirs = new Authority(folder.resolve("theirs"));
        var settings = new HashMap<String, String>();
        settings.put("ssl.keystore.type", "PEM");
        settings.put(
                "ssl.keystore.location",
                Files.writeString(folder.resolve("node.pem"), ours.issue()).toString());
        settings.put("cluster.tls.certificate", folder.resolve("ours/node.crt").toString());
        settings.put("cluster.tls.key", folder.resolve("ours/node.key").toString());
        settings.put("cluster.tls.trusted", ours.trusted().toString());
        var login =
                Map.<String, Object>of(
                        "security.protocol", "SSL",
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", ours.trusted().toString());
        try (var nodes = new LocalNodes(folder)) {
            nodes.start(List.of("SSL"), settings);
            int clients = nodes.ports("SSL").getFirst();
            int others = nodes.clusterPort(0);

            // when
            long minutes =
                    whileOthersWork(
                            nodes.bootstrap("SSL"),
                            login,
                            () -> {
                                var strangers = new Strangers();
                                strangers.come(clients, saying(IN_THE_CLEAR, 0));
                                strangers.come(clients, saying(OVERSIZED, 100_000));
                                strangers.come(others, saying(IN_THE_CLEAR, 0));
                                strangers.come(others, saying(OVERSIZED, 100_000));
                                strangers.come(others, shaking(ours.sockets()), 4);
                                strangers.come(others, shaking(ours.sockets(theirs.keys())), 4);
                                strangers.come(clients, saying(HALF, 0));
                                strangers.come(others, saying(HALF, 0));
                                return strangers;
                            });

            // then
            assertTold(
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
    void whoDoesNotKnowTheSecretHarmsNobody() throws Exception {
        // given
        try (var nodes = new LocalNodes(folder)) {
            nodes.start(
                    List.of("PLAINTEXT"), Map.of("cluster.secret", "the river under the bridge"));
            int others = nodes.clusterPort(0);

            // when
            long minutes =
                    whileOthersWork(
                            nodes.bootstrap("PLAINTEXT"),
                            Map.of(),
                            () -> {
                                var strangers = new Strangers();
                                strangers.come(others, saying(IN_THE_CLEAR, 0));
                                strangers.come(others, saying(WRONG_PROOF, 0));
                                strangers.come(others, saying(HALF_A_PROOF, 0));
                                return strangers;
                            });

            // then
            assertTold(
                    minutes,
                    "peer: a connection was refused: it does not prove that it knows this"
                            + " cluster.secret",
                    "peer: a node was refused: its cluster.secret is another one");
        }
    }

    /// Makes the connection attempts while a producer runs, and checks the producer's latency and
    /// the process's memory and file descriptors.
    ///
    /// @return the elapsed time in minutes, rounded up
    private static long whileOthersWork(
            String address, Map<String, Object> login, Callable<Strangers> coming)
            throws Exception {
        try (var view = new ClusterView(address, login)) {
            view.create(new NewTopic(TOPIC, 3, (short) LocalNodes.COUNT));
        }
        long began = System.nanoTime();
        var producers = new Producers(address, TOPIC, 3, login);
        try (producers) {
            producers.start(1);
            await().until(() -> producers.allAcknowledgedSince(began));
            producers.forgetGaps();
            var before = ProcessFigures.of(ProcessHandle.current().pid());
            coming.call().awaitEnd();
            var after = ProcessFigures.of(ProcessHandle.current().pid());
            assertThat(producers.longestGap())
                    .isLessThan(
                            Duration.ofSeconds(5)
                                    .multipliedBy((long) Acceptance.machineBusyness()));
            assertThat(after.residentBytes() - before.residentBytes()).isLessThan(MEMORY_BYTES_MAX);
            assertThat(after.openFiles()).isLessThan(before.openFiles() + TIMES);
        }
        assertThat(producers.failures()).isEmpty();
        return 1 + Duration.ofNanos(System.nanoTime() - began).toMinutes();
    }

    /// Asserts that the log has these warnings and no others, at a rate of at most one of each per
    /// minute.
    private void assertTold(long minutes, String... lines) {
        var told =
                log.toString(StandardCharsets.UTF_8)
                        .lines()
                        .map(LINE::matcher)
                        .filter(Matcher::matches)
                        .map(line -> line.group(1) + ": " + line.group(2))
                        .toList();
        assertThat(told).containsOnly(lines).hasSizeLessThanOrEqualTo((int) minutes * lines.length);
    }

    private static Knock saying(byte[] words, int more) {
        return port -> {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(words);
                socket.getOutputStream().write(new byte[more]);
                awaitClose(socket);
            }
        };
    }

    private static Knock shaking(SSLContext sockets) {
        return port -> {
            try (var socket =
                    (SSLSocket) sockets.getSocketFactory().createSocket("127.0.0.1", port)) {
                socket.startHandshake();
                awaitClose(socket);
            }
        };
    }

    private static void awaitClose(Socket socket) throws IOException {
        socket.setSoTimeout(PATIENCE_MS);
        var _ = socket.getInputStream().readAllBytes();
    }

    /// Runs [#TIMES] attempts of each kind, at most [#AT_ONCE] of them concurrently.
    private static final class Strangers {
        private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        private final Semaphore room = new Semaphore(AT_ONCE);
        private final AtomicInteger leftAlone = new AtomicInteger();

        private void come(int port, Knock knock) {
            come(port, knock, AT_ONCE);
        }

        /// @param atOnce the maximum concurrency; low for CPU-intensive attempts, which would
        ///     starve the nodes in this process
        private void come(int port, Knock knock, int atOnce) {
            int share = AT_ONCE / atOnce;
            for (int i = 0; i < TIMES; i++) {
                room.acquireUninterruptibly(share);
                threads.execute(() -> {
                    try {
                        knock.at(port);
                    } catch (SocketTimeoutException e) {
                        leftAlone.incrementAndGet();
                    } catch (IOException _) {
                        // A connection reset also counts as a rejection.
                    } finally {
                        room.release(share);
                    }
                });
            }
        }

        private void awaitEnd() {
            threads.close();
            assertThat(leftAlone).hasValue(0);
        }
    }
}
