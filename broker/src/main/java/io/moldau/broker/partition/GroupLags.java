package io.moldau.broker.partition;

import io.moldau.broker.shard.Shard;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.CommittedOffsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Computes the lag of consumer groups. A group's first unread record is looked up in the log and
/// cached until its committed offset changes, so idle groups cost nothing.
///
/// A first lookup may have to open a log, and after a restart that applies to all partitions. First
/// lookups therefore have a time budget, and those that exceed it are left for the next call.
///
/// Thread-safe.
public final class GroupLags {
    /// The number of lookups per shard task. The shard serves clients between these tasks.
    private static final int AT_A_TIME = 64;

    private static final long FIRST_LOOKS_MS = 300;

    private final Partitions partitions;
    private final CommittedOffsets offsets;
    private final long firstLooksNanos;

    /// The previous results by group and partition. A single map with a combined key would have
    /// many hash collisions, because both kinds of names are often numbered.
    private volatile Map<String, Map<TopicPartition, GroupLag>> last = Map.of();

    /// @param before the previous result, if any
    private record Reader(
            String group, Partition partition, long committed, @Nullable GroupLag before) {}

    public GroupLags(Partitions partitions, CommittedOffsets offsets) {
        this(partitions, offsets, FIRST_LOOKS_MS);
    }

    /// @param firstLooksMs the time after which a shard skips first lookups; it always performs
    ///     [#AT_A_TIME] of them
    GroupLags(Partitions partitions, CommittedOffsets offsets, long firstLooksMs) {
        this.partitions = partitions;
        this.offsets = offsets;
        this.firstLooksNanos = TimeUnit.MILLISECONDS.toNanos(firstLooksMs);
    }

    /// The lookups on one shard, performed in batches.
    private final class Look {
        private final Shard shard;
        private final List<Reader> readers;
        private final long nowMs = partitions.clock().wallMs();
        private final long begunNanos = partitions.clock().monotonicNanos();
        private final List<GroupLag> found = new ArrayList<>();
        private int next;
        private int firstLooks;

        Look(ShardGroups.Group<Reader> group) {
            shard = group.shard();
            readers = group.items();
        }

        CompletableFuture<List<GroupLag>> all() {
            return CompletableFuture.runAsync(this::some, shard::look)
                    .thenCompose(_ ->
                            next < readers.size()
                                    ? all()
                                    : CompletableFuture.completedFuture(found));
        }

        private void some() {
            for (int looked = 0; looked < AT_A_TIME && next < readers.size(); next++) {
                var reader = readers.get(next);
                if (reader.before != null || hasTimeForAnother()) {
                    var lag = of(reader, nowMs);
                    if (lag != null) {
                        found.add(lag);
                    }
                    looked++;
                }
            }
        }

        private boolean hasTimeForAnother() {
            return firstLooks++ < AT_A_TIME
                    || partitions.clock().monotonicNanos() - begunNanos < firstLooksNanos;
        }
    }

    /// Returns the lag of all groups on all partitions that this node leads. Opens logs as needed.
    public CompletableFuture<List<GroupLag>> read() {
        var parts = readers().all().stream().map(group -> new Look(group).all()).toList();
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    var all = new ArrayList<GroupLag>();
                    parts.forEach(part -> all.addAll(part.join()));
                    remember(all);
                    return all;
                });
    }

    private ShardGroups<Reader> readers() {
        var byShard = new ShardGroups<Reader>();
        for (var group : offsets.groups()) {
            var known = last.getOrDefault(group, Map.of());
            offsets.all(group)
                    .forEach((name, committed) -> {
                        var partition = partitions.ledHere(name);
                        if (partition != null) {
                            var before = known.get(name);
                            byShard.add(
                                    partition.shard(),
                                    new Reader(group, partition, committed.offset(), before));
                        }
                    });
        }
        return byShard;
    }

    private void remember(List<GroupLag> all) {
        var found = new HashMap<String, Map<TopicPartition, GroupLag>>();
        all.forEach(lag ->
                found.computeIfAbsent(lag.group(), _ -> new HashMap<>()).put(lag.partition(), lag));
        last = found;
    }

    /// Returns null while the lag is unknown, for example until a new leader's high watermark has
    /// caught up with what earlier leaders committed.
    private static @Nullable GroupLag of(Reader reader, long nowMs) {
        var partition = reader.partition;
        return partition.knowsItsHighWatermark() && !partition.awaitsRecovery()
                ? partition.<@Nullable GroupLag>ask(
                        log -> of(reader, log, partition.highWatermark(), nowMs), null)
                : null;
    }

    private static GroupLag of(Reader reader, PartitionLog log, long highWatermark, long nowMs) {
        if (stillHolds(reader, log, highWatermark)) {
            return reader.before.at(highWatermark, nowMs);
        }
        long from = Math.max(reader.committed, log.logStartOffset());
        var found = log.nextRecord(from, highWatermark);
        return new GroupLag(
                reader.group,
                reader.partition.name(),
                reader.committed,
                found.isPresent() ? found.get().offset() : highWatermark,
                highWatermark,
                found.isPresent() ? found.get().timestampMs() : nowMs,
                nowMs);
    }

    /// Returns true if the cached first unread record is still the first. Compaction can remove any
    /// record, so this is false for compacted topics.
    private static boolean stillHolds(Reader reader, PartitionLog log, long highWatermark) {
        var before = reader.before;
        return before != null
                && before.committed() == reader.committed
                && before.next() >= log.logStartOffset()
                && (before.next() < before.end() || before.end() == highWatermark)
                && before.end() <= highWatermark
                && !log.config().compacts();
    }
}
