package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests clients that disconnect without waiting for their responses.
class EndpointGoneClientTest {
    private static final int COUNT = 500;
    private static final List<Integer> ALL = IntStream.range(0, COUNT).boxed().toList();

    private final List<Integer> seen = new CopyOnWriteArrayList<>();

    /// Returns a handler that completes asynchronously on another thread.
    private Toy<ProduceRequestData, ProduceResponseData> produce() {
        return new Toy<>(
                ApiKeys.PRODUCE,
                (context, request) -> {
                    seen.add(context.correlationId());
                    return CompletableFuture.supplyAsync(
                            () -> request.acks() == 0 ? null : new ProduceResponseData());
                });
    }

    private Toy<MetadataRequestData, MetadataResponseData> metadata() {
        return new Toy<>(
                ApiKeys.METADATA,
                (context, _) -> {
                    seen.add(context.correlationId());
                    return CompletableFuture.supplyAsync(MetadataResponseData::new);
                });
    }

    private static byte[] produces(int acks) {
        return Frames.joined(
                ALL.stream()
                        .map(id -> Frames.produce(id, acks, new byte[200]))
                        .toArray(byte[][]::new));
    }

    private static byte[] metadatas() {
        return Frames.joined(ALL.stream().map(Frames::metadata).toArray(byte[][]::new));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void carriesOutWhatAProducerSentThatWantsNoAnswersAndCloses(boolean epoll) {
        try (var fixture = EndpointFixture.startOn(epoll, produce())) {
            // when
            fixture.client().send(produces(0)).close();

            // then
            await().untilAsserted(() -> assertThat(seen).hasSize(COUNT));
            assertThat(seen).isEqualTo(ALL);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void carriesOutWhatWaitedForItsTurnWhenTheClientClosed(boolean epoll) {
        try (var fixture = EndpointFixture.startOn(epoll, metadata())) {
            // when
            fixture.client().send(metadatas()).close();

            // then
            await().untilAsserted(() -> assertThat(seen).hasSize(COUNT));
            assertThat(seen).isEqualTo(ALL);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void answersAClientThatHasOnlyEndedItsSending(boolean epoll) {
        try (var fixture = EndpointFixture.startOn(epoll, metadata())) {
            // when
            var client = fixture.client().send(metadatas()).endSending();

            // then
            assertThat(ALL).allMatch(id -> client.receiveCorrelationId() == id);
            assertThat(client.isClosedByBroker()).isTrue();
        }
    }

    /// The requests are still in the socket buffer when the reset arrives, and writing the first
    /// response fails.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void carriesOutWhatArrivedBeforeTheClientResetItsConnection(boolean epoll) {
        var gone = new CountDownLatch(1);
        var slow =
                new Toy<MetadataRequestData, MetadataResponseData>(
                        ApiKeys.METADATA,
                        (context, _) -> {
                            awaitUninterruptibly(gone);
                            seen.add(context.correlationId());
                            return CompletableFuture.completedFuture(new MetadataResponseData());
                        });
        try (var fixture = EndpointFixture.startOn(epoll, slow)) {
            var client = fixture.client().send(Frames.metadata(0));
            client.send(
                    Frames.joined(
                            ALL.stream().skip(1).map(Frames::metadata).toArray(byte[][]::new)));

            // when
            client.reset();
            gone.countDown();

            // then
            await().untilAsserted(() -> assertThat(seen).hasSize(COUNT));
            assertThat(seen).isEqualTo(ALL);
        }
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void carriesOutWhatWaitedForMemoryWhenTheClientClosed() {
        int two = 2 * Frames.produce(0, 0, new byte[200]).length;
        try (var fixture =
                EndpointFixture.start(config -> config.withQueuedRequestBytesMax(two), produce())) {
            // when
            fixture.client().send(produces(0)).close();

            // then
            await().untilAsserted(() -> assertThat(seen).hasSize(COUNT));
            assertThat(seen).isEqualTo(ALL);
        }
    }

    @Test
    void carriesOutWhatWasSentBeforeTheNodeStops() {
        try (var fixture = EndpointFixture.start(produce())) {
            fixture.client().send(produces(0));
            await().until(() -> !seen.isEmpty()); // The connection has been accepted.

            // when
            fixture.endpoint.close();

            // then
            assertThat(seen).isEqualTo(ALL);
        }
    }
}
