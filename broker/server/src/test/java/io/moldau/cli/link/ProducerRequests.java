package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.client.ClusterClient;
import io.moldau.env.HostPort;
import io.moldau.metadata.ProducerEpoch;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Sends single requests of a producer to partition 0, so that a test can repeat one in another
/// cluster as if its response had been lost. Transactions have version 2.
record ProducerRequests(LinkNode node) {
    private static final long TIMESTAMP_MS = System.currentTimeMillis();
    private static final int TIMEOUT_MS = 120_000;

    /// @param transactionalId null for an idempotent producer
    ProducerEpoch init(String transactionalId) {
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId)
                        .setTransactionTimeoutMs(TIMEOUT_MS);
        var response = send(request, 5, InitProducerIdResponseData.class, each -> each.errorCode());
        assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
        return new ProducerEpoch(response.producerId(), response.producerEpoch());
    }

    PartitionProduceResponse produce(
            String topic, ProducerEpoch producer, int sequence, String value) {
        var records =
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE,
                        producer.producerId(),
                        producer.epoch(),
                        sequence,
                        recordOf(value));
        return produce(null, topic, records);
    }

    /// Begins a transaction with one record.
    void transact(String transactionalId, String topic, ProducerEpoch producer, String value) {
        var records =
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE,
                        producer.producerId(),
                        producer.epoch(),
                        0,
                        recordOf(value));
        assertThat(Errors.forCode(produce(transactionalId, topic, records).errorCode()))
                .isEqualTo(Errors.NONE);
    }

    Errors commit(String transactionalId, ProducerEpoch producer) {
        var request =
                new EndTxnRequestData()
                        .setTransactionalId(transactionalId)
                        .setProducerId(producer.producerId())
                        .setProducerEpoch(producer.epoch())
                        .setCommitted(true);
        return Errors.forCode(
                send(request, 5, EndTxnResponseData.class, each -> each.errorCode()).errorCode());
    }

    private static SimpleRecord recordOf(String value) {
        return new SimpleRecord(TIMESTAMP_MS, value.getBytes(UTF_8));
    }

    private PartitionProduceResponse produce(
            String transactionalId, String topic, MemoryRecords records) {
        var request =
                new ProduceRequestData()
                        .setTransactionalId(transactionalId)
                        .setAcks((short) -1)
                        .setTimeoutMs(TIMEOUT_MS);
        var partition = new PartitionProduceData().setRecords(records);
        request.topicData()
                .add(new TopicProduceData().setName(topic).setPartitionData(List.of(partition)));
        return resultOf(
                send(request, 12, ProduceResponseData.class, each -> resultOf(each).errorCode()));
    }

    private static PartitionProduceResponse resultOf(ProduceResponseData response) {
        return response.responses().iterator().next().partitionResponses().getFirst();
    }

    /// Repeats the request while its error is retriable.
    private <S extends ApiMessage> S send(
            ApiMessage request, int version, Class<S> type, ToIntFunction<S> errorCode) {
        return eventually()
                .pollDelay(Duration.ZERO)
                .until(
                        () -> sendOnce(request, version, type),
                        response ->
                                !(Errors.forCode((short) errorCode.applyAsInt(response)).exception()
                                        instanceof RetriableException));
    }

    private <S extends ApiMessage> S sendOnce(ApiMessage request, int version, Class<S> type)
            throws IOException {
        try (var client = new ClusterClient(Map.of("bootstrap.servers", node.address()))) {
            return client.send(HostPort.parse(node.address()), request, version, type);
        }
    }
}
