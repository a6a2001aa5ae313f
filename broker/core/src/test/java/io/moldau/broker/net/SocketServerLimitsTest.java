package io.moldau.broker.net;

import static io.moldau.broker.net.Frames.metadata;
import static io.moldau.broker.net.Frames.produce;
import static io.moldau.broker.net.NetConfigs.withConnections;
import static io.moldau.broker.net.NetConfigs.withIdleMsMax;
import static io.moldau.broker.net.NetConfigs.withQueuedRequestBytesMax;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests the memory limit, the idle timeout and the connection limits.
final class SocketServerLimitsTest {
    private final BlockingQueue<CompletableFuture<ProduceResponseData>> produces =
            new LinkedBlockingQueue<>();

    /// Counted down when any client disconnects.
    private final CountDownLatch disconnected = new CountDownLatch(1);

    private final StubRequestHandler<ProduceRequestData, ProduceResponseData>
            deferredProduceHandler =
                    new StubRequestHandler<>(
                            ApiKeys.PRODUCE,
                            (context, _) -> {
                                var future = new CompletableFuture<ProduceResponseData>();
                                context.connection().onEnd(disconnected::countDown);
                                produces.add(future);
                                return future;
                            });

    @Test
    void requestMemoryStaysWithinTheBudget() throws InterruptedException {
        int requestBytes = 400_000;
        try (var broker =
                SocketServerFixture.start(
                        config -> withQueuedRequestBytesMax(config, 1_000_000),
                        deferredProduceHandler)) {
            // given
            var clients = List.of(broker.client(), broker.client(), broker.client());

            // when
            clients.get(0).send(produce(1, 1, new byte[requestBytes]));
            var first = produces.poll(10, TimeUnit.SECONDS);
            clients.get(1).send(produce(1, 1, new byte[requestBytes]));
            var second = produces.poll(10, TimeUnit.SECONDS);
            clients.get(2).send(produce(1, 1, new byte[requestBytes]));
            second.complete(new ProduceResponseData());
            var third = produces.poll(10, TimeUnit.SECONDS);
            long held = broker.server.queuedRequestBytes();
            first.complete(new ProduceResponseData());
            third.complete(new ProduceResponseData());

            // then
            assertThat(held).isBetween(2L * requestBytes, 1_000_000L);
            assertThat(clients).allSatisfy(c -> assertThat(c.receiveCorrelationId()).isEqualTo(1));
        }
    }

    @Test
    void acceptsARequestLargerThanTheBudgetWhenNoMemoryIsReserved() throws InterruptedException {
        try (var broker =
                SocketServerFixture.start(
                        config -> withQueuedRequestBytesMax(config, 1_000),
                        deferredProduceHandler)) {
            // given
            var client = broker.client();

            // when
            client.send(produce(1, 1, new byte[100_000]));
            produces.poll(10, TimeUnit.SECONDS).complete(new ProduceResponseData());

            // then
            assertThat(client.receiveCorrelationId()).isEqualTo(1);
        }
    }

    /// A four-byte length prefix must not make the broker allocate a hundred megabytes.
    @Test
    void reservesLittleMemoryForALengthPrefix() throws InterruptedException {
        try (var broker =
                SocketServerFixture.start(
                        config -> withQueuedRequestBytesMax(config, 1_000_000),
                        deferredProduceHandler)) {
            // given
            var length = ByteBuffer.allocate(5).putInt(50_000_000).array();
            for (int i = 0; i < 10; i++) {
                broker.client().send(length);
            }
            await().until(() ->
                    broker.server.queuedRequestBytes()
                            == 10L * FrameReader.INITIAL_BUFFER_BYTES_MAX);
            var validClient = broker.client();

            // when
            validClient.send(produce(1, 1, new byte[100_000]));
            produces.poll(10, TimeUnit.SECONDS).complete(new ProduceResponseData());

            // then
            assertThat(validClient.receiveCorrelationId()).isEqualTo(1);
        }
    }

    @Test
    void lengthPrefixesCannotExceedTheBudget() {
        try (var broker =
                SocketServerFixture.start(
                        config -> withQueuedRequestBytesMax(config, 1_000_000),
                        deferredProduceHandler)) {
            // given
            var length = ByteBuffer.allocate(5).putInt(600_000).array();
            long fitting =
                    1_000_000
                            / FrameReader.INITIAL_BUFFER_BYTES_MAX
                            * FrameReader.INITIAL_BUFFER_BYTES_MAX;

            // when
            for (int i = 0; i < 40; i++) {
                broker.client().send(length);
            }

            // then
            await().until(() -> broker.server.queuedRequestBytes() == fitting);
            await().during(Duration.ofMillis(100))
                    .until(() -> broker.server.queuedRequestBytes() == fitting);
        }
    }

    /// Each partial frame holds memory that the others need in order to complete.
    @Test
    void growingFramesDoNotDeadlock() throws InterruptedException {
        try (var broker =
                SocketServerFixture.start(
                        config -> withQueuedRequestBytesMax(config, 1_000_000),
                        deferredProduceHandler)) {
            // given
            var clients = Stream.generate(broker::client).limit(4).toList();
            var frame = produce(1, 1, new byte[600_000]);
            int half = 250_000;
            clients.forEach(client -> client.send(Arrays.copyOf(frame, half)));
            await().until(() -> broker.server.queuedRequestBytes() > 500_000);

            // when
            clients.forEach(client -> client.send(Arrays.copyOfRange(frame, half, frame.length)));
            for (int i = 0; i < clients.size(); i++) {
                produces.poll(10, TimeUnit.SECONDS).complete(new ProduceResponseData());
            }

            // then
            assertThat(clients)
                    .allSatisfy(client -> assertThat(client.receiveCorrelationId()).isEqualTo(1));
        }
    }

    /// The shard may still be reading the records.
    @Test
    void retainsTheRecordsOfAnInFlightProduceAfterTheClientDisconnects()
            throws InterruptedException {
        try (var broker = SocketServerFixture.start(deferredProduceHandler)) {
            // given
            var client = broker.client();
            client.send(produce(1, 1, new byte[1_000]));
            var produce = produces.poll(10, TimeUnit.SECONDS);
            client.close();
            await().until(() -> disconnected.getCount() == 0);
            long heldAfterClose = broker.server.queuedRequestBytes();

            // when
            produce.complete(new ProduceResponseData());

            // then
            assertThat(heldAfterClose).isGreaterThan(1_000);
            await().until(() -> broker.server.queuedRequestBytes() == 0);
        }
    }

    @Test
    void closesIdleConnectionsWithOrWithoutAPartialFrame() {
        try (var broker =
                SocketServerFixture.start(
                        config -> withIdleMsMax(config, 100),
                        StubRequestHandler.immediate(ApiKeys.METADATA))) {
            // given
            var idle = broker.client();
            var incomplete = broker.client();

            // when
            incomplete.send(new byte[] {0, 0, 1, 0, 42});

            // then
            assertThat(idle.isClosedByBroker()).isTrue();
            assertThat(incomplete.isClosedByBroker()).isTrue();
        }
    }

    @Test
    void aConnectionWithAnInFlightRequestIsNotIdle() {
        var pending = new CompletableFuture<MetadataResponseData>();
        var metadataHandler =
                new StubRequestHandler<MetadataRequestData, MetadataResponseData>(
                        ApiKeys.METADATA, (_, _) -> pending);
        try (var broker =
                SocketServerFixture.start(
                        config -> withIdleMsMax(config, 2_000), metadataHandler)) {
            // given
            var request = metadata(1);
            var client = broker.client();
            client.send(request);

            // when
            await().during(Duration.ofMillis(2_500))
                    .until(() -> broker.server.connectionCount() == 1);
            pending.complete(new MetadataResponseData());

            // then
            assertThat(client.receiveCorrelationId()).isEqualTo(1);
        }
    }

    @Test
    void newConnectionsWaitAtTheConnectionLimit() {
        try (var broker =
                SocketServerFixture.start(
                        config -> withConnections(config, 1, Integer.MAX_VALUE, Map.of()),
                        StubRequestHandler.immediate(ApiKeys.METADATA))) {
            // given
            var first = broker.client();
            first.send(metadata(1)).receiveCorrelationId();
            var second = broker.client();
            second.send(metadata(2));
            boolean waited = second.receivesNothingFor(200);

            // when
            first.close();

            // then
            assertThat(waited).isTrue();
            assertThat(broker.client().send(metadata(3)).receivesNothingFor(100)).isTrue();
            assertThat(second.receiveCorrelationId()).isEqualTo(2);
        }
    }

    /// Otherwise a few dozen simultaneous connections would fill the listen backlog, and some would
    /// wait for a minute.
    @Test
    void acceptsConnectionsWhileTheNetworkThreadsAreBusy() {
        var entered = new AtomicInteger();
        var unblock = new CompletableFuture<Void>();
        var slow =
                new StubRequestHandler<MetadataRequestData, MetadataResponseData>(
                        ApiKeys.METADATA,
                        (_, _) -> {
                            entered.incrementAndGet();
                            unblock.join();
                            return CompletableFuture.completedFuture(new MetadataResponseData());
                        });
        try (var broker = SocketServerFixture.start(slow)) {
            // given
            int threads = SocketServerFixture.loopback().networkThreads();
            var clients = Stream.generate(broker::client).limit(threads).toList();
            await().until(() -> broker.server.connectionCount() == threads);
            clients.forEach(client -> client.send(metadata(1)));
            await().until(() -> entered.get() == threads);

            // when
            broker.client();

            // then
            try {
                await().until(() -> broker.server.connectionCount() == threads + 1);
            } finally {
                unblock.complete(null);
            }
        }
    }

    @Test
    void rejectsConnectionsBeyondThePerIpLimit() {
        try (var broker =
                SocketServerFixture.start(
                        config ->
                                withConnections(
                                        config, Integer.MAX_VALUE, 100, Map.of("127.0.0.1", 1)),
                        StubRequestHandler.immediate(ApiKeys.METADATA))) {
            // given
            var first = broker.client();
            first.send(metadata(1)).receiveCorrelationId();
            boolean rejected = broker.client().isClosedByBroker();

            // when
            first.close();
            await().until(() -> broker.server.connectionCount() == 0);

            // then
            assertThat(rejected).isTrue();
            assertThat(broker.client().send(metadata(2)).receiveCorrelationId()).isEqualTo(2);
        }
    }

    private static SocketServerFixture withPerIpLimit(
            int limit, ApiKeys delayed, CompletableFuture<ApiMessage> response) {
        return SocketServerFixture.start(
                config -> withConnections(config, Integer.MAX_VALUE, limit, Map.of()),
                StubRequestHandler.immediate(ApiKeys.METADATA),
                new StubRequestHandler<>(delayed, (_, _) -> response));
    }

    /// Sends a request that is delayed, and another one behind it.
    private static void leaveDuring(ApiKeys api, SocketServerFixture broker) {
        var client = servedClient(broker);
        var request = Frames.frame(api, api.latestVersion(), 2, api.messageType.newRequest());
        client.send(Frames.concat(request, metadata(3))).close();
    }

    /// Retries, because the node may accept a connection before it sees the end of another one.
    private static RawFrameClient servedClient(SocketServerFixture broker) {
        return await().pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(
                        () -> {
                            var client = broker.client();
                            client.send(metadata(1)).receiveCorrelationId();
                            return client;
                        },
                        Objects::nonNull);
    }

    @ParameterizedTest
    @EnumSource(names = {"JOIN_GROUP", "SYNC_GROUP"})
    void clientsThatLeaveDuringARebalanceKeepNoConnection(ApiKeys api) {
        var rebalance = new CompletableFuture<ApiMessage>();
        try (var broker = withPerIpLimit(2, api, rebalance)) {
            for (int i = 0; i < 6; i++) {
                leaveDuring(api, broker);
            }

            await().until(() -> broker.server.connectionCount() == 0);
            assertThat(rebalance).isNotDone();
        }
    }

    @Test
    void clientsThatLeaveDuringARequestGiveUpTheirPlacesUpToTheLimit() {
        var deletion = new CompletableFuture<ApiMessage>();
        try (var broker = withPerIpLimit(2, ApiKeys.DELETE_RECORDS, deletion)) {
            for (int i = 0; i < 4; i++) {
                leaveDuring(ApiKeys.DELETE_RECORDS, broker);
            }
            assertThat(broker.client().isClosedByBroker()).isTrue();

            deletion.complete(ApiKeys.DELETE_RECORDS.messageType.newResponse());
            await().until(() -> broker.server.connectionCount() == 0);

            servedClient(broker);
            servedClient(broker);
            assertThat(broker.client().isClosedByBroker()).isTrue();
        }
    }
}
