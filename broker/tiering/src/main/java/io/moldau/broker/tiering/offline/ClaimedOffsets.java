package io.moldau.broker.tiering.offline;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.tiering.format.ClaimContent;
import io.moldau.broker.tiering.format.CommittedRange;
import io.moldau.metadata.tier.KeyPrefixes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// What the newest claim of a cluster says about one partition.
///
/// @param writtenMs the time of the claim, by the store's clock
/// @param nextClaimMs see [ClaimContent]
public record ClaimedOffsets(CommittedRange range, long writtenMs, long nextClaimMs) {

    private static final int CLAIM_BYTES_MAX = 256 << 20;

    /// @param mayBeDeleted whether the cluster may still be about to record their deletion
    public record Missing(OffsetRange offsets, Instant claimedAt, boolean mayBeDeleted) {}

    /// Returns nothing if the cluster has no claim, or an earlier version has written the newest.
    static List<ClaimedOffsets> read(ObjectStore store, String clusterId) throws IOException {
        var claims = new ArrayList<StoredObject>();
        // The name of a claim starts with its sequence number, which has leading zeros.
        store.forEach(KeyPrefixes.ofClaims(clusterId) + "00", claims::add);
        if (claims.isEmpty()) {
            return List.of();
        }
        var newest = claims.getLast();
        var content = ByteBuffer.allocate((int) Math.min(newest.sizeBytes(), CLAIM_BYTES_MAX));
        try {
            store.read(newest.key(), 0, content);
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.NOT_FOUND) {
                throw e;
            }
            return List.of(); // A running cluster has replaced it.
        }
        var claim = ClaimContent.parse(new String(content.array(), StandardCharsets.UTF_8));
        return claim.ranges().stream()
                .map(range -> new ClaimedOffsets(range, newest.modifiedMs(), claim.nextClaimMs()))
                .toList();
    }

    /// Returns the claimed offsets before and after those that the objects have.
    ///
    /// @param deletedUpTo the start offset in the newest index, which may be later than the claim
    List<Missing> outside(OffsetRange found, long deletedUpTo, long nowMs) {
        var missing = new ArrayList<Missing>();
        boolean isRecent = nowMs - writtenMs < nextClaimMs;
        long start = Math.max(range.startOffset(), deletedUpTo);
        add(missing, start, Math.min(found.startOffset(), range.endOffset()), isRecent);
        // The oldest objects are deleted first, so one that follows a remaining record was lost.
        add(
                missing,
                Math.max(start, found.endOffset()),
                range.endOffset(),
                isRecent && found.endOffset() <= start);
        return missing;
    }

    private void add(List<Missing> missing, long start, long end, boolean mayBeDeleted) {
        if (start < end) {
            missing.add(
                    new Missing(
                            new OffsetRange(start, end),
                            Instant.ofEpochSecond(writtenMs / 1000),
                            mayBeDeleted));
        }
    }
}
