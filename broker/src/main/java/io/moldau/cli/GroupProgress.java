package io.moldau.cli;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;

/// What a group has seen of a topic: the records that were printed, however many were fetched.
/// Where there was nothing to print, its place counts too: the next reader would otherwise begin at
/// a later end, and a transaction's marker would be lag for ever.
final class GroupProgress implements ConsumerRebalanceListener {
    /// @param endsAt how many bytes of output there were with it
    private record Printed(TopicPartition partition, OffsetAndMetadata next, long endsAt) {}

    private final Consumer<?, ?> consumer;
    private final Queue<Printed> uncommitted = new ArrayDeque<>();

    /// How far each partition is noted, be it committed or not.
    private final Map<TopicPartition, Long> noted = new HashMap<>();

    /// The first record of each partition that was fetched and not printed.
    private final Map<TopicPartition, Long> withheld = new HashMap<>();

    GroupProgress(Consumer<?, ?> consumer) {
        this.consumer = consumer;
    }

    void onPrinted(ConsumerRecord<?, ?> record, long endsAt) {
        note(
                partitionOf(record),
                new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), ""),
                endsAt);
    }

    void onWithheld(ConsumerRecord<?, ?> record) {
        withheld.putIfAbsent(partitionOf(record), record.offset());
    }

    /// Each record that was fetched is printed or withheld, and the output has `endsAt` bytes.
    void onCaughtUp(long endsAt) {
        for (var partition : consumer.assignment()) {
            placeIn(partition)
                    .filter(place -> !place.equals(noted.get(partition)))
                    .ifPresent(place -> note(partition, new OffsetAndMetadata(place), endsAt));
        }
    }

    private Optional<Long> placeIn(TopicPartition partition) {
        if (withheld.containsKey(partition)) {
            return Optional.of(withheld.get(partition));
        }
        try {
            return Optional.of(consumer.position(partition, Duration.ZERO));
        } catch (TimeoutException notKnownYet) {
            return Optional.empty();
        }
    }

    private void note(TopicPartition partition, OffsetAndMetadata next, long endsAt) {
        noted.put(partition, next.offset());
        uncommitted.add(new Printed(partition, next, endsAt));
    }

    private static TopicPartition partitionOf(ConsumerRecord<?, ?> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    /// Commits the records that end within the first `bytes` of the output.
    void commit(long bytes) {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (var printed : uncommitted) {
            if (printed.endsAt > bytes) {
                break;
            }
            offsets.put(printed.partition, printed.next);
        }
        if (!offsets.isEmpty()) {
            try {
                consumer.commitSync(offsets);
            } catch (WakeupException asked) {
                consumer.commitSync(offsets); // One is asked to stop once, and then has the time.
                throw asked;
            }
            uncommitted.removeIf(printed -> printed.endsAt <= bytes);
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

    /// Whoever has them now begins with what was not committed.
    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        uncommitted.removeIf(printed -> partitions.contains(printed.partition));
        partitions.forEach(noted::remove);
        partitions.forEach(withheld::remove);
    }
}
