package io.moldau.broker.admin.resource;

/// The thresholds of `moldau generate alerts` that both the admin API and `moldau top` apply.
public final class ProblemThresholds {
    /// A disk is filling if its free space is below this multiple of `disk.min.free.bytes`.
    public static final int DISK_FREE_FACTOR = 3;

    public static final long LAG_SECONDS_MAX = 600;

    private ProblemThresholds() {}
}
