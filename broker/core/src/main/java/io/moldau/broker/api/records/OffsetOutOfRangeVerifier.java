package io.moldau.broker.api.records;

import io.moldau.broker.api.ClientConnection;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.partition.fetch.FetchItem;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Confirms leadership before a fetch returns OFFSET_OUT_OF_RANGE, because that error makes the
/// consumer reset its position.
///
/// A former leader that has not yet learned of its replacement lacks the newest records. It rejects
/// consumers that send a leader epoch (KIP-320). Its stale metadata can direct other consumers back
/// to it, so it checks with the quorum first. A Kafka leader relies on its own log only.
record OffsetOutOfRangeVerifier(MetadataAccess metadata) {
    private static final long WAIT_MS_MAX = 1_000;

    /// Completes with the same items. If the quorum does not respond in time, the out-of-range
    /// items fail with NOT_LEADER_OR_FOLLOWER, so that the consumer looks up the leader again.
    ///
    /// @param connection the response continues on its event loop, not on the thread that applies
    ///   metadata
    CompletableFuture<List<FetchItem>> verify(List<FetchItem> items, ClientConnection connection) {
        if (!needsVerification(items)) {
            return CompletableFuture.completedFuture(items);
        }
        var isMetadataCurrent = new CompletableFuture<Boolean>();
        var cancelTimeout =
                connection.schedule(WAIT_MS_MAX, () -> isMetadataCurrent.complete(false));
        var _ =
                metadata.barrier()
                        .whenComplete((_, failure) -> isMetadataCurrent.complete(failure == null));
        return isMetadataCurrent.thenApplyAsync(
                current -> {
                    cancelTimeout.run();
                    return resolve(items, current);
                },
                connection.eventLoop());
    }

    private static boolean needsVerification(List<FetchItem> items) {
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i).needsLeadershipCheck()) {
                return true;
            }
        }
        return false;
    }

    private List<FetchItem> resolve(List<FetchItem> items, boolean isMetadataCurrent) {
        var image = isMetadataCurrent ? metadata.image() : null;
        items.stream()
                .filter(FetchItem::needsLeadershipCheck)
                .forEach(item -> item.confirmOutOfRange(image));
        return items;
    }
}
