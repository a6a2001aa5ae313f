package io.moldau.cli.common;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The committed offsets of several groups, and the offsets of those partitions' logs. The first
/// lookup of each kind covers all groups. Not thread-safe.
@NullMarked
public final class GroupOffsets {
    /// Bounds the size of a response, and the age of an offset when its group is printed.
    public static final int GROUPS_MAX = 100;

    private final Admin admin;
    private final Set<String> groups;
    private final Map<Lookup, Map<TopicPartition, Long>> logOffsets = new HashMap<>();
    private @Nullable ListConsumerGroupOffsetsResult committed;

    private enum Lookup {
        STARTS,
        ENDS
    }

    public GroupOffsets(Admin admin, Collection<String> groups) {
        this.admin = admin;
        this.groups = Set.copyOf(groups);
    }

    public Map<TopicPartition, OffsetAndMetadata> committed(String group)
            throws ExecutionException, InterruptedException {
        if (committed == null) {
            var specs = new HashMap<String, ListConsumerGroupOffsetsSpec>();
            groups.forEach(each -> specs.put(each, new ListConsumerGroupOffsetsSpec()));
            committed = admin.listConsumerGroupOffsets(specs);
        }
        return OffsetLookups.withoutAbsent(committed.partitionsToOffsetAndMetadata(group).get());
    }

    /// See [OffsetLookups#startOffsets].
    public Map<TopicPartition, Long> starts(
            Collection<TopicPartition> partitions, OfflinePartitions offline)
            throws ExecutionException, InterruptedException {
        return find(Lookup.STARTS, partitions, offline);
    }

    public Map<TopicPartition, Long> ends(
            Collection<TopicPartition> partitions, OfflinePartitions offline)
            throws ExecutionException, InterruptedException {
        return find(Lookup.ENDS, partitions, offline);
    }

    /// Asks again for what the common lookup lacks, so that each group names its offline
    /// partitions.
    private Map<TopicPartition, Long> find(
            Lookup lookup, Collection<TopicPartition> partitions, OfflinePartitions offline)
            throws ExecutionException, InterruptedException {
        var known = logOffsets.get(lookup);
        if (known == null) {
            known = groups.size() == 1 ? Map.of() : requestForAll(lookup);
            logOffsets.put(lookup, known);
        }
        var found = new HashMap<TopicPartition, Long>();
        var missing = new ArrayList<TopicPartition>();
        for (var partition : partitions) {
            var offset = known.get(partition);
            if (offset == null) {
                missing.add(partition);
            } else {
                found.put(partition, offset);
            }
        }
        found.putAll(request(lookup, missing, offline));
        return found;
    }

    private Map<TopicPartition, Long> requestForAll(Lookup lookup) throws InterruptedException {
        try {
            return request(lookup, committedPartitions(), new OfflinePartitions());
        } catch (ExecutionException _) {
            return Map.of(); // Only the groups that read the failing partition fail.
        }
    }

    private Map<TopicPartition, Long> request(
            Lookup lookup, Collection<TopicPartition> partitions, OfflinePartitions offline)
            throws ExecutionException, InterruptedException {
        if (partitions.isEmpty()) {
            return Map.of();
        }
        return switch (lookup) {
            case STARTS -> OffsetLookups.startOffsets(admin, partitions, offline);
            case ENDS -> OffsetLookups.endOffsets(admin, partitions, offline);
        };
    }

    /// Waits for all groups, so that no committed offset is newer than the end of its log.
    private Set<TopicPartition> committedPartitions() throws InterruptedException {
        var partitions = new HashSet<TopicPartition>();
        for (var group : groups) {
            try {
                partitions.addAll(committed(group).keySet());
            } catch (ExecutionException _) {
                // The caller gets the failure when it asks for this group.
            }
        }
        return partitions;
    }
}
