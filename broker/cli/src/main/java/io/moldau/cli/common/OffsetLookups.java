package io.moldau.cli.common;

import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.admin.operation.ResetPlan;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Looks up partitions and their offsets with the admin client, for lag and for selections.
public final class OffsetLookups {
    public static final Comparator<TopicPartition> BY_NAME = ClusterRequests.BY_NAME;

    private OffsetLookups() {}

    /// Returns the partitions selected by arguments of the form `TOPIC` or `TOPIC:0,2`.
    public static Set<TopicPartition> selectPartitions(Admin admin, Collection<String> selections)
            throws Exception {
        var partitions = new TreeSet<>(BY_NAME);
        for (var selection : selections) {
            int colon = selection.indexOf(':');
            if (colon < 0) {
                for (var info : Lookups.topic(admin, selection).get().partitions()) {
                    partitions.add(new TopicPartition(selection, info.partition()));
                }
            } else {
                for (var number : selection.substring(colon + 1).split(",", -1)) {
                    partitions.add(
                            new TopicPartition(
                                    selection.substring(0, colon), parsePartition(number)));
                }
            }
        }
        return partitions;
    }

    /// Like [#selectPartitions], but rejects a partition that does not exist. The admin client
    /// would repeat a lookup of its offsets until it times out.
    public static Set<TopicPartition> selectExistingPartitions(
            Admin admin, Collection<String> selections) throws Exception {
        var selected = selectPartitions(admin, selections);
        var existing =
                selectPartitions(
                        admin, selected.stream().map(TopicPartition::topic).distinct().toList());
        for (var partition : selected) {
            if (!existing.contains(partition)) {
                throw CliException.failure(
                        "Topic %s has no partition %s."
                                .formatted(partition.topic(), partition.partition()));
            }
        }
        return selected;
    }

    /// Returns the partition `TOPIC:P`, or the only one of `TOPIC`.
    public static TopicPartition selectOnePartition(Admin admin, String selection)
            throws Exception {
        var selected = selectExistingPartitions(admin, List.of(selection));
        if (selected.size() != 1) {
            throw CliException.usage(
                    "Select one partition, such as --topic %s:0."
                            .formatted(selected.iterator().next().topic()));
        }
        return selected.iterator().next();
    }

    private static int parsePartition(String number) {
        if (!number.matches("\\d{1,9}")) {
            throw CliException.usage(
                    "%s is not a valid partition number; use TOPIC:0,1,2.".formatted(number));
        }
        return Integer.parseInt(number);
    }

    /// Returns the log start offset of each partition. Deleted partitions are omitted, and those
    /// without a leader are added to `offline` instead.
    public static Map<TopicPartition, Long> startOffsets(
            Admin admin, Collection<TopicPartition> partitions, OfflinePartitions offline)
            throws ExecutionException, InterruptedException {
        return listOffsets(admin, partitions, OffsetSpec.earliest(), offline);
    }

    /// Returns the offsets that a consumer group has committed.
    public static Map<TopicPartition, OffsetAndMetadata> committed(Admin admin, String group)
            throws Exception {
        return withoutAbsent(
                admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
    }

    static Map<TopicPartition, OffsetAndMetadata> withoutAbsent(
            Map<TopicPartition, OffsetAndMetadata> listed) {
        var offsets = new HashMap<>(listed);
        offsets.values().removeIf(Objects::isNull);
        return offsets;
    }

    /// Returns a consumer group with its committed offsets.
    public static ResetPlan.Group consumerGroup(Admin admin, String group) throws Exception {
        var offsets = new HashMap<TopicPartition, Long>();
        committed(admin, group)
                .forEach((partition, commit) -> offsets.put(partition, commit.offset()));
        return new ResetPlan.Group(group, false, offsets);
    }

    /// Like [#startOffsets], for the log end offsets.
    public static Map<TopicPartition, Long> endOffsets(
            Admin admin, Collection<TopicPartition> partitions, OfflinePartitions offline)
            throws ExecutionException, InterruptedException {
        return listOffsets(admin, partitions, OffsetSpec.latest(), offline);
    }

    private static Map<TopicPartition, Long> listOffsets(
            Admin admin,
            Collection<TopicPartition> partitions,
            OffsetSpec spec,
            OfflinePartitions offline)
            throws ExecutionException, InterruptedException {
        return offline.query(
                admin,
                partitions,
                online -> {
                    var result =
                            admin.listOffsets(
                                    online.stream()
                                            .collect(Collectors.toMap(each -> each, _ -> spec)));
                    return partition ->
                            result.partitionResult(partition).thenApply(info -> info.offset());
                });
    }
}
