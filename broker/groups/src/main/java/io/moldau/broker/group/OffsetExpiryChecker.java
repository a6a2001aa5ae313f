package io.moldau.broker.group;

import io.moldau.broker.coordinator.CoordinatorOwnership;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataStore;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Expires the offsets of the groups that this node coordinates, and tracks those that will expire
/// soon.
final class OffsetExpiryChecker {
    private static final int GROUPS_PER_TASK = 8;

    private final OffsetExpiryWarnings warnings = new OffsetExpiryWarnings();
    private final MetadataStore store;
    private final CoordinatorOwnership ownership;
    private final Function<String, GroupCoordinatorShard> shardOf;
    private final LongSupplier retentionMs;
    private final Clock clock;

    /// @param shardOf returns the coordinator shard of a group id
    OffsetExpiryChecker(
            MetadataStore store,
            CoordinatorOwnership ownership,
            Function<String, GroupCoordinatorShard> shardOf,
            LongSupplier retentionMs,
            Clock clock) {
        this.store = store;
        this.ownership = ownership;
        this.shardOf = shardOf;
        this.retentionMs = retentionMs;
        this.clock = clock;
    }

    /// Checks the groups of one shard, with one task per group, so that requests can run in
    /// between. Must be called on the shard's serial executor.
    ///
    /// @param groupIds the stored groups of this coordinator; the set is modified
    void check(GroupCoordinatorShard groupShard, Set<String> groupIds) {
        long wallMs = clock.wallMs();
        groupIds.addAll(groupShard.loadedIds());
        groupIds.addAll(warnings.groups()); // Some of these may have been deleted.
        groupIds.removeIf(groupId -> !groupShard.equals(shardOf.apply(groupId)));
        checkNext(groupShard, groupIds.iterator(), wallMs);
    }

    /// Only one task is queued at a time, so a request never waits for more than a few groups.
    private void checkNext(
            GroupCoordinatorShard groupShard, Iterator<String> groupIds, long wallMs) {
        groupShard
                .executor()
                .executeLater(() -> {
                    try {
                        for (int i = 0; i < GROUPS_PER_TASK && groupIds.hasNext(); i++) {
                            var groupId = groupIds.next();
                            groupShard.offsetProcessor().expire(groupId, wallMs);
                            var _ = upcoming(groupShard, groupId, wallMs);
                        }
                    } finally {
                        if (groupIds.hasNext()) {
                            checkNext(groupShard, groupIds, wallMs);
                        }
                    }
                });
    }

    /// See [GroupCoordinator#expiringOffsets()].
    CompletableFuture<List<UpcomingOffsetExpiry>> upcoming() {
        long wallMs = clock.wallMs();
        var futures =
                warnings.groups().stream()
                        .map(groupId -> {
                            var groupShard = shardOf.apply(groupId);
                            return CompletableFuture.supplyAsync(
                                    () -> upcoming(groupShard, groupId, wallMs),
                                    groupShard.executor());
                        })
                        .toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(
                        _ -> futures.stream().flatMap(future -> future.join().stream()).toList());
    }

    private Optional<UpcomingOffsetExpiry> upcoming(
            GroupCoordinatorShard groupShard, String groupId, long wallMs) {
        var committed = store.offsets().all(groupId);
        long retention = retentionMs.getAsLong();
        var upcoming =
                ownership.owns(groupId) && OffsetExpiry.isEnabled(store.image())
                        ? groupShard
                                .context()
                                .read(
                                        groupId,
                                        entry ->
                                                OffsetExpiry.upcoming(
                                                        entry.group(),
                                                        committed,
                                                        retention,
                                                        wallMs))
                        : Optional.<UpcomingOffsetExpiry>empty();
        upcoming.ifPresentOrElse(warnings::add, () -> warnings.remove(groupId));
        return upcoming;
    }
}
