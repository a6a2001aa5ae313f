package io.moldau.chaos.workload;

import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationValue;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.cli.common.ByteClients;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The state that all clients of a run share.
///
/// @param problems errors that clients received and that fail the run
record WorkloadContext(
        WorkloadConfig config,
        RunClock clock,
        HistoryWriter history,
        KeySpace keys,
        LoadMeter meter,
        Set<String> problems) {
    WorkloadContext(
            WorkloadConfig config,
            RunClock clock,
            HistoryWriter history,
            KeySpace keys,
            LoadMeter meter) {
        this(config, clock, history, keys, meter, ConcurrentHashMap.newKeySet());
    }

    KafkaConsumer<byte[], byte[]> newConsumer(String clientId) {
        return ByteClients.consumer(ClientSettings.consumer(config, clientId));
    }

    /// Assigns the partitions as an operation of `process`.
    ///
    /// @param rewind the distance of each position from the last acknowledged record
    void assignNearEnd(
            KafkaConsumer<?, ?> consumer,
            int process,
            List<TopicPartition> partitions,
            IntSupplier rewind) {
        var value = new OperationValue.Keys(keys.keysOf(partitions));
        history.invoke(process, "assign", value);
        consumer.assign(partitions);
        for (var partition : partitions) {
            long end = keys.acknowledgedEnd(keys.key(partition));
            consumer.seek(partition, Math.max(0, end - rewind.getAsInt()));
        }
        history.succeed(process, "assign", value);
    }

    /// Polls as an operation of `process`. Returns null if the poll fails.
    @Nullable ConsumerRecords<byte[], byte[]> poll(
            KafkaConsumer<byte[], byte[]> consumer, int process, Duration timeout) {
        var request = OperationValue.of(new Poll());
        history.invoke(process, "poll", request);
        try {
            var records = consumer.poll(timeout);
            history.succeed(process, "poll", PollResults.valueOf(keys, records));
            meter.onPolled(records.count());
            return records;
        } catch (KafkaException e) {
            history.complete(process, Stage.INFO, "poll", request, PollResults.failed(e));
            return null;
        }
    }
}
