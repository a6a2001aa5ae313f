package io.moldau.chaos.load;

import io.moldau.chaos.workload.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// A member of a group that migrates between protocols. It commits after every poll and records its
/// events.
public final class MigrationGroupMember implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);

    /// Tracks the owner of each partition and any violations. Shared by all members of a group.
    public static final class OwnershipTracker {
        private final Map<String, String> owners = new ConcurrentHashMap<>();
        private final Queue<String> violations = new ConcurrentLinkedQueue<>();

        private void onAssigned(String partition, String member) {
            var other = owners.put(partition, member);
            if (other != null && !other.equals(member)) {
                violations.add(
                        "%s was assigned %s while %s still owned it"
                                .formatted(member, partition, other));
            }
        }

        private void onRevoked(String partition, String member) {
            owners.remove(partition, member);
        }

        public int ownedCount() {
            return owners.size();
        }

        /// Returns the partitions that had two owners at once, and the exceptions that terminated a
        /// member.
        public List<String> violations() {
            return List.copyOf(violations);
        }
    }

    private final String name;
    private final OwnershipTracker ownership;
    private final Map<String, Object> settings;
    private final String topic;
    private final Thread thread;
    private final List<MemberEvent> events = new ArrayList<>();
    private final Set<String> owned = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    /// @param protocol the value of `group.protocol`: `classic` or `consumer`
    public MigrationGroupMember(
            String bootstrap,
            String group,
            String topic,
            String protocol,
            String name,
            OwnershipTracker ownership) {
        this.name = name;
        this.topic = topic;
        this.ownership = ownership;
        settings = new HashMap<>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("group.id", group);
        settings.put("group.protocol", protocol);
        settings.put("client.id", name);
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", "false");
        if (protocol.equals("classic")) {
            settings.put("heartbeat.interval.ms", "300");
        }
        thread = Thread.ofPlatform().name(name).start(this::run);
    }

    private void run() {
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer())) {
            consumer.subscribe(List.of(topic), new Listener(consumer));
            while (!stopping) {
                pollAndCommit(consumer);
            }
        } catch (RuntimeException e) {
            ownership.violations.add(name + ": " + e);
        }
    }

    private void pollAndCommit(KafkaConsumer<String, Long> consumer) {
        var positions = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (var record : consumer.poll(POLL)) {
            var partition = new TopicPartition(record.topic(), record.partition());
            recordEvent(
                    new MemberEvent.Received(name, now(), partition.toString(), record.offset()));
            positions.put(partition, new OffsetAndMetadata(record.offset() + 1));
        }
        if (positions.isEmpty()) {
            return;
        }
        try {
            consumer.commitSync(positions);
        } catch (KafkaException e) {
            return; // The group has rebalanced; the next owner reads these records again.
        }
        positions.forEach((partition, position) ->
                recordEvent(
                        new MemberEvent.Committed(
                                name, now(), partition.toString(), position.offset())));
    }

    private static long now() {
        return System.currentTimeMillis();
    }

    private synchronized void recordEvent(MemberEvent event) {
        events.add(event);
    }

    private final class Listener implements ConsumerRebalanceListener {
        private final KafkaConsumer<String, Long> consumer;

        private Listener(KafkaConsumer<String, Long> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> added) {
            names(added).forEach(partition -> ownership.onAssigned(partition, name));
            owned.addAll(names(added));
            recordEvent(new MemberEvent.Assigned(name, now(), names(consumer.assignment())));
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
            recordEvent(new MemberEvent.Revoked(name, now(), names(revoked)));
            owned.removeAll(names(revoked));
            names(revoked).forEach(partition -> ownership.onRevoked(partition, name));
        }

        private static Set<String> names(Collection<TopicPartition> partitions) {
            return partitions.stream()
                    .map(TopicPartition::toString)
                    .collect(Collectors.toUnmodifiableSet());
        }
    }

    public boolean hasPartitions() {
        return !owned.isEmpty();
    }

    /// Returns the member's events in order.
    public synchronized List<MemberEvent> history() {
        return List.copyOf(events);
    }

    /// Leaves the group.
    @Override
    public void close() {
        stopping = true;
        Threads.join(thread);
    }
}
