package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.javaclient.JavaClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.NullMarked;

/// Runs transactions with the Java client.
@NullMarked
final class JavaProducerDriver implements ProducerDriver {
    private final KeySpace keys;
    private final KafkaProducer<byte[], byte[]> producer;

    private JavaProducerDriver(
            WorkloadContext context, WorkloadConfig config, String transactionalId) {
        keys = context.keys();
        producer = PlainProducers.create(ClientSettings.transactional(config, transactionalId));
    }

    /// Returns a producer that uses transaction version 2 if the cluster has it.
    static ProducerDriver current(WorkloadContext context, String transactionalId) {
        return new JavaProducerDriver(context, context.config(), transactionalId);
    }

    static ProducerDriver version1(WorkloadContext context, String transactionalId) {
        var driver = new JavaProducerDriver(context, context.relayedConfig(), transactionalId);
        JavaClient.useTransactionVersion1(driver.producer);
        return driver;
    }

    @Override
    public String description() {
        return "%s with transaction version %s".formatted(JavaClient.name(), keepsEpoch() ? 1 : 2);
    }

    @Override
    public void init() {
        producer.initTransactions();
    }

    @Override
    public void begin() {
        runIfUsable(producer::beginTransaction);
    }

    @Override
    public void send(List<Send> sends, ObjLongConsumer<Send> offsets) {
        var futures = new LinkedHashMap<Send, Future<RecordMetadata>>();
        try {
            for (var send : sends) {
                futures.put(send, producer.send(keys.recordOf((int) send.key(), send.value())));
            }
            for (var future : futures.values()) {
                future.get();
            }
        } catch (ExecutionException e) {
            throw new KafkaException("a send failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            futures.forEach((send, future) -> {
                if (future.state() == Future.State.SUCCESS) {
                    offsets.accept(send, future.resultNow().offset());
                }
            });
        }
    }

    @Override
    public void sendOffsets(
            Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
        producer.sendOffsetsToTransaction(offsets, group);
    }

    @Override
    public void commit() {
        producer.commitTransaction();
    }

    @Override
    public void abort() {
        runIfUsable(producer::abortTransaction);
    }

    /// After an outage, an abort can return while the client is still bumping its epoch. It then
    /// rejects these calls.
    private static void runIfUsable(Runnable call) {
        try {
            call.run();
        } catch (IllegalStateException e) {
            throw new KafkaException("the producer must be replaced: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean keepsEpoch() {
        return !JavaClient.usesTransactionVersion2(producer);
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
