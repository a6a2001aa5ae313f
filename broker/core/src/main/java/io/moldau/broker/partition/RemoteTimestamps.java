package io.moldau.broker.partition;

import io.moldau.broker.shard.Shard;
import io.moldau.proto.tiering.TieredLog;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Estimates the timestamps of one partition's remote records without waiting for the store, for
/// the lag of consumer groups. Confined to the partition's shard thread.
public final class RemoteTimestamps {
    private static final int SAMPLES_MAX = 64;

    private final PartitionTier tier;
    private final Shard shard;
    private final TreeMap<Long, Long> timestampsByOffset = new TreeMap<>();
    private boolean isLoading;

    RemoteTimestamps(PartitionTier tier, Shard shard) {
        this.tier = tier;
        this.shard = shard;
    }

    /// Returns the nearest known timestamp at or before `offset`, and starts to look up a better
    /// one for the next call.
    public OptionalLong estimate(TieredLog state, long offset) {
        timestampsByOffset.headMap(state.getStartOffset()).clear();
        if (!isLoading && !timestampsByOffset.containsKey(offset)) {
            isLoading = true;
            var _ =
                    tier.timestampNear(state, offset)
                            .exceptionally(_ -> -1L)
                            .thenAccept(timestampMs ->
                                    shard.offer(() -> onLoaded(offset, timestampMs)));
        }
        var nearest = timestampsByOffset.floorEntry(offset);
        return nearest == null ? OptionalLong.empty() : OptionalLong.of(nearest.getValue());
    }

    private void onLoaded(long offset, long timestampMs) {
        isLoading = false;
        if (timestampMs >= 0) {
            if (timestampsByOffset.size() >= SAMPLES_MAX) {
                timestampsByOffset.pollFirstEntry();
            }
            timestampsByOffset.put(offset, timestampMs);
        }
    }
}
