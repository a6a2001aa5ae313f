package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp.Send;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Runs transactions with librdkafka, in a [PythonClientProcess].
@NullMarked
final class LibrdkafkaProducerDriver implements ProducerDriver {
    private final KeySpace keys;
    private final PythonClientProcess client;

    /// @throws KafkaException if the process does not start
    LibrdkafkaProducerDriver(WorkloadContext context, String transactionalId) {
        keys = context.keys();
        client =
                PythonClientProcess.start(
                                context.relayedConfig(),
                                WorkloadKind.LIBRDKAFKA.label(),
                                transactionalId)
                        .orElseThrow(() -> new KafkaException("the Python client did not start"));
    }

    @Override
    public String description() {
        return client.version() + " with transactions";
    }

    @Override
    public void init() {
        run(
                "init %s %s"
                        .formatted(
                                ClientSettings.TRANSACTION_TIMEOUT_MS,
                                ClientSettings.COORDINATOR_TIMEOUT_MS));
    }

    @Override
    public void begin() {
        run("begin");
    }

    @Override
    public void send(List<Send> sends, ObjLongConsumer<Send> offsets) {
        var response = client.send(keys, sends);
        response.offsets().forEach(offsets::accept);
        if (response.offsets().size() < sends.size()) {
            throw new KafkaException("a send failed: " + response.error());
        }
    }

    /// The offsets are those of a group without members.
    @Override
    public void sendOffsets(
            Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
        var positions =
                offsets.entrySet().stream()
                        .map(entry ->
                                PythonClientProcess.argument(
                                        entry.getKey(), entry.getValue().offset()));
        run("offsets %s %s".formatted(group.groupId(), PythonClientProcess.joined(positions)));
    }

    @Override
    public void commit() {
        run("commit");
    }

    @Override
    public void abort() {
        run("abort");
    }

    private void run(String request) {
        var response = client.request(request);
        if (!response.equals("done")) {
            throw new KafkaException(response.isEmpty() ? "the Python client exited" : response);
        }
    }

    @Override
    public boolean keepsEpoch() {
        return true;
    }

    @Override
    public void close() {
        client.close();
    }
}
