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
public final class MovingMember implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);

    /// Tracks the owner of each partition and any violations. Shared by all members of a group.
    public static final class Register {
        private final Map<String, String> owners = new ConcurrentHashMap<>();
        private final Queue<String> faults = new ConcurrentLinkedQueue<>();

        private void taken(String partition, String member) {
            var other = owners.put(partition, member);
            if (other != null && !other.equals(member)) {
                faults.add("%s was assigned %s while %s still owned it".formatted(member, partition, other));
            }
        }

        private void left(String partition, String member) {
            owners.remove(partition, member);
        }

        public int ownedCount() {
            return owners.size();
        }

        /// Returns the partitions that had two owners at once, and the exceptions that terminated a
        /// member.
        public List<String> faults() {
            return List.copyOf(faults);
        }
    }

    private final String name;
    private final Register register;
    private final Map<String, Object> settings;
    private final String topic;
    private final Thread thread;
    private final List<GroupEvent> events = new ArrayList<>();
    private final Set<String> owned = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    /// @param protocol the value of `group.protocol`: `classic` or `consumer`
    public MovingMember(
            String bootstrap,
            String group,
            String topic,
            String protocol,
            String name,
            Register register) {
        this.name = name;
        this.topic = topic;
        this.register = register;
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
            register.faults.add(name + ": " + e);
        }
    }

    private void pollAndCommit(KafkaConsumer<String, Long> consumer) {
        var positions = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (var read : consumer.poll(POLL)) {
            var partition = new TopicPartition(read.topic(), read.partition());
            note(new GroupEvent.Received(name, now(), partition.toString(), read.offset()));
            positions.put(partition, new OffsetAndMetadata(read.offset() + 1));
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
                note(
                        new GroupEvent.Committed(
                                name, now(), partition.toString(), position.offset())));
    }

    private static long now() {
        return System.currentTimeMillis();
    }

    private synchronized void note(GroupEvent event) {
        events.add(event);
    }

    private final class Listener implements ConsumerRebalanceListener {
        private final KafkaConsumer<String, Long> consumer;

        private Listener(KafkaConsumer<String, Long> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> added) {
            names(added).forEach(partition -> register.taken(partition, name));
            owned.addAll(names(added));
            note(new GroupEvent.Assigned(name, now(), names(consumer.assignment())));
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
            note(new GroupEvent.Revoked(name, now(), names(revoked)));
            owned.removeAll(names(revoked));
            names(revoked).forEach(partition -> register.left(partition, name));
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
    public synchronized List<GroupEvent> history() {
        return List.copyOf(events);
    }

    /// Leaves the group.
    @Override
    public void close() {
        stopping = true;
        Threads.join(thread);
    }
}
