package io.moldau.cli.dev.control;

import io.moldau.cli.dev.cluster.Deadline;
import io.moldau.cli.dev.cluster.TestCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Waits for conditions of a group.
record GroupWaits(TestCluster cluster, String group, Deadline deadline) {
    private static final Optional<String> NO_GROUP = Optional.of("the group does not exist");
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(20);

    /// @param members the number of members that the group must have; empty for any
    void awaitStable(Optional<Integer> members) throws InterruptedException {
        deadline.await(
                "group %s to be stable".formatted(group),
                () -> {
                    var found = GroupStatus.of(cluster.admin(), group, deadline);
                    if (found.isEmpty()) {
                        return NO_GROUP;
                    }
                    var status = found.get();
                    return status.state() == GroupState.STABLE
                                    && members.orElse(status.members()) == status.members()
                            ? Optional.empty()
                            : Optional.of(
                                    "its state is %s and its member count is %s"
                                            .formatted(status.state(), status.members()));
                });
    }

    /// Waits until no committed record follows the group's offsets, in any partition of the topics
    /// that the group is assigned or has offsets for.
    ///
    /// Comparing offsets is not sufficient, because a consumer need not commit the offsets of
    /// transaction markers and of aborted or compacted records. The rest of the log is therefore
    /// read.
    void awaitNoLag() throws InterruptedException {
        var settings = new HashMap<>(cluster.controlClientSettings());
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        settings.put("allow.auto.create.topics", false);
        settings.put("max.poll.records", 1);
        settings.put("fetch.max.wait.ms", 0);
        var reader =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        try {
            deadline.await("group %s to have no lag".formatted(group), () -> lag(reader));
        } finally {
            reader.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private Optional<String> lag(Consumer<?, ?> reader) throws Exception {
        var status = GroupStatus.of(cluster.admin(), group, deadline);
        if (status.isEmpty()) {
            return NO_GROUP;
        }
        var offsets =
                status.get().type() == GroupType.SHARE ? shareStartOffsets() : committedOffsets();
        var topics = new TreeSet<>(status.get().topics());
        offsets.keySet().forEach(partition -> topics.add(partition.topic()));
        if (topics.isEmpty()) {
            return Optional.of("the group has no assignment and no offsets");
        }
        for (var end :
                reader.endOffsets(partitions(topics), deadline.requestTimeout()).entrySet()) {
            long offset = offsets.getOrDefault(end.getKey(), 0L);
            if (offset < end.getValue()
                    && hasRecord(reader, end.getKey(), offset, end.getValue())) {
                return Optional.of(
                        "%s ends at offset %s, and the group %s"
                                .formatted(
                                        end.getKey(),
                                        end.getValue(),
                                        offsets.containsKey(end.getKey())
                                                ? "is at offset " + offset
                                                : "has no offset for it"));
            }
        }
        return Optional.empty();
    }

    private List<TopicPartition> partitions(Set<String> topics) throws Exception {
        return deadline
                .get(cluster.admin().describeTopics(topics).allTopicNames())
                .values()
                .stream()
                .flatMap(topic ->
                        topic.partitions().stream()
                                .map(partition ->
                                        new TopicPartition(topic.name(), partition.partition())))
                .toList();
    }

    /// Returns true if the range has a committed record, or if it cannot be read in time.
    private boolean hasRecord(
            Consumer<?, ?> reader, TopicPartition partition, long from, long end) {
        reader.assign(List.of(partition));
        reader.seek(partition, from);
        long endNanos = System.nanoTime() + deadline.requestTimeout().toNanos();
        while (reader.position(partition, deadline.requestTimeout()) < end) {
            if (!reader.poll(POLL_TIMEOUT).isEmpty() || System.nanoTime() - endNanos > 0) {
                return true;
            }
        }
        return false;
    }

    private Map<TopicPartition, Long> committedOffsets() throws Exception {
        var offsets = new HashMap<TopicPartition, Long>();
        deadline.get(
                        cluster.admin()
                                .listConsumerGroupOffsets(group)
                                .partitionsToOffsetAndMetadata())
                .forEach((partition, committed) -> {
                    if (committed != null) {
                        offsets.put(partition, committed.offset());
                    }
                });
        return offsets;
    }

    private Map<TopicPartition, Long> shareStartOffsets() throws Exception {
        var offsets = new HashMap<TopicPartition, Long>();
        var response =
                cluster.admin()
                        .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
        deadline.get(response.partitionsToOffsetInfo(group))
                .forEach((partition, info) -> {
                    if (info != null) {
                        offsets.put(partition, info.startOffset());
                    }
                });
        return offsets;
    }
}
