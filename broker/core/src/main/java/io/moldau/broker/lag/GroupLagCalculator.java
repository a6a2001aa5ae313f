package io.moldau.broker.lag;

import io.moldau.broker.lag.value.GroupLag;
import io.moldau.broker.net.FetchingClient;
import io.moldau.broker.partition.ItemsByShard;
import io.moldau.broker.partition.KnownRange;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.shard.Shard;
import io.moldau.log.PartitionLog;
import io.moldau.log.TimestampOffset;
import io.moldau.metadata.CommittedOffsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Computes the lag of consumer groups. A group's first unread record is looked up in the log and
/// cached until its committed offset changes, so idle groups cost nothing.
///
/// An assigned partition without an offset has a lag too. Its member has started at the log start
/// if it has asked this node for that offset. Otherwise only the records since the group's last
/// rebalance count, which it receives with any `auto.offset.reset`.
///
/// A first lookup may have to open a log, and after a restart that applies to all partitions. First
/// lookups therefore have a time budget, and those that exceed it are left for the next call.
///
/// Lookups are limited to the first groups that together have [#LOOKUPS_MAX] offsets, which bounds
/// the memory. [OffsetLagSummer] sums the offset lag of the other groups.
///
/// Thread-safe.
public final class GroupLagCalculator {
    /// The number of lookups per shard task. The shard serves clients between these tasks.
    private static final int LOOKUPS_PER_TASK = 64;

    private static final long FIRST_LOOKUP_BUDGET_MS = 300;
    private static final long INTERACTIVE_BUDGET_MS = 75;

    private static final int LOOKUPS_MAX = 50_000;

    private final ReplicaManager replicaManager;
    private final Supplier<CommittedOffsets> offsets;
    private final Supplier<List<FetchingClient>> fetchers;
    private final long firstLookupBudgetNanos;
    private final int lookupsMax;
    private final boolean fallsBackToOffsetLag;

    /// The previous results by group and partition. A single map with a combined key would have
    /// many hash collisions, because both kinds of names are often numbered.
    private volatile Map<String, Map<TopicPartition, GroupLag>> cache = Map.of();

    /// The previous results for offset 0 of each partition.
    private volatile Map<TopicPartition, GroupLag> rangeCache = Map.of();

    /// @param sinceMs without an offset, the time from which records count; 0 for all
    /// @param previous the previous result, if any
    private record GroupPosition(
            String group,
            Partition partition,
            long committed,
            long sinceMs,
            @Nullable GroupLag previous) {
        GroupPosition(
                String group, Partition partition, long committed, @Nullable GroupLag previous) {
            this(group, partition, committed, 0, previous);
        }

        boolean hasOffset() {
            return committed != GroupLag.NO_OFFSET;
        }
    }

    public GroupLagCalculator(
            ReplicaManager replicaManager,
            Supplier<CommittedOffsets> offsets,
            Supplier<List<FetchingClient>> fetchers) {
        this(replicaManager, offsets, fetchers, FIRST_LOOKUP_BUDGET_MS, LOOKUPS_MAX, false);
    }

    /// Returns a calculator with a shorter time budget, for responses that a user waits for. Beyond
    /// the budget, it returns [offset lags][GroupLag#offsetLag].
    public static GroupLagCalculator interactive(
            ReplicaManager replicaManager,
            Supplier<CommittedOffsets> offsets,
            Supplier<List<FetchingClient>> fetchers) {
        return new GroupLagCalculator(
                replicaManager, offsets, fetchers, INTERACTIVE_BUDGET_MS, LOOKUPS_MAX, true);
    }

    /// @param firstLookupBudgetMs the time after which a shard skips first lookups; it always
    ///   performs [#LOOKUPS_PER_TASK] of them
    GroupLagCalculator(
            ReplicaManager replicaManager,
            Supplier<CommittedOffsets> offsets,
            Supplier<List<FetchingClient>> fetchers,
            long firstLookupBudgetMs,
            int lookupsMax,
            boolean fallsBackToOffsetLag) {
        this.fallsBackToOffsetLag = fallsBackToOffsetLag;
        this.lookupsMax = lookupsMax;
        this.replicaManager = replicaManager;
        this.offsets = offsets;
        this.fetchers = fetchers;
        this.firstLookupBudgetNanos = TimeUnit.MILLISECONDS.toNanos(firstLookupBudgetMs);
    }

    /// The lookups on one shard, performed in batches.
    private final class ShardScan {
        private final Shard shard;
        private final List<GroupPosition> positions;
        private final long nowMs = replicaManager.clock().wallMs();
        private final long startNanos = replicaManager.clock().monotonicNanos();
        private final List<GroupLag> lags = new ArrayList<>();
        private final boolean readsLogs;
        private int next;
        private int firstLookups;

        ShardScan(ItemsByShard.Group<GroupPosition> group, boolean readsLogs) {
            this.readsLogs = readsLogs;
            shard = group.shard();
            positions = group.items();
        }

        CompletableFuture<List<GroupLag>> run() {
            return shard.query(this::runBatch, false)
                    .thenCompose(hasRun -> {
                        if (!hasRun) {
                            return CompletableFuture.completedFuture(List.of());
                        }
                        return next < positions.size()
                                ? ItemsByShard.afterOtherWork(shard, this::run)
                                : CompletableFuture.completedFuture(lags);
                    });
        }

        private boolean runBatch() {
            for (int lookups = 0; lookups < LOOKUPS_PER_TASK && next < positions.size(); next++) {
                var position = positions.get(next);
                GroupLag lag = null;
                if (readsLogs && (position.previous != null || hasTimeForAnother())) {
                    lag = lagOf(position, nowMs);
                    lookups++;
                } else if (position.hasOffset() && (fallsBackToOffsetLag || !readsLogs)) {
                    lag = offsetLagOf(position, nowMs);
                    lookups++;
                }
                if (lag != null) {
                    lags.add(lag);
                }
            }
            return true;
        }

        private boolean hasTimeForAnother() {
            return firstLookups++ < LOOKUPS_PER_TASK
                    || replicaManager.clock().monotonicNanos() - startNanos
                            < firstLookupBudgetNanos;
        }
    }

    /// Returns the lag of all groups on all partitions that this node leads. Opens logs as needed.
    /// Only the lookups run on the shards.
    ///
    /// @param await waits for the lookups
    public GroupLags read(Function<CompletableFuture<List<GroupLag>>, List<GroupLag>> await) {
        var positions = new ArrayList<GroupPosition>();
        var otherGroups = new ArrayList<String>();
        for (var group : offsets.get().groups()) {
            if (positions.size() < lookupsMax) {
                addPositions(group, positions);
            } else {
                otherGroups.add(group);
            }
        }
        // A group without any offset may read everything, and not be meant to commit.
        addUncommitted(offsets.get().groups(), positions);
        var lags = await.apply(lookUp(positions));
        updateCache(lags);
        var ranges = await.apply(lookUp(otherGroups.isEmpty() ? List.of() : startPositions()));
        rangeCache =
                ranges.stream()
                        .filter(range -> !range.isOffsetLag())
                        .collect(
                                Collectors.toMap(
                                        GroupLag::partition, range -> range, (first, _) -> first));
        return new GroupLags(lags, OffsetLagSummer.sum(otherGroups, offsets.get(), ranges));
    }

    /// Returns the lag of one group on the partitions that this node leads.
    public CompletableFuture<List<GroupLag>> readGroup(String group) {
        var positions = new ArrayList<GroupPosition>();
        addPositions(group, positions);
        addUncommitted(List.of(group), positions);
        return lookUp(positions);
    }

    /// Returns [offset lags][GroupLag#offsetLag] for the first groups that together have
    /// `offsetsMax` offsets on the partitions that this node leads. Neither opens nor reads a log.
    public CompletableFuture<List<GroupLag>> offsetLags(Collection<String> groups, int offsetsMax) {
        var positions = new ArrayList<GroupPosition>();
        for (var each = groups.iterator(); each.hasNext() && positions.size() < offsetsMax; ) {
            addPositions(each.next(), positions);
        }
        return scan(positions, false);
    }

    private void addPositions(String group, List<GroupPosition> positions) {
        var cached = cache.getOrDefault(group, Map.of());
        var image = replicaManager.image();
        var visitor =
                new CommittedOffsets.OffsetVisitor() {
                    @Override
                    public boolean needs(String topic) {
                        return image.hasReplicaOn(replicaManager.nodeId(), topic);
                    }

                    @Override
                    public void visit(String topic, int index, long committed) {
                        var name = new TopicPartition(topic, index);
                        var partition = replicaManager.leaderPartitionOrNull(name);
                        if (partition != null) {
                            positions.add(
                                    new GroupPosition(
                                            group, partition, committed, cached.get(name)));
                        }
                    }
                };
        offsets.get().forEach(group, visitor);
    }

    private void addUncommitted(Collection<String> groups, List<GroupPosition> positions) {
        var image = replicaManager.image();
        var committed = offsets.get().withExpired();
        Set<AssignedPartitions.Client> fromEarliest = null;
        for (var each = groups.iterator(); each.hasNext() && positions.size() < lookupsMax; ) {
            var group = each.next();
            for (var owned : AssignedPartitions.of(image, group).entrySet()) {
                var name = owned.getKey();
                var partition = replicaManager.leaderPartitionOrNull(name);
                if (partition == null
                        || committed.get(group, name.topic(), name.partition()) != null) {
                    continue;
                }
                fromEarliest = fromEarliest == null ? clientsFromEarliest() : fromEarliest;
                positions.add(
                        new GroupPosition(
                                group,
                                partition,
                                GroupLag.NO_OFFSET,
                                fromEarliest.contains(owned.getValue())
                                        ? 0
                                        : AssignedPartitions.assignedAtMs(image, group),
                                cache.getOrDefault(group, Map.of()).get(name)));
            }
        }
    }

    private Set<AssignedPartitions.Client> clientsFromEarliest() {
        return fetchers.get().stream()
                .filter(FetchingClient::hasAskedForEarliest)
                .map(each -> new AssignedPartitions.Client(each.clientId(), each.host()))
                .collect(Collectors.toSet());
    }

    private List<GroupPosition> startPositions() {
        var cached = rangeCache;
        return replicaManager.all().stream()
                .filter(partition -> replicaManager.leaderPartitionOrNull(partition.name()) != null)
                .map(partition -> new GroupPosition("", partition, 0, cached.get(partition.name())))
                .toList();
    }

    private CompletableFuture<List<GroupLag>> lookUp(List<GroupPosition> positions) {
        return scan(positions, true);
    }

    private CompletableFuture<List<GroupLag>> scan(
            List<GroupPosition> positions, boolean readsLogs) {
        var byShard = new ItemsByShard<GroupPosition>();
        positions.forEach(position -> byShard.add(position.partition.shard(), position));
        var parts =
                byShard.all().stream().map(group -> new ShardScan(group, readsLogs).run()).toList();
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    var all = new ArrayList<GroupLag>();
                    parts.forEach(part -> all.addAll(part.join()));
                    return all;
                });
    }

    private void updateCache(List<GroupLag> all) {
        var found = new HashMap<String, Map<TopicPartition, GroupLag>>();
        all.stream()
                .filter(lag -> !lag.isOffsetLag())
                .forEach(lag ->
                        found.computeIfAbsent(lag.group(), _ -> new HashMap<>())
                                .put(lag.partition(), lag));
        cache = found;
    }

    /// Neither opens nor reads the log.
    private static @Nullable GroupLag offsetLagOf(GroupPosition position, long nowMs) {
        var partition = position.partition;
        var range =
                partition.isHighWatermarkCurrent() && !partition.awaitsRecovery()
                        ? KnownRange.of(partition)
                        : null;
        return range == null
                ? null
                : GroupLag.offsetLag(
                        position.group,
                        partition.name(),
                        position.committed,
                        range.start(),
                        range.end(),
                        nowMs);
    }

    /// Returns null while the lag is unknown, for example until a new leader's high watermark has
    /// caught up with what earlier leaders committed.
    private static @Nullable GroupLag lagOf(GroupPosition position, long nowMs) {
        var partition = position.partition;
        return partition.isHighWatermarkCurrent() && !partition.awaitsRecovery()
                ? partition.<@Nullable GroupLag>query(
                        log -> lagOf(position, log, partition.highWatermark(), nowMs), null)
                : null;
    }

    private static GroupLag lagOf(
            GroupPosition position, PartitionLog log, long highWatermark, long nowMs) {
        if (isCacheValid(position, log, highWatermark)) {
            return position.previous.at(highWatermark, nowMs);
        }
        long from =
                position.sinceMs == 0
                        ? position.committed
                        : log.offsetForTimestamp(position.sinceMs)
                                .map(TimestampOffset::offset)
                                .orElse(highWatermark);
        var found = nextRecord(position.partition, log, from, highWatermark);
        return new GroupLag(
                position.group,
                position.partition.name(),
                position.committed,
                found.isPresent() ? found.get().offset() : highWatermark,
                highWatermark,
                found.isPresent() ? found.get().timestampMs() : nowMs,
                nowMs);
    }

    /// The timestamp of a record that only the object store has is an estimate.
    private static Optional<TimestampOffset> nextRecord(
            Partition partition, PartitionLog log, long committed, long highWatermark) {
        long from = Math.max(committed, partition.tier().startOffset(log));
        var local = log.nextRecord(Math.max(from, log.logStartOffset()), highWatermark);
        var remote = partition.tier().remoteAt(log, from);
        if (remote == null) {
            return local;
        }
        long timestampMs =
                partition
                        .remoteTimestamps()
                        .estimate(remote, from)
                        .orElse(
                                local.map(TimestampOffset::timestampMs)
                                        .orElse(remote.getMaxTimestampMs()));
        return Optional.of(new TimestampOffset(timestampMs, from, -1));
    }

    /// Returns true if the cached first unread record is still the first. Compaction can remove any
    /// record, so this is false for compacted topics.
    private static boolean isCacheValid(
            GroupPosition position, PartitionLog log, long highWatermark) {
        var previous = position.previous;
        return previous != null
                && position.hasOffset()
                && previous.committed() == position.committed
                && previous.next() >= log.logStartOffset()
                && (previous.next() < previous.end() || previous.end() == highWatermark)
                && previous.end() <= highWatermark
                && !log.config().compacts();
    }
}
