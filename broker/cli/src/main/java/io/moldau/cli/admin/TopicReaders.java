package io.moldau.cli.admin;

import io.moldau.cli.common.CliErrors;
import io.moldau.cli.text.Words;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/// Finds the groups that have offsets for a topic, among those that the user may describe.
final class TopicReaders {
    private TopicReaders() {}

    /// Returns each group's committed offsets, or for a share group its start offsets.
    ///
    /// @param notices receives a line if groups could not be checked
    static SortedMap<String, Map<TopicPartition, Long>> find(
            Admin admin, String topic, Consumer<String> notices) throws InterruptedException {
        var readers = new TreeMap<String, Map<TopicPartition, Long>>();
        var pending = new HashMap<String, KafkaFuture<Map<TopicPartition, Long>>>();
        try {
            pending.putAll(requestOffsets(admin, topic));
        } catch (ExecutionException failure) {
            notices.accept(
                    "The groups were not checked: "
                            + CliErrors.toCliException(failure).getMessage());
        }
        var failures = new TreeMap<String, ExecutionException>();
        for (var result : pending.entrySet()) {
            try {
                readers.put(result.getKey(), result.getValue().get());
            } catch (ExecutionException failure) {
                failures.put(result.getKey(), failure);
            }
        }
        if (!failures.isEmpty()) {
            notices.accept(
                    "%s could not be checked, such as %s: %s"
                            .formatted(
                                    Words.count(failures.size(), "group"),
                                    failures.firstKey(),
                                    CliErrors.toCliException(failures.firstEntry().getValue())
                                            .getMessage()));
        }
        readers.values().removeIf(Map::isEmpty);
        return readers;
    }

    private static Map<String, KafkaFuture<Map<TopicPartition, Long>>> requestOffsets(
            Admin admin, String topic) throws ExecutionException, InterruptedException {
        var consumerGroups = new HashMap<String, ListConsumerGroupOffsetsSpec>();
        var shareGroups = new HashMap<String, ListShareGroupOffsetsSpec>();
        for (GroupListing group : admin.listGroups().all().get()) {
            if (group.type().equals(Optional.of(GroupType.SHARE))) {
                shareGroups.put(group.groupId(), new ListShareGroupOffsetsSpec());
            } else {
                consumerGroups.put(group.groupId(), new ListConsumerGroupOffsetsSpec());
            }
        }
        var committed = admin.listConsumerGroupOffsets(consumerGroups);
        var started = admin.listShareGroupOffsets(shareGroups);
        var results = new HashMap<String, KafkaFuture<Map<TopicPartition, Long>>>();
        for (var group : consumerGroups.keySet()) {
            results.put(
                    group,
                    committed
                            .partitionsToOffsetAndMetadata(group)
                            .thenApply(all -> select(topic, all, OffsetAndMetadata::offset)));
        }
        for (var group : shareGroups.keySet()) {
            results.put(
                    group,
                    started.partitionsToOffsetInfo(group)
                            .thenApply(all ->
                                    select(topic, all, SharePartitionOffsetInfo::startOffset)));
        }
        return results;
    }

    private static <T> Map<TopicPartition, Long> select(
            String topic, Map<TopicPartition, T> all, ToLongFunction<T> offset) {
        var selected = new HashMap<TopicPartition, Long>();
        all.forEach((partition, value) -> {
            if (value != null && partition.topic().equals(topic)) {
                selected.put(partition, offset.applyAsLong(value));
            }
        });
        return selected;
    }
}
