package io.moldau.chaos.timeline;

/// An interval in which all writes to a partition, or all offset commits of a group, failed or had
/// no response.
///
/// @param name the partition or the group
/// @param fromNanos the time of the first attempt on the [RunClock]
/// @param toNanos the time of the next success, or of the observation if there was none yet
public record Outage(Service service, String name, long fromNanos, long toNanos) {
    /// What was unavailable.
    public enum Service {
        WRITES,
        COMMITS
    }

    public long nanos() {
        return toNanos - fromNanos;
    }

    /// Returns how much of the outage followed the start of a fault, or 0 if they do not overlap.
    public long nanosDuring(FaultSpan fault) {
        return fromNanos > fault.endNanos()
                ? 0
                : Math.max(0, toNanos - Math.max(fromNanos, fault.startNanos()));
    }
}
