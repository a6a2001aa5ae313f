package io.moldau.chaos.proxy;

/// The faults of a link. Directions are relative to the connecting node.
///
/// @param forwardBlocked data from the connecting node is held back until the impairment is removed
/// @param backwardBlocked data to the connecting node is held back until the impairment is removed
/// @param blackhole connections are accepted, and all data is discarded
/// @param delayMs the added latency
/// @param jitterMs the maximum random latency on top of `delayMs`
/// @param bytesPerSecond the bandwidth in each direction, or 0 for no limit
public record Impairment(
        boolean forwardBlocked,
        boolean backwardBlocked,
        boolean blackhole,
        long delayMs,
        long jitterMs,
        long bytesPerSecond) {
    public static final Impairment NONE = new Impairment(false, false, false, 0, 0, 0);
    public static final Impairment PARTITION = new Impairment(true, true, false, 0, 0, 0);
    public static final Impairment FORWARD_PARTITION = new Impairment(true, false, false, 0, 0, 0);
    public static final Impairment BACKWARD_PARTITION = new Impairment(false, true, false, 0, 0, 0);
    public static final Impairment BLACKHOLE = new Impairment(false, false, true, 0, 0, 0);

    public static Impairment delay(long delayMs, long jitterMs) {
        return new Impairment(false, false, false, delayMs, jitterMs, 0);
    }

    public static Impairment throttle(long bytesPerSecond) {
        return new Impairment(false, false, false, 0, 0, bytesPerSecond);
    }

    /// Combines two impairments.
    public Impairment and(Impairment other) {
        return new Impairment(
                forwardBlocked || other.forwardBlocked,
                backwardBlocked || other.backwardBlocked,
                blackhole || other.blackhole,
                Math.max(delayMs, other.delayMs),
                Math.max(jitterMs, other.jitterMs),
                slower(bytesPerSecond, other.bytesPerSecond));
    }

    private static long slower(long one, long other) {
        return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
    }

    /// A TCP handshake needs both directions.
    boolean allowsConnecting() {
        return !forwardBlocked && !backwardBlocked;
    }

    boolean blocks(ProxyDirection direction) {
        return direction == ProxyDirection.FORWARD ? forwardBlocked : backwardBlocked;
    }
}
