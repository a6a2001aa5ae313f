package io.moldau.chaos.load;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// A group of dynamic members that is not expected to rebalance. It commits after every poll,
/// tracks the acknowledged commits, and counts the assignments that its members receive.
public final class StableGroup implements AutoCloseable {
    private final String bootstrap;
    private final String group;
    private final String topic;
    private final Map<String, Object> overrides;
    private final OffsetCommitTracker commits;
    private final Map<String, Set<String>> owned = new ConcurrentHashMap<>();
    private final Map<String, Integer> generations = new ConcurrentHashMap<>();
    private final AtomicInteger assignments = new AtomicInteger();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;

    public StableGroup(String bootstrap, String group, String topic, int members) {
        this(bootstrap, group, topic, members, Map.of());
    }

    /// @param overrides additional consumer settings
    public StableGroup(
            String bootstrap,
            String group,
            String topic,
            int members,
            Map<String, Object> overrides) {
        this.overrides = overrides;
        this.bootstrap = bootstrap;
        this.group = group;
        this.topic = topic;
        this.commits = new OffsetCommitTracker(group);
        for (int i = 0; i < members; i++) {
            var name = group + "-" + i;
            threads.add(Thread.ofPlatform().name(name).start(() -> run(name)));
        }
    }

    private void run(String name) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("group.id", group);
        settings.put("client.id", name);
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", "false");
        settings.put("reconnect.backoff.max.ms", "100");
        settings.putAll(overrides);
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer())) {
            consumer.subscribe(List.of(topic), new AssignmentListener(name));
            while (!stopping) {
                commits.pollAndCommit(consumer);
                generations.put(name, consumer.groupMetadata().generationId());
            }
        } catch (RuntimeException e) {
            failures.add(name + ": " + e);
        }
    }

    /// Tracks the partitions of one member.
    private final class AssignmentListener implements ConsumerRebalanceListener {
        private final String member;

        private AssignmentListener(String member) {
            this.member = member;
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            assignments.incrementAndGet();
            partitions.forEach(partition -> memberPartitions().add(partition.toString()));
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            partitions.forEach(partition -> memberPartitions().remove(partition.toString()));
        }

        private Set<String> memberPartitions() {
            return owned.computeIfAbsent(member, _ -> ConcurrentHashMap.newKeySet());
        }
    }

    public String name() {
        return group;
    }

    public long commitCount() {
        return commits.count();
    }

    /// Returns the number of assignments that the members have received, including empty ones.
    public int assignmentCount() {
        return assignments.get();
    }

    /// Returns the members' generation IDs; a single value if they all agree.
    public Set<Integer> generations() {
        return new TreeSet<>(generations.values());
    }

    /// Returns the partitions that are assigned to any member.
    public Set<String> ownedPartitions() {
        var all = new TreeSet<String>();
        owned.values().forEach(all::addAll);
        return all;
    }

    /// Returns the exceptions that terminated a member.
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /// Returns the highest acknowledged commit of each partition.
    public List<DeliveryEvent> acknowledgedCommits() {
        return commits.acknowledgedCommits();
    }

    @Override
    public void close() {
        stopping = true;
        for (var thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
