package io.moldau.metadata;

import java.util.function.Supplier;

/// Learns of the log entry that begins a backup. A node that skips the entry, by installing a
/// snapshot, is not notified.
@FunctionalInterface
public interface CutListener {
    /// Called on the apply thread, after every [ImageListener] and before the next entry is
    /// applied. Must return quickly and must not block.
    ///
    /// @param offsets captures the committed offsets that belong to `image`, during this call only
    void onCut(ClusterImage image, Supplier<OffsetCapture> offsets);
}
