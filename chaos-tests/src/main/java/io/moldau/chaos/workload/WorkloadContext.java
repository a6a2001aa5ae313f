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
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The state that all clients of a run share.
///
/// @param clients the libraries and protocols that have been used
/// @param problems errors that clients received and that fail the run
record WorkloadContext(
        WorkloadConfig config,
        RunClock clock,
        HistoryWriter history,
        KeySpace keys,
        LoadMeter meter,
        Coordinators coordinators,
        Set<String> clients,
        Set<String> problems) {
    WorkloadContext(
            WorkloadConfig config,
            RunClock clock,
            HistoryWriter history,
            KeySpace keys,
            LoadMeter meter) {
        this(
                config,
                clock,
                history,
                keys,
                meter,
                new Coordinators(config),
                new ConcurrentSkipListSet<>(),
                ConcurrentHashMap.newKeySet());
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
        if (!consumer.assignment().isEmpty()) {
            history.resetPositions(process);
        }
        assign(consumer, process, partitions, Set.of(), rewind);
    }

    /// Like [#assignNearEnd], but the consumer keeps its position in the partitions that it has.
    void reassign(
            KafkaConsumer<?, ?> consumer,
            int process,
            List<TopicPartition> partitions,
            IntSupplier rewind) {
        assign(consumer, process, partitions, Set.copyOf(consumer.assignment()), rewind);
    }

    private void assign(
            KafkaConsumer<?, ?> consumer,
            int process,
            List<TopicPartition> partitions,
            Set<TopicPartition> kept,
            IntSupplier rewind) {
        var value = new OperationValue.Keys(keys.keysOf(partitions));
        history.invoke(process, "assign", value);
        consumer.assign(partitions);
        for (var partition : partitions) {
            if (!kept.contains(partition)) {
                long end = keys.acknowledgedEnd(keys.key(partition));
                consumer.seek(partition, Math.max(0, end - rewind.getAsInt()));
            }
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

    /// Returns the configuration of a client whose requests a fault can delay.
    WorkloadConfig relayedConfig() {
        return config.security().getOrDefault("security.protocol", "").endsWith("SSL")
                ? config
                : config.withBootstrap(coordinators.gate().relay().relayed(config.bootstrap()));
    }
}
