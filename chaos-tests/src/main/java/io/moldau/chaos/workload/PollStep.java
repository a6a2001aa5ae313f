package io.moldau.chaos.workload;

import io.moldau.chaos.history.Mop.Batch;
import io.moldau.chaos.history.Mop.Found;
import io.moldau.chaos.history.Mop.Polled;
import io.moldau.chaos.history.Notes;
import io.moldau.chaos.history.Value;
import java.util.ArrayList;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;

/// Converts the result of a poll to its history representation.
final class PollStep {
    private PollStep() {}

    /// Describes an error and its cause.
    static Notes failed(KafkaException failure) {
        var cause = failure.getCause();
        return Notes.ofError(cause == null ? failure.toString() : failure + ": " + cause);
    }

    /// Converts the records partition by partition, in the order in which the consumer returned
    /// them.
    static Value valueOf(KeySpace keys, ConsumerRecords<byte[], byte[]> records) {
        var batches = new ArrayList<Batch>();
        for (var partition : records.partitions()) {
            var found =
                    records.records(partition).stream()
                            .map(record ->
                                    new Found(record.offset(), KeySpace.valueOf(record.value())))
                            .toList();
            batches.add(new Batch(keys.key(partition), found));
        }
        return Value.of(new Polled(batches));
    }
}
