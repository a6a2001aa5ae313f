package io.moldau.metadata;

/// A listener that is notified of every image that differs from the previous one.
@FunctionalInterface
public interface ImageListener {
    /// Called on the apply thread, in log order. Must return quickly and must not block.
    void onImageChanged(ClusterImage before, ClusterImage after);
}
