package io.moldau.chaos.timeline;

/// An interval in which a `read_committed` consumer did not advance in a partition that had
/// acknowledged records beyond its position.
///
/// @param key the key that identifies the partition in the history
public record Stall(int key, long offset, long fromNanos, long toNanos) {
    public long nanos() {
        return toNanos - fromNanos;
    }
}
