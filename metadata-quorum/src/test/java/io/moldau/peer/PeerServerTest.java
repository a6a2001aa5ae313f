package io.moldau.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.moldau.env.FreePorts;
import io.moldau.env.HostPort;
import io.moldau.proto.quorum.AppendRequest;
import io.moldau.proto.quorum.AppendResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class PeerServerTest {
    private static final MethodDescriptor<AppendRequest, AppendResponse> ECHO =
            MethodDescriptor.newBuilder(
                            ProtoUtils.marshaller(AppendRequest.getDefaultInstance()),
                            ProtoUtils.marshaller(AppendResponse.getDefaultInstance()))
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("test.Echo/Echo")
                    .build();

    @TempDir Path temp;
    private @Nullable PeerServer server;
    private @Nullable PeerChannels channels;

    @AfterEach
    void close() {
        if (channels != null) {
            channels.close();
        }
        if (server != null) {
            server.close();
        }
    }

    private PeerServer startServer(int port, Optional<PeerTls> tls) {
        var listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        var open = PeerServer.open(listen, tls);
        open.serve(
                ServerServiceDefinition.builder("test.Echo")
                        .addMethod(
                                ECHO,
                                ServerCalls.asyncUnaryCall((request, replies) -> {
                                    replies.onNext(
                                            AppendResponse.newBuilder()
                                                    .setCorrelationId(request.getCorrelationId())
                                                    .build());
                                    replies.onCompleted();
                                }))
                        .build());
        server = open;
        return open;
    }

    private PeerChannels openChannels(Optional<PeerTls> tls) {
        var open = PeerChannels.open(tls);
        channels = open;
        return open;
    }

    private static HostPort addressOf(PeerServer server) {
        return new HostPort("127.0.0.1", server.address().getPort());
    }

    private static long echo(PeerChannels channels, HostPort address, long number) {
        return ClientCalls.blockingUnaryCall(
                        channels.to(address),
                        ECHO,
                        CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS),
                        AppendRequest.newBuilder().setCorrelationId(number).build())
                .getCorrelationId();
    }

    private static Status.Code statusCode(PeerChannels channels, HostPort address) {
        try {
            echo(channels, address, 1);
            return Status.Code.OK;
        } catch (StatusRuntimeException failure) {
            return failure.getStatus().getCode();
        }
    }

    @Test
    void reusesOneConnectionPerAddress() {
        var address = addressOf(startServer(0, Optional.empty()));
        var client = openChannels(Optional.empty());

        assertThat(echo(client, address, 7)).isEqualTo(7);
        assertThat(client.to(address)).isSameAs(client.to(address));
    }

    @Test
    void reachesANodeThatHasJustStarted() {
        var first = startServer(FreePorts.next(), Optional.empty());
        var address = addressOf(first);
        first.close();
        var client = openChannels(Optional.empty());
        await().until(() ->
                client.to(address).getState(true) == ConnectivityState.TRANSIENT_FAILURE);
        startServer(address.port(), Optional.empty());

        client.toRunningNode(address, Duration.ofSeconds(30));

        assertThat(statusCode(client, address)).isEqualTo(Status.Code.OK);
    }

    @Test
    void reportsARecentDisconnectForALimitedTime() {
        var open = startServer(0, Optional.empty());
        var address = addressOf(open);
        var client = openChannels(Optional.empty());
        boolean beforeConnecting = client.isRecentlyDisconnected(address);
        echo(client, address, 7);
        boolean whileConnected = client.isRecentlyDisconnected(address);

        open.close();

        await().until(() -> client.isRecentlyDisconnected(address));
        assertThat(beforeConnecting).isFalse();
        assertThat(whileConnected).isFalse();
        await().atMost(Duration.ofSeconds(10)).until(() -> !client.isRecentlyDisconnected(address));
    }

    @Test
    void releasesItsPortBeforeCloseReturns() {
        for (int round = 0; round < 30; round++) {
            int port = FreePorts.next();

            startServer(port, Optional.empty()).close();

            assertThat(FreePorts.isFree(port)).as("round %s", round).isTrue();
        }
    }

    @Test
    void reportsThatItsPortIsInUse() throws Exception {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();

            assertThatThrownBy(() -> startServer(port, Optional.empty()))
                    .isInstanceOf(PeerUnavailableException.class)
                    .hasMessageContaining(Integer.toString(port))
                    .hasMessageContaining("cluster.listen");
        }
    }

    @Test
    void distinguishesATerminatedProcessFromAnUnresponsiveOne() throws Exception {
        var open = startServer(0, Optional.empty());
        var client = openChannels(Optional.empty());

        assertThat(client.probe(addressOf(open), 5000).join()).isEqualTo(ProbeResult.CONNECTED);
        open.close();
        // Another process may briefly have been assigned the port.
        await().atMost(Duration.ofSeconds(20))
                .until(() -> client.probe(addressOf(open), 5000).join() == ProbeResult.REFUSED);
        // The kernel drops SYNs while the accept backlog is full.
        try (var full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var address = new HostPort("127.0.0.1", full.getLocalPort());
            await().atMost(Duration.ofSeconds(20))
                    .until(() -> client.probe(address, 200).join() == ProbeResult.TIMED_OUT);
        }
    }

    /// This happens when a connection attempt arrives just as the process terminates.
    @Test
    void detectsATerminatedProcessWhenTheFirstAttemptGetsNoResponse() throws Exception {
        // given
        var client = openChannels(Optional.empty());
        CompletableFuture<ProbeResult> probe;
        try (var full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var address = new HostPort("127.0.0.1", full.getLocalPort());
            await().atMost(Duration.ofSeconds(20))
                    .until(() -> client.probe(address, 200).join() == ProbeResult.TIMED_OUT);
            probe = client.probe(address, 5000);
            // When this returns, the first connection attempt is in flight.
            client.probe(address, 50).join();

            // when: the port closes
        }

        // then
        assertThat(probe.join()).isEqualTo(ProbeResult.REFUSED);
    }

    @Test
    void reconnectsToARestartedServerWithoutBackingOff() throws Exception {
        var first = startServer(FreePorts.next(), Optional.empty());
        var address = addressOf(first);
        var client = openChannels(Optional.empty());
        echo(client, address, 1);
        first.close();
        // With gRPC's exponential backoff, these attempts would take more than ten minutes.
        try (var rejecting =
                new ServerSocket(address.port(), 1, InetAddress.getByName(address.host()))) {
            rejecting.setSoTimeout(20_000);
            await().until(() -> client.to(address).getState(true) != ConnectivityState.READY);
            for (int attempt = 0; attempt < 15; attempt++) {
                rejecting.accept().close();
            }
        }

        startServer(address.port(), Optional.empty());

        await().until(() -> statusCode(client, address) == Status.Code.OK);
    }

    @Test
    void acceptsOnlyNodesWithATrustedCertificate() throws Exception {
        var tls = PeerTestCertificates.createIn(temp.resolve("ours"));
        var untrusted = PeerTestCertificates.createIn(temp.resolve("strangers"));
        var address = addressOf(startServer(0, Optional.of(tls)));

        assertThat(echo(openChannels(Optional.of(tls)), address, 7)).isEqualTo(7);
        var trustsUs =
                new PeerTls(
                        untrusted.certificateChain(),
                        untrusted.privateKey(),
                        Optional.empty(),
                        tls.trustedCertificates());
        for (var other : new PeerTls[] {null, untrusted, trustsUs}) {
            try (var untrustedClient = PeerChannels.open(Optional.ofNullable(other))) {
                assertThat(statusCode(untrustedClient, address)).isEqualTo(Status.Code.UNAVAILABLE);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void manyIncompleteTlsHandshakesDoNotBlockANode(boolean sendsFirstByte) throws Exception {
        var tls = Optional.of(PeerTestCertificates.createIn(temp.resolve("ours")));
        var address = addressOf(startServer(0, tls));
        var idle = new ArrayList<Socket>();
        try {
            for (int i = 0; i < 300; i++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), address.port()));
                if (sendsFirstByte) {
                    idle.getLast().getOutputStream().write(22); // A TLS handshake record.
                }
            }

            assertThat(echo(openChannels(tls), address, 7)).isEqualTo(7);
            for (var first : idle.subList(0, sendsFirstByte ? 100 : 200)) {
                first.setSoTimeout(2_000);
                assertThat(first.getInputStream().read()).isNegative();
            }
            assertThat(echo(channels, address, 8)).isEqualTo(8);
        } finally {
            for (var socket : idle) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHandshakesOfALargeClusterAreNotClosed(boolean sendsFirstByte) throws Exception {
        var tls = Optional.of(PeerTestCertificates.createIn(temp.resolve("ours")));
        var server = startServer(0, tls);
        server.expectNodes(() -> 100);
        var pending = new ArrayList<Socket>();
        try {
            for (int i = 0; i < 250; i++) {
                pending.add(
                        new Socket(InetAddress.getLoopbackAddress(), server.address().getPort()));
                if (sendsFirstByte) {
                    pending.getLast().getOutputStream().write(22); // A TLS handshake record.
                }
            }

            // This connection is accepted after all others.
            assertThat(echo(openChannels(tls), addressOf(server), 7)).isEqualTo(7);

            pending.getFirst().setSoTimeout(50);
            assertThatThrownBy(pending.getFirst().getInputStream()::read)
                    .isInstanceOf(SocketTimeoutException.class);
        } finally {
            for (var socket : pending) {
                socket.close();
            }
        }
    }

    @Test
    void usesChangedCertificatesForNewConnections() throws Exception {
        // given
        var tls = PeerTestCertificates.createIn(temp.resolve("ours"));
        var next = PeerTestCertificates.createIn(temp.resolve("next"));
        var address = addressOf(startServer(0, Optional.of(tls)));
        assertThat(statusCode(openChannels(Optional.of(next)), address))
                .isEqualTo(Status.Code.UNAVAILABLE);

        // when
        replace(next.certificateChain(), tls.certificateChain());
        try (var between = PeerChannels.open(Optional.of(next))) {
            assertThat(statusCode(between, address)).isEqualTo(Status.Code.UNAVAILABLE);
        }
        replace(next.privateKey(), tls.privateKey());
        replace(next.trustedCertificates(), tls.trustedCertificates());

        // then
        await().until(() -> statusCode(channels, address) == Status.Code.OK);
    }

    private static void replace(Path source, Path file) throws IOException {
        Files.copy(source, file, StandardCopyOption.REPLACE_EXISTING);
    }
}
