package io.moldau.cli.dev.control;

import io.moldau.cli.dev.cluster.Deadline;
import io.moldau.cli.dev.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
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
        var offsets = offsets(status.get().type());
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
                var position =
                        offsets.containsKey(end.getKey())
                                ? "is at offset " + offset
                                : "has no offset for it";
                return Optional.of(
                        "%s ends at offset %s, and the group %s"
                                .formatted(end.getKey(), end.getValue(), position));
            }
        }
        return Optional.empty();
    }

    private List<TopicPartition> partitions(Set<String> topics) throws Exception {
        var described = deadline.get(cluster.admin().describeTopics(topics).allTopicNames());
        var partitions = new ArrayList<TopicPartition>();
        described.forEach((name, topic) ->
                topic.partitions()
                        .forEach(info ->
                                partitions.add(new TopicPartition(name, info.partition()))));
        return partitions;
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

    /// Returns the committed offsets, or the start offsets of a share group.
    private Map<TopicPartition, Long> offsets(GroupType type) throws Exception {
        if (type == GroupType.SHARE) {
            var specs = Map.of(group, new ListShareGroupOffsetsSpec());
            var starts = cluster.admin().listShareGroupOffsets(specs).partitionsToOffsetInfo(group);
            return known(deadline.get(starts), info -> info.startOffset());
        }
        var commits = cluster.admin().listConsumerGroupOffsets(group);
        return known(deadline.get(commits.partitionsToOffsetAndMetadata()), info -> info.offset());
    }

    private static <T> Map<TopicPartition, Long> known(
            Map<TopicPartition, T> listed, ToLongFunction<T> offset) {
        var offsets = new HashMap<TopicPartition, Long>();
        listed.forEach((partition, info) -> {
            if (info != null) {
                offsets.put(partition, offset.applyAsLong(info));
            }
        });
        return offsets;
    }
}
