package io.moldau.broker.share.core;

/// Consecutive offsets. Both bounds are inclusive.
public record OffsetRange(long first, long last) {}
