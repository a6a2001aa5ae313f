package io.moldau.chaos.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Commits offsets for groups without members and fetches them again. There are enough groups that
/// each node coordinates some.
public final class EmptyGroupOffsets {
    private static final int GROUPS = 9;

    private final Admin admin;
    private final String topic;
    private final int partitions;
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> committed = new HashMap<>();
    private int round;

    public EmptyGroupOffsets(Admin admin, String topic, int partitions) {
        this.admin = admin;
        this.topic = topic;
        this.partitions = partitions;
    }

    /// Commits offsets for half of the partitions, alternating on each call, so that offsets
    /// written by different versions coexist in each group.
    public void commitNextRound() throws ExecutionException, InterruptedException {
        round++;
        for (int group = 0; group < GROUPS; group++) {
            var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
            for (int partition = round % 2; partition < partitions; partition += 2) {
                offsets.put(
                        new TopicPartition(topic, partition),
                        new OffsetAndMetadata(1_000L * round + group, "round " + round));
            }
            admin.alterConsumerGroupOffsets("kept-" + group, offsets).all().get();
            committed.computeIfAbsent("kept-" + group, _ -> new HashMap<>()).putAll(offsets);
        }
    }

    public Map<String, Map<TopicPartition, OffsetAndMetadata>> committed() {
        return committed;
    }

    public Map<String, Map<TopicPartition, OffsetAndMetadata>> fetch()
            throws ExecutionException, InterruptedException {
        var fetched = new HashMap<String, Map<TopicPartition, OffsetAndMetadata>>();
        for (var group : committed.keySet()) {
            fetched.put(
                    group,
                    admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
        }
        return fetched;
    }
}
