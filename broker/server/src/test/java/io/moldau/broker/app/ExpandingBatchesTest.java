package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The Java producer sizes a batch by its estimate of the compression, so records that compress
/// well exceed `max.decompressed.batch.bytes`.
class ExpandingBatchesTest {
    private static final int LIMIT_BYTES = 1 << 20;
    private static final int RECORDS = 450;

    @TempDir Path data;
    private BrokerNode node;

    @BeforeEach
    void start() throws Exception {
        node =
                InProcessNodes.startNode(
                        Map.of(
                                "listeners", "PLAINTEXT://127.0.0.1:0",
                                "admin.listen", "",
                                "log.dirs", data.toString(),
                                "transaction.state.log.num.partitions", "1",
                                "message.max.bytes", "200000",
                                "max.decompressed.batch.bytes", "" + LIMIT_BYTES));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /// The first batch has most records, and the second is in flight when the first is rejected.
    /// The log is not empty, so it would accept any sequence of an unknown producer.
    @ParameterizedTest
    @ValueSource(strings = {"enable.idempotence=true", "transactional.id=zeros"})
    void theProducerSplitsItsBatchesAndKeepsTheOrder(String setting) throws Exception {
        boolean isTransactional = setting.startsWith("transactional");
        var topic = "zeros-" + isTransactional; // The estimate is static, for each topic.
        var sent = new ArrayList<Future<RecordMetadata>>();
        try (var other = producer("compression.type=none")) {
            var _ = other.send(new ProducerRecord<>(topic, new byte[0]));
        }
        try (var producer = producer(setting)) {
            if (isTransactional) {
                producer.initTransactions();
                producer.beginTransaction();
            }

            for (int i = 0; i < RECORDS; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, new byte[5_000])));
            }
            if (isTransactional) {
                producer.commitTransaction();
            }
            producer.flush();

            for (int i = 0; i < RECORDS; i++) {
                assertThat(sent.get(i).get().offset()).isEqualTo(i + 1);
            }
            assertThat(producer.metrics().entrySet())
                    .filteredOn(metric -> metric.getKey().name().equals("batch-split-total"))
                    .singleElement()
                    .matches(metric -> (double) metric.getValue().metricValue() > 0);
        }
    }

    @Test
    void onlyTheRecordThatExceedsTheLimitFails() throws Exception {
        try (var producer = producer("batch.size=100000")) {
            var sent =
                    Stream.of(1, LIMIT_BYTES, 1)
                            .map(size -> producer.send(new ProducerRecord<>("one", new byte[size])))
                            .toList();
            producer.flush();

            assertThat(sent.get(0).get().offset()).isZero();
            assertThatThrownBy(sent.get(1)::get)
                    .hasCauseInstanceOf(RecordTooLargeException.class)
                    .hasMessageContaining("max.decompressed.batch.bytes");
            assertThat(sent.get(2).get().offset()).isOne();
        }
    }

    private KafkaProducer<byte[], byte[]> producer(String setting) {
        var properties = new Properties();
        properties.put("bootstrap.servers", "127.0.0.1:" + node.listeners().getFirst().port());
        properties.put("compression.type", "zstd");
        properties.put("batch.size", "2000000");
        properties.put("max.request.size", "2000000");
        properties.put("linger.ms", "10000");
        properties.put("delivery.timeout.ms", "40000");
        var parts = setting.split("=", 2);
        properties.put(parts[0], parts[1]);
        return TestClients.of(properties).bytesProducer();
    }
}
