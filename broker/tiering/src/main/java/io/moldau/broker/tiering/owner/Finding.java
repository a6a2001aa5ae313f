package io.moldau.broker.tiering.owner;

import io.moldau.metadata.StoreClaims;
import io.moldau.proto.tiering.Claim;
import java.util.Set;
import java.util.stream.Stream;

/// What a listing of one store has shown.
///
/// @param keys those under `claims/`
/// @param claim the written claim that is among them; the default instance if none is
/// @param expectedSequence the written claim when the listing had ended
/// @param lastBackup the highest number of a manifest; 0 if they were not listed
/// @param hasEarlierObjects while no claim is written, whether the store has the marker or the
///   backups that the metadata names
/// @param listedAtMs when the listing began, from the monotonic clock
record Finding(
        NamedStore store,
        Set<String> keys,
        Claim claim,
        long expectedSequence,
        long lastBackup,
        boolean hasEarlierObjects,
        long listedAtMs) {
    Stream<Claim> claims() {
        return keys.stream().flatMap(key -> ClaimKeys.parse(key).stream());
    }

    boolean hasClaim() {
        return claim.getSequence() > 0;
    }

    /// Returns true if the store has this cluster's objects, as far as the listing shows.
    boolean isOwn() {
        return expectedSequence == 0 ? hasEarlierObjects : hasClaim();
    }

    boolean hasObjection(ClaimKeys names) {
        return keys.contains(names.objection());
    }

    /// Returns true if the store has a claim or a backup that the image does not know. That proves
    /// another cluster only if the image is not older than the listing.
    boolean hasUnknown(StoreClaims known) {
        var backups = known.image().backups().state();
        return claims().anyMatch(known::isForeign)
                || (lastBackup > backups.getLastNumber() && !backups.getAdopting());
    }
}
