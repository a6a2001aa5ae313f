package io.moldau.metadata;

import org.jspecify.annotations.NullMarked;

/// The image and the committed offsets after one entry of the metadata log.
@NullMarked
public record StateCapture(ClusterImage image, OffsetCapture offsets) implements AutoCloseable {
    @Override
    public void close() {
        offsets.close();
    }
}
