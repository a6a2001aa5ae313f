package io.moldau.broker.share.core;

/// Consecutive records that one fetch has acquired. Both offsets are inclusive.
///
/// @param deliveryCount includes this delivery
public record AcquiredRange(long first, long last, int deliveryCount) {
    public long length() {
        return last - first + 1;
    }
}
