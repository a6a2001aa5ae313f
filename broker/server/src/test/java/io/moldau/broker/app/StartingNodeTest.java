package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.ClientGate;
import io.moldau.cli.CommandResult;
import io.moldau.cli.node.InitialUserOptions;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import io.moldau.metadata.UserImage;
import io.moldau.testing.TestClients;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Clients that connect as soon as the port of a new node is open.
class StartingNodeTest {
    @TempDir Path directory;
    private final int port = FreePorts.next();
    private final String address = "127.0.0.1:" + port;

    @Test
    void aCommandWaitsUntilTheNodeServesMoreThanApiVersions() {
        var closures = new AtomicInteger(2);
        var options =
                new StartOptions(
                        () -> {},
                        false,
                        (router, _) ->
                                ClientGate.wrap(
                                        router,
                                        () -> false,
                                        () -> closures.getAndDecrement() > 0,
                                        () -> false));
        var settings =
                Map.of(
                        "listeners",
                        "PLAINTEXT://" + address,
                        "log.dir",
                        directory.toString(),
                        "admin.listen",
                        "none");

        try (var _ = InProcessNodes.startNode(settings, List.of(), Clock.system(), options)) {
            assertThat(CommandResult.of("topics create orders -b " + address).assertSuccess())
                    .contains("orders");
        }
    }

    /// kcat exits if its only connection is closed.
    @RepeatedTest(3)
    void theFirstConnectionGetsMetadataWithTheNode() throws Exception {
        var settings =
                Map.of(
                        "listeners",
                        "PLAINTEXT://" + address,
                        "log.dir",
                        directory.toString(),
                        "admin.listen",
                        "none");
        var isConnecting = new CompletableFuture<Void>();
        var response =
                new FutureTask<>(() -> requestMetadataOnce(() -> isConnecting.complete(null)));
        var options =
                new StartOptions(
                        () -> {
                            Thread.ofPlatform().start(response);
                            isConnecting.join();
                        },
                        false,
                        (router, _) -> router);

        try (var _ = InProcessNodes.startNode(settings, List.of(), Clock.system(), options)) {
            assertThat(response.get().brokers()).hasSize(1);
        }
    }

    private MetadataResponse requestMetadataOnce(Runnable onRefused) throws IOException {
        var header = new RequestHeader(ApiKeys.METADATA, (short) 4, "first", 0);
        var request =
                Utils.toArray(
                        MetadataRequest.Builder.allTopics()
                                .build(header.apiVersion())
                                .serializeWithHeader(header));
        try (var socket =
                await().atMost(TestNodes.TIMEOUT)
                        .pollInSameThread()
                        .pollInterval(Duration.ofNanos(1))
                        .ignoreExceptionsMatching(failure -> {
                            onRefused.run();
                            return failure instanceof ConnectException;
                        })
                        .until(
                                () -> new Socket(InetAddress.getLoopbackAddress(), port),
                                Socket::isConnected)) {
            socket.getOutputStream()
                    .write(
                            ByteBuffer.allocate(Integer.BYTES + request.length)
                                    .putInt(request.length)
                                    .put(request)
                                    .array());
            var in = new DataInputStream(socket.getInputStream());
            return (MetadataResponse)
                    AbstractResponse.parseResponse(
                            ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        }
    }

    @Test
    void aLoginDoesNotFailBeforeTheInitialUserIsCreated() throws Exception {
        // Kafka's SCRAM client formats the iteration count with the default locale.
        var locale = Locale.getDefault();
        Locale.setDefault(Locale.ROOT);
        var kim =
                CommandLine.populateCommand(
                                new InitialUserOptions(),
                                "--add-scram",
                                "SCRAM-SHA-512=[name=kim,password=secret]")
                        .users(Map.of())
                        .getFirst();
        // The other users delay the creation of the last one.
        var users = new ArrayList<UserImage>();
        for (int i = 0; i < 2_000; i++) {
            users.add(new UserImage("user-" + i, kim.credentials(), false));
        }
        users.add(kim);
        var settings =
                Map.of(
                        "listeners",
                        "SASL_PLAINTEXT://" + address,
                        "sasl.enabled.mechanisms",
                        "SCRAM-SHA-512",
                        "log.dir",
                        directory.toString(),
                        "admin.listen",
                        "none");
        var replies = new ArrayList<KafkaFuture<String>>();

        try (var admin = adminWithoutBackoff();
                var node =
                        InProcessNodes.startNode(
                                settings,
                                users,
                                Clock.system(),
                                new StartOptions(
                                        () -> replies.add(admin.describeCluster().clusterId()),
                                        false,
                                        (router, _) -> router))) {
            assertThat(replies.getFirst().get()).isEqualTo(node.clusterId());
        } finally {
            Locale.setDefault(locale);
        }
    }

    private Admin adminWithoutBackoff() {
        return TestClients.of(address)
                .with(
                        Map.of(
                                "reconnect.backoff.ms",
                                "1",
                                "reconnect.backoff.max.ms",
                                "1",
                                "retry.backoff.ms",
                                "1",
                                "retry.backoff.max.ms",
                                "1",
                                "security.protocol",
                                "SASL_PLAINTEXT",
                                "sasl.mechanism",
                                "SCRAM-SHA-512",
                                "sasl.jaas.config",
                                ScramLoginModule.class.getName()
                                        + " required username=kim password=secret;"))
                .admin();
    }
}
