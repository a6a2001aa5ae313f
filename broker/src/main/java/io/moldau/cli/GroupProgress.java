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

/// Tracks and commits the offsets of the records that were printed, as opposed to fetched.
///
/// The position is also committed if there was nothing to print. Otherwise the next consumer would
/// start at a later log end offset, and a trailing transaction marker would count as lag forever.
final class GroupProgress implements ConsumerRebalanceListener {
    /// @param endsAt the size of the output in bytes, up to and including this record
    private record Printed(TopicPartition partition, OffsetAndMetadata next, long endsAt) {}

    private final Consumer<?, ?> consumer;
    private final Queue<Printed> uncommitted = new ArrayDeque<>();

    /// The latest tracked offset of each partition, committed or not.
    private final Map<TopicPartition, Long> noted = new HashMap<>();

    /// The offset of the first record in each partition that was fetched but not printed.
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

    /// Called when every fetched record has been printed or withheld, and the output has `endsAt`
    /// bytes.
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
                consumer.commitSync(offsets); // The wakeup happens only once, so the retry completes.
                throw asked;
            }
            uncommitted.removeIf(printed -> printed.endsAt <= bytes);
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

    /// The new owner of the partitions resumes from the committed offsets.
    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        uncommitted.removeIf(printed -> partitions.contains(printed.partition));
        partitions.forEach(noted::remove);
        partitions.forEach(withheld::remove);
    }
}
