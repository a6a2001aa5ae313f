package io.moldau.cli;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// Looks up partitions and their offsets with the admin client, for lag and for offset resets.
final class GroupOffsets {
    static final Comparator<TopicPartition> BY_NAME =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private GroupOffsets() {}

    /// Returns the partitions selected by arguments of the form `TOPIC` or `TOPIC:0,2`.
    static Set<TopicPartition> selected(Admin admin, Collection<String> selections)
            throws Exception {
        var partitions = new TreeSet<>(BY_NAME);
        for (var selection : selections) {
            int colon = selection.indexOf(':');
            if (colon < 0) {
                for (var info :
                        admin.describeTopics(Set.of(selection))
                                .allTopicNames()
                                .get()
                                .get(selection)
                                .partitions()) {
                    partitions.add(new TopicPartition(selection, info.partition()));
                }
            } else {
                for (var number : selection.substring(colon + 1).split(",", -1)) {
                    partitions.add(
                            new TopicPartition(selection.substring(0, colon), partition(number)));
                }
            }
        }
        return partitions;
    }

    private static int partition(String number) {
        if (!number.matches("\\d{1,9}")) {
            throw CliException.usage(
                    "%s is not a valid partition number; use TOPIC:0,1,2.".formatted(number));
        }
        return Integer.parseInt(number);
    }

    /// Returns the log start offset of each partition. Deleted partitions are omitted.
    static Map<TopicPartition, Long> starts(Admin admin, Collection<TopicPartition> partitions)
            throws Exception {
        return offsets(admin, partitions, OffsetSpec.earliest());
    }

    /// Returns the lag without records that were already deleted, or null if an offset is unknown.
    static @Nullable Long lag(
            @Nullable OffsetAndMetadata committed, @Nullable Long start, @Nullable Long end) {
        return committed == null || start == null || end == null
                ? null
                : Math.max(0, end - Math.max(committed.offset(), start));
    }

    /// Returns the log end offset of each partition. Deleted partitions are omitted.
    static Map<TopicPartition, Long> ends(Admin admin, Collection<TopicPartition> partitions)
            throws Exception {
        return offsets(admin, partitions, OffsetSpec.latest());
    }

    /// Resolves the target for each partition, clamped to the log start and end offsets.
    static SortedMap<TopicPartition, Long> resolved(
            Admin admin,
            Collection<TopicPartition> partitions,
            OffsetTarget target,
            Map<TopicPartition, OffsetAndMetadata> committed)
            throws Exception {
        var starts = starts(admin, partitions);
        var ends = ends(admin, partitions);
        var since =
                target instanceof OffsetTarget.Since(var timestampMs)
                        ? offsets(admin, partitions, OffsetSpec.forTimestamp(timestampMs))
                        : Map.<TopicPartition, Long>of();
        var resolved = new TreeMap<TopicPartition, Long>(BY_NAME);
        for (var partition : partitions) {
            if (!ends.containsKey(partition)) {
                throw CliException.failure("There is no partition %s.".formatted(partition));
            }
            long start = starts.get(partition);
            long end = ends.get(partition);
            long wanted =
                    switch (target) {
                        case OffsetTarget.Earliest _ -> start;
                        case OffsetTarget.Latest _ -> end;
                        case OffsetTarget.At(var offset) -> offset;
                        case OffsetTarget.Shift(var by) -> from(committed.get(partition), end) + by;
                        case OffsetTarget.Since _ -> {
                            long found = since.getOrDefault(partition, -1L);
                            yield found < 0 ? end : found;
                        }
                    };
            resolved.put(partition, Math.clamp(wanted, start, end));
        }
        return resolved;
    }

    /// Clamps each offset to the log start and end offsets. Deleted partitions are omitted.
    static SortedMap<TopicPartition, Long> within(Admin admin, Map<TopicPartition, Long> places)
            throws Exception {
        var starts = starts(admin, places.keySet());
        var ends = ends(admin, places.keySet());
        var within = new TreeMap<TopicPartition, Long>(BY_NAME);
        places.forEach((partition, offset) -> {
            if (starts.containsKey(partition) && ends.containsKey(partition)) {
                within.put(
                        partition, Math.clamp(offset, starts.get(partition), ends.get(partition)));
            }
        });
        return within;
    }

    private static long from(OffsetAndMetadata committed, long end) {
        return committed == null ? end : committed.offset();
    }

    private static Map<TopicPartition, Long> offsets(
            Admin admin, Collection<TopicPartition> partitions, OffsetSpec spec) throws Exception {
        var asked = new HashMap<TopicPartition, OffsetSpec>();
        partitions.forEach(partition -> asked.put(partition, spec));
        var result = admin.listOffsets(asked);
        var offsets = new HashMap<TopicPartition, Long>();
        for (var partition : partitions) {
            try {
                offsets.put(partition, result.partitionResult(partition).get().offset());
            } catch (ExecutionException failure) {
                if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw failure;
                }
            }
        }
        return offsets;
    }
}
