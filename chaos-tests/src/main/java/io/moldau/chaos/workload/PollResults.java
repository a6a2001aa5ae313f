package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp.Batch;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.PolledRecord;
import io.moldau.chaos.history.OperationAnnotations;
import io.moldau.chaos.history.OperationValue;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;

/// Converts the result of a poll to its history representation.
final class PollResults {
    private PollResults() {}

    /// Describes an error and its cause.
    static OperationAnnotations failed(KafkaException failure) {
        var cause = failure.getCause();
        return OperationAnnotations.ofError(
                cause == null ? failure.toString() : failure + ": " + cause);
    }

    /// Converts the records partition by partition, in the order in which the consumer returned
    /// them.
    static Polled polled(KeySpace keys, ConsumerRecords<byte[], byte[]> records) {
        var batches = new ArrayList<Batch>();
        for (var partition : records.partitions()) {
            var polled =
                    records.records(partition).stream()
                            .map(record ->
                                    new PolledRecord(
                                            record.offset(), KeySpace.valueOf(record.value())))
                            .toList();
            batches.add(new Batch(keys.key(partition), polled));
        }
        return polled(keys, batches);
    }

    /// Also extends the final read to these records.
    static Polled polled(KeySpace keys, List<Batch> batches) {
        for (var batch : batches) {
            batch.records().forEach(record -> keys.onPolled((int) batch.key(), record.offset()));
        }
        return new Polled(batches);
    }

    static OperationValue valueOf(KeySpace keys, ConsumerRecords<byte[], byte[]> records) {
        return OperationValue.of(polled(keys, records));
    }
}
