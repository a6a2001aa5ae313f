package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A relay delays one request of a producer that keeps its epoch until its next transaction.
class LateRequestsIT {
    private static BrokerProcess broker;
    private static int tests;

    private final String name = "late-" + ++tests;
    private HistoryWriter history;
    private WorkloadContext context;

    @BeforeAll
    static void startBroker() {
        broker = AcceptanceSupport.startBroker("late-requests");
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @BeforeEach
    void createTopic(@TempDir Path directory) throws IOException {
        var clock = RunClock.start();
        var config =
                new WorkloadConfig(
                        broker.bootstrap(),
                        directory,
                        0,
                        1,
                        1,
                        1,
                        (short) 1,
                        Map.of(),
                        Set.of(),
                        Map.of(),
                        false);
        TestClients.of(broker.bootstrap()).createTopic(name, 2);
        history = HistoryWriter.open(directory.resolve("history.edn"), clock::nanos);
        context =
                new WorkloadContext(
                        config,
                        clock,
                        history,
                        new KeySpace(List.of(new LoadTopic(name, 2))),
                        new LoadMeter(clock, () -> 0));
    }

    @AfterEach
    void closeRelay() throws IOException {
        relay().close();
        history.close();
    }

    static Stream<Named<TransactionalProducer.Library>> libraries() {
        return Stream.of(
                        Named.<TransactionalProducer.Library>of(
                                "Java", JavaProducerDriver::version1),
                        Named.<TransactionalProducer.Library>of(
                                "librdkafka", LibrdkafkaProducerDriver::new))
                .limit(Tier.runsWholeMatrices() ? 2 : 1);
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void aLateCommitDoesNotCommitTheNextTransaction(TransactionalProducer.Library library)
            throws InterruptedException {
        try (var producer = new TransactionalProducer(context, name, library)) {
            producer.init();
            delayOne(ApiKeys.END_TXN);
            var first = beginWithRecord(producer);
            producer.commit();
            beginWithRecord(producer);

            deliver();

            producer.abort();
            var last = beginWithRecord(producer);
            producer.commit();
            var reader = TestClients.of(broker.bootstrap()).readCommitted();
            await().untilAsserted(() ->
                    assertThat(reader.read(name))
                            .extracting(ConsumerRecord::offset)
                            .containsExactly(first, last));
        }
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void lateOffsetsOfAnAbortedTransactionAreNotCommitted(TransactionalProducer.Library library)
            throws Exception {
        try (var producer = new TransactionalProducer(context, name, library);
                var admin = TestClients.of(broker.bootstrap()).admin()) {
            producer.init();
            delayOne(ApiKeys.TXN_OFFSET_COMMIT);
            beginWithOffset(producer, 0);
            producer.abort();
            beginWithOffset(producer, 1);

            deliver();

            producer.commit();
            assertThat(admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get())
                    .containsOnlyKeys(context.keys().partition(1));
        }
    }

    private RequestRelay relay() {
        return context.coordinators().gate().relay();
    }

    private void delayOne(ApiKeys delayed) {
        var isFirst = new AtomicBoolean(true);
        relay().delay(api -> api == delayed && isFirst.getAndSet(false));
    }

    private void deliver() throws InterruptedException {
        assertThat(relay().deliver(Duration.ofMinutes(1))).hasSize(1);
    }

    /// Returns the record's offset.
    private long beginWithRecord(TransactionalProducer producer) {
        var offset = new long[1];
        producer.begin();
        producer.send(List.of(new Send(0, context.keys().newValue(0))), (_, at) -> offset[0] = at);
        return offset[0];
    }

    @SuppressWarnings("removal") // Only this constructor describes a group without a consumer.
    private void beginWithOffset(TransactionalProducer producer, int partition) {
        producer.begin();
        producer.sendOffsets(
                Map.of(context.keys().partition(partition), new OffsetAndMetadata(0)),
                new ConsumerGroupMetadata(name));
    }
}
