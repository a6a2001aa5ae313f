package io.moldau.cli.remote;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.offline.OffsetRange;
import io.moldau.broker.tiering.offline.StoredLog;
import java.io.IOException;
import java.util.function.Consumer;

/// Reports the oldest and newest offsets of a partition that are no longer in the store.
final class MissingEnds {
    private MissingEnds() {}

    /// Returns true if any of them must be considered lost.
    static boolean report(
            ObjectStore store,
            StoredLog stored,
            long startOffset,
            long endOffset,
            Consumer<String> messages)
            throws IOException {
        boolean isLost = false;
        for (var missing : stored.missingEnds(store, new OffsetRange(startOffset, endOffset))) {
            isLost |= !missing.mayBeDeleted();
            messages.accept(
                    "moldau: %s lacks the offsets %s, which the cluster had in the store at %s. %s"
                            .formatted(
                                    stored.directoryName(),
                                    missing.offsets(),
                                    missing.claimedAt(),
                                    missing.mayBeDeleted()
                                            ? "If the cluster is running, it may just have deleted them."
                                            : "Unless it deleted them afterwards, look for their objects in a copy of the bucket."));
        }
        return isLost;
    }
}
