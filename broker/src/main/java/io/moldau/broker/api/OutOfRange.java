package io.moldau.broker.api;

import io.moldau.broker.partition.FetchItem;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Confirms leadership before a fetch returns OFFSET_OUT_OF_RANGE, because that error makes the
/// consumer reset its position.
///
/// A former leader that has not yet learned of its replacement lacks the newest records. It rejects
/// consumers that send a leader epoch (KIP-320). Its stale metadata can direct other consumers back
/// to it, so it checks with the quorum first. A Kafka leader relies on its own log only.
final class OutOfRange {
    private static final long WAIT_MS_MAX = 1_000;

    private final MetadataAccess metadata;

    OutOfRange(MetadataAccess metadata) {
        this.metadata = metadata;
    }

    /// Completes with the same items. If the quorum does not respond in time, the out-of-range
    /// items fail with NOT_LEADER_OR_FOLLOWER, so that the consumer looks up the leader again.
    ///
    /// @param connection the response continues on its event loop, not on the thread that applies
    ///     metadata
    CompletableFuture<List<FetchItem>> confirmed(List<FetchItem> found, Connection connection) {
        if (!isAnyInDoubt(found)) {
            return CompletableFuture.completedFuture(found);
        }
        var isNewest = new CompletableFuture<Boolean>();
        var alarm = connection.schedule(WAIT_MS_MAX, () -> isNewest.complete(false));
        var _ = metadata.barrier().whenComplete((_, unknown) -> isNewest.complete(unknown == null));
        return isNewest.thenApplyAsync(
                newest -> {
                    alarm.run();
                    return settled(found, newest);
                },
                connection.eventLoop());
    }

    private static boolean isAnyInDoubt(List<FetchItem> found) {
        for (int i = 0; i < found.size(); i++) {
            if (found.get(i).isRangeInDoubt()) {
                return true;
            }
        }
        return false;
    }

    private static List<FetchItem> settled(List<FetchItem> found, boolean isNewest) {
        found.stream()
                .filter(FetchItem::isRangeInDoubt)
                .forEach(item -> item.settleRange(isNewest));
        return found;
    }
}
