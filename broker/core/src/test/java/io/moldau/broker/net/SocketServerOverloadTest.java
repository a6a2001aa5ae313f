package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.security.TestSecurity;
import io.moldau.env.Clock;
import io.moldau.env.MemoryUse;
import io.moldau.env.TestCertificateAuthority;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a heavy or stalled client costs the other clients of its event loop little.
final class SocketServerOverloadTest {
    private static final int FILE_BYTES = 4_000_000;
    private static final long LATER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static Path certificate;
    private static SocketFactory tls;
    private static FileChannel file;

    @BeforeAll
    static void createFiles(@TempDir Path directory) throws Exception {
        var authority = new TestCertificateAuthority(directory);
        certificate = authority.pem("node");
        var client = new DefaultSslEngineFactory();
        client.configure(
                Map.of(
                        "ssl.protocol", "TLSv1.3",
                        "ssl.cipher.suites", List.of(),
                        "ssl.enabled.protocols", List.of(),
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", authority.trusted().toString()));
        tls = client.sslContext().getSocketFactory();
        file = TempPayload.file(directory, FILE_BYTES);
    }

    @AfterAll
    static void closeFile() throws IOException {
        file.close();
    }

    private static SocketServerFixture start(String protocol, RequestHandler<?, ?> handler) {
        var config =
                BrokerConfig.load(
                        SettingSources.of(
                                Map.of(
                                        "listeners",
                                        protocol + "://127.0.0.1:0",
                                        "ssl.keystore.type",
                                        "PEM",
                                        "ssl.keystore.location",
                                        certificate.toString())));
        var security =
                TestSecurity.listener(
                        config.listeners().getFirst(), config, (_, _) -> null, Clock.system());
        var listener =
                new ListenerConfig(protocol, "127.0.0.1", 0, Integer.MAX_VALUE, 0, () -> security);
        return SocketServerFixture.start(
                _ -> NetConfigs.of(List.of(listener)),
                handler,
                StubRequestHandler.immediate(ApiKeys.API_VERSIONS));
    }

    private static RawFrameClient connect(SocketServerFixture broker, String protocol) {
        return broker.client(protocol.equals("SSL") ? tls : SocketFactory.getDefault());
    }

    private static RequestHandler<?, ?> fetching(Supplier<List<? extends BaseRecords>> records) {
        return new StubRequestHandler<FetchRequestData, FetchResponseData>(
                ApiKeys.FETCH,
                (_, _) -> {
                    var topic = new FetchableTopicResponse().setTopic("t");
                    for (var each : records.get()) {
                        topic.partitions().add(new PartitionData().setRecords(each));
                    }
                    return CompletableFuture.completedFuture(
                            new FetchResponseData().setResponses(List.of(topic)));
                });
    }

    private static byte[] fetch() {
        return Frames.frame(ApiKeys.FETCH, 12, 1, new FetchRequestData());
    }

    private static void assertIsServed(RawFrameClient client) {
        client.send(Frames.frame(ApiKeys.API_VERSIONS, 2, 7, new ApiVersionsRequestData()));
        assertThat(client.receiveCorrelationId()).isEqualTo(7);
    }

    private static List<TempPayload> payloads(int count, int bytes) {
        return IntStream.range(0, count).mapToObj(i -> TempPayload.of(file, i, bytes)).toList();
    }

    private static void assertReceives(RawFrameClient client, List<TempPayload> payloads) {
        var response =
                Frames.parseResponse(new FetchResponseData(), 12, client.receive().orElseThrow());
        var partitions = response.responses().getFirst().partitions();
        for (int i = 0; i < payloads.size(); i++) {
            var payload = payloads.get(i);
            var expected = TempPayload.content((int) payload.position(), payload.sizeInBytes());
            assertThat(((MemoryRecords) partitions.get(i).records()).buffer())
                    .isEqualTo(ByteBuffer.wrap(expected));
        }
    }

    private static void assertReleasedOnce(List<TempPayload> payloads) {
        assertThat(payloads).allSatisfy(payload -> assertThat(payload.releases).hasValue(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "SSL"})
    void unreadResponseHoldsOneChunkAndArrivesWhole(String protocol) {
        var payloads = new ArrayList<>(payloads(600, 30_000));
        payloads.add(300, TempPayload.of(file, 9, 3_000_000));
        try (var broker = start(protocol, fetching(() -> payloads))) {
            var paused = connect(broker, protocol).send(fetch());
            await().until(() -> broker.responseBytes() > 0);

            assertIsServed(connect(broker, protocol));

            assertThat(broker.pinnedBytes()).isLessThan(1_000_000);
            assertThat(broker.responseBytes()).isBetween(1L, 1_000_000L);
            assertReceives(paused, payloads);
        }
        assertReleasedOnce(payloads);
    }

    @Test
    void fileRegionsAndCopiedRecordsThatShareTurnsArriveInOrder() {
        var payloads = new ArrayList<>(payloads(20, 40_000));
        for (int i = 0; i < 6; i++) {
            payloads.add(TempPayload.of(file, i, 2_500_000));
            payloads.addAll(payloads(i, 30_000));
        }
        try (var broker = start("PLAINTEXT", fetching(() -> payloads))) {
            assertReceives(broker.client().send(fetch()), payloads);
        }
        assertReleasedOnce(payloads);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "SSL"})
    void recordsAreReleasedOnceIfTheClientDisconnectsDuringTheResponse(String protocol) {
        var payloads = new CopyOnWriteArrayList<TempPayload>();
        Supplier<List<? extends BaseRecords>> records =
                () -> {
                    var next = payloads(10, FILE_BYTES / 2);
                    payloads.addAll(next);
                    return next;
                };
        try (var broker = start(protocol, fetching(records))) {
            for (int i = 0; i < 10; i++) {
                var client = connect(broker, protocol).send(fetch());
                assertThat(client.receivesNothingFor(10_000)).isFalse();
                client.reset();
            }
        }
        assertReleasedOnce(payloads);
    }

    @Test
    void stalledReadersAreClosedLargestFirstWhenMemoryIsExhausted() {
        var sizes = new LinkedBlockingQueue<>(List.of(12_000_000, 7_000_000));
        Supplier<List<? extends BaseRecords>> records =
                () -> List.of(MemoryRecords.readableRecords(ByteBuffer.allocate(sizes.remove())));
        try (var broker = start("PLAINTEXT", fetching(records))) {
            var larger = broker.client().send(fetch());
            await().until(() -> broker.responseBytes() >= 12_000_000);
            var smaller = broker.client().send(fetch());
            await().until(() -> broker.responseBytes() >= 19_000_000);
            await().until(() -> broker.blockedConnections() == 2);

            broker.connections.monitor.check(System.nanoTime() + LATER_NANOS);

            await().until(() -> broker.responseBytes() < 8_000_000);
            assertThat(larger.isClosedByBroker()).isTrue();
            assertThat(smaller.receiveCorrelationId()).isEqualTo(1);
        }
    }

    /// The monitor's time is ahead, so for the kernel the client has received bytes recently.
    @Test
    @EnabledOnOs(OS.LINUX)
    void readerWithTheLargeWindowIsClosedOnlyAfterFurtherTimeouts() {
        var count = new AtomicInteger(8);
        try (var broker =
                start("PLAINTEXT", fetching(() -> payloads(count.get(), FILE_BYTES / 2)))) {
            var client = broker.client();
            assertIsServed(client);
            await().until(() -> broker.connections.handlers.size() == 1);
            var socket =
                    (EpollSocketChannel) broker.connections.handlers.keySet().iterator().next();
            var memory = broker.connections.handlers.get(socket).responseMemory();
            await().until(() ->
                    client.send(fetch()).receiveCorrelationId() == 1
                            && socket.config().getTcpNotSentLowAt() == SendWindow.FAST_BYTES);
            count.set(50); // More than the buffers of both sockets take.
            client.send(fetch());
            long settledNanos = TimeUnit.MILLISECONDS.toNanos(500);
            await().until(() -> memory.isStalledSince(System.nanoTime() - settledNanos));
            long heldBytes = broker.memory.account(MemoryUse.RESPONSES).limitBytes();

            memory.reserve(heldBytes);
            try {
                assertThat(isOpenAfterTimeout(broker, socket)).isTrue();
                await().until(() -> !isOpenAfterTimeout(broker, socket));
            } finally {
                memory.release(heldBytes);
            }
        }
    }

    private static boolean isOpenAfterTimeout(
            SocketServerFixture broker, EpollSocketChannel socket) {
        broker.connections.monitor.check(System.nanoTime() + LATER_NANOS);
        // The monitor closes a connection in a task of its event loop.
        return CompletableFuture.supplyAsync(socket::isActive, socket.eventLoop()).join();
    }

    @Test
    void listingWaitsForMemoryAndSmallRequestsDoNot() {
        try (var broker = start("PLAINTEXT", StubRequestHandler.immediate(ApiKeys.METADATA))) {
            var account = broker.memory.account(MemoryUse.RESPONSES);
            account.reserve(account.limitBytes());
            var listing = broker.client().send(Frames.metadata(3));
            await().until(() -> broker.server.connectionsWaitingForMemory() == 1);

            var small = broker.client();
            assertIsServed(small);
            small.send(Frames.frame(ApiKeys.METADATA, 9, 4, new MetadataRequestData()));
            assertThat(small.receiveCorrelationId()).isEqualTo(4);
            account.release(account.limitBytes());
            broker.connections.monitor.check(System.nanoTime());

            assertThat(listing.receiveCorrelationId()).isEqualTo(3);
        }
    }

    @Test
    void waitingFetchesNeitherDelayListingsNorAreClosed() {
        var records = new CompletableFuture<FetchResponseData>();
        var topic =
                new FetchRequestData.FetchTopic()
                        .setTopic("t")
                        .setPartitions(
                                Collections.nCopies(2_000, new FetchRequestData.FetchPartition()));
        var fetch =
                Frames.frame(
                        ApiKeys.FETCH, 12, 1, new FetchRequestData().setTopics(List.of(topic)));
        try (var broker =
                SocketServerFixture.start(
                        new StubRequestHandler<>(ApiKeys.FETCH, (_, _) -> records),
                        StubRequestHandler.immediate(ApiKeys.METADATA))) {
            var consumers =
                    IntStream.range(0, 40).mapToObj(_ -> broker.client().send(fetch)).toList();
            await().until(() -> broker.server.connectionsWaitingForMemory() == 30);

            assertThat(broker.client().send(Frames.metadata(3)).receiveCorrelationId())
                    .isEqualTo(3);
            broker.connections.monitor.check(System.nanoTime() + LATER_NANOS);
            records.complete(new FetchResponseData());

            assertThat(consumers).allMatch(consumer -> consumer.receiveCorrelationId() == 1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FETCH", "SHARE_FETCH"})
    void wideFetchWaitsBrieflyForRecordsOnlyWhileItsMemoryIsScarce(ApiKeys api) throws Exception {
        var waits = new LinkedBlockingQueue<Integer>();
        var handler =
                new StubRequestHandler<ApiMessage, ApiMessage>(
                        api,
                        (_, request) -> {
                            waits.add(
                                    request instanceof FetchRequestData fetch
                                            ? fetch.maxWaitMs()
                                            : ((ShareFetchRequestData) request).maxWaitMs());
                            return CompletableFuture.completedFuture(api.messageType.newResponse());
                        });
        try (var broker = SocketServerFixture.start(handler)) {
            var client = broker.client().send(wideFetch(api));
            assertThat(client.receiveCorrelationId()).isEqualTo(1);
            assertThat(waits.take()).isGreaterThan(500);
            var others = broker.connections.resources.responses().new Share();
            long heldBytes = broker.memory.account(MemoryUse.RESPONSES).limitBytes() / 4;

            others.admitAtOnce(api, heldBytes);
            assertThat(client.send(wideFetch(api)).receiveCorrelationId()).isEqualTo(1);
            others.releaseAdmitted(api, heldBytes);

            assertThat(waits.take()).isBetween(0, 500);
        }
    }

    private static byte[] wideFetch(ApiKeys api) {
        if (api == ApiKeys.FETCH) {
            var partitions = Collections.nCopies(2_000, new FetchRequestData.FetchPartition());
            var topic = new FetchRequestData.FetchTopic().setTopic("t").setPartitions(partitions);
            return Frames.frame(
                    api,
                    12,
                    1,
                    new FetchRequestData().setMaxWaitMs(60_000).setTopics(List.of(topic)));
        }
        var topic = new ShareFetchRequestData.FetchTopic();
        for (int i = 0; i < 2_000; i++) {
            topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(i));
        }
        var request = new ShareFetchRequestData().setMaxWaitMs(60_000);
        request.topics().add(topic);
        return Frames.frame(api, 1, 1, request);
    }

    @Test
    void slowListingDoesNotHoldTheEventLoop() {
        var started = new CompletableFuture<Void>();
        var resume = new CompletableFuture<MetadataResponseData>();
        var slow =
                new StubRequestHandler<MetadataRequestData, MetadataResponseData>(
                        ApiKeys.METADATA,
                        (_, _) -> {
                            started.complete(null);
                            return CompletableFuture.completedFuture(resume.join());
                        });
        try (var broker = start("PLAINTEXT", slow)) {
            var listing = broker.client().send(Frames.metadata(3));
            started.join();

            try {
                assertIsServed(broker.client());
            } finally {
                resume.complete(new MetadataResponseData());
            }

            assertThat(listing.receiveCorrelationId()).isEqualTo(3);
        }
    }

    @Test
    void largeAndSmallRequestsOfAConnectionKeepTheirOrder() {
        var handled = new CopyOnWriteArrayList<Integer>();
        var handler =
                new StubRequestHandler<ProduceRequestData, ProduceResponseData>(
                        ApiKeys.PRODUCE,
                        (context, _) -> {
                            handled.add(context.correlationId());
                            return CompletableFuture.completedFuture(new ProduceResponseData());
                        });
        var ids = IntStream.range(0, 60).boxed().toList();
        var frames = ids.stream().map(id -> produce(id, List.of(5_000, 1, 300).get(id % 3)));
        try (var broker = start("PLAINTEXT", handler)) {
            var client = broker.client().send(Frames.concat(frames.toArray(byte[][]::new)));

            assertThat(ids.stream().map(_ -> client.receiveCorrelationId())).isEqualTo(ids);
            assertThat(handled).isEqualTo(ids);
        }
    }

    private static byte[] produce(int correlationId, int partitions) {
        var topic = new ProduceRequestData.TopicProduceData().setName("t");
        for (int i = 0; i < partitions; i++) {
            topic.partitionData().add(new ProduceRequestData.PartitionProduceData().setIndex(i));
        }
        var request = new ProduceRequestData().setAcks((short) 1);
        request.topicData().add(topic);
        return Frames.frame(ApiKeys.PRODUCE, 9, correlationId, request);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "SSL"})
    void hungDirectoryDelaysOnlyItsOwnResponse(String protocol) throws InterruptedException {
        var reads = new LinkedBlockingQueue<Runnable>();
        var payloads = List.of(TempPayload.of(file, 1, 20_000), TempPayload.of(file, 2, 100_000));
        payloads.forEach(payload -> payload.reader = reads::add);
        try (var broker = start(protocol, fetching(() -> payloads))) {
            var waiting = connect(broker, protocol).send(fetch());
            var first = reads.poll(10, TimeUnit.SECONDS);

            assertIsServed(connect(broker, protocol));
            first.run();
            reads.poll(10, TimeUnit.SECONDS).run();

            assertReceives(waiting, payloads);
        }
        assertReleasedOnce(payloads);
    }

    @Test
    void overdueRequestIsCountedOnce() {
        var response = new CompletableFuture<FetchResponseData>();
        var handler = new StubRequestHandler<>(ApiKeys.FETCH, (_, _) -> response);
        try (var broker = start("PLAINTEXT", handler)) {
            broker.client().send(fetch());
            await().until(() -> response.getNumberOfDependents() > 0);

            broker.connections.monitor.check(System.nanoTime() + LATER_NANOS);
            broker.connections.monitor.check(System.nanoTime() + LATER_NANOS);
            response.complete(new FetchResponseData());

            assertThat(broker.server.overdueRequests()).isEqualTo(1);
        }
    }

    @Test
    void closedConnectionsAreSummedByClient() {
        try (var broker = start("SSL", StubRequestHandler.immediate(ApiKeys.METADATA))) {
            for (int i = 0; i < 3; i++) {
                try (var client = connect(broker, "SSL")) {
                    assertIsServed(client);
                }
            }

            await().untilAsserted(() ->
                    assertThat(broker.server.closedClients())
                            .singleElement()
                            .matches(client -> client.requests() == 3)
                            .matches(client -> client.workNanos() > 0));
        }
    }
}
