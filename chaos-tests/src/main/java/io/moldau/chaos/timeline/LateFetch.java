package io.moldau.chaos.timeline;

import org.jspecify.annotations.NullMarked;

/// A fetch of an idle partition whose response was late or missing.
///
/// @param node the node to which the request was sent
@NullMarked
public record LateFetch(int node, int partition, long fromNanos, long toNanos) {
    public long nanos() {
        return toNanos - fromNanos;
    }
}
