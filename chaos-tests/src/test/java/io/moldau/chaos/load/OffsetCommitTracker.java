package io.moldau.chaos.load;

import io.moldau.chaos.load.DeliveryEvent.Committed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Polls and commits for the members of a group, and tracks the acknowledged commits. Each member
/// calls it from its own thread.
final class OffsetCommitTracker {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

    private final String group;
    private final Map<String, Long> acknowledgedOffsets = new ConcurrentHashMap<>();
    private final AtomicLong commits = new AtomicLong();

    OffsetCommitTracker(String group) {
        this.group = group;
    }

    void pollAndCommit(KafkaConsumer<String, Long> consumer) {
        var positions = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (var record : consumer.poll(POLL)) {
            var partition = new TopicPartition(record.topic(), record.partition());
            positions.put(partition, new OffsetAndMetadata(record.offset() + 1));
        }
        if (positions.isEmpty()) {
            return;
        }
        try {
            consumer.commitSync(positions, COMMIT_TIMEOUT);
        } catch (KafkaException e) {
            return; // The broker is down or the group is rebalancing: not acknowledged.
        }
        positions.forEach((partition, position) ->
                acknowledgedOffsets.merge(partition.toString(), position.offset(), Math::max));
        commits.incrementAndGet();
    }

    long count() {
        return commits.get();
    }

    List<DeliveryEvent> acknowledgedCommits() {
        var events = new ArrayList<DeliveryEvent>();
        acknowledgedOffsets.forEach(
                (partition, offset) -> events.add(new Committed(group, partition, offset)));
        return events;
    }
}
