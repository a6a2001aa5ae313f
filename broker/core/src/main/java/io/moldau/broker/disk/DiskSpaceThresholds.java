package io.moldau.broker.disk;

/// Free space thresholds of a disk, in bytes.
///
/// Leaders stop accepting records at `low` and followers stop at `critical`, so the records that a
/// leader has accepted still fit on its followers. If all disks of a cluster fill at the same rate,
/// no replica leaves the ISR for lack of space.
///
/// @param low produce requests are rejected below this value
/// @param critical replication stops below this value
/// @param resume produce requests are accepted again from this value; it exceeds `low`, so that the
///   level does not change with every segment
public record DiskSpaceThresholds(long low, long critical, long resume) {
    /// Thresholds that are never reached.
    public static final DiskSpaceThresholds NONE = new DiskSpaceThresholds(0, 0, 0);

    private static final long MIB = 1 << 20;
    private static final long LOW_MAX = 1024 * MIB;
    private static final int DEFAULT_LOW_DIVISOR = 20;
    private static final int HYSTERESIS_DIVISOR = 4;

    /// Derives the thresholds from `disk.min.free.bytes`. The default is 5% of the disk, at most 1
    /// GiB.
    ///
    /// @param configuredBytes the configured value; negative for the default
    public static DiskSpaceThresholds of(long configuredBytes, long totalBytes) {
        long low =
                configuredBytes >= 0
                        ? configuredBytes
                        : Math.min(totalBytes / DEFAULT_LOW_DIVISOR, LOW_MAX);
        return new DiskSpaceThresholds(low, low / 2, low + low / HYSTERESIS_DIVISOR);
    }

    /// Returns the level of a disk that has `usable` free bytes and whose previous level was
    /// `previous`.
    public DiskSpaceLevel nextLevel(DiskSpaceLevel previous, long usable) {
        if (usable < critical) {
            return DiskSpaceLevel.CRITICAL;
        }
        if (usable < low) {
            return previous == DiskSpaceLevel.CRITICAL
                    ? DiskSpaceLevel.CRITICAL
                    : DiskSpaceLevel.LOW;
        }
        return usable < resume && previous != DiskSpaceLevel.ENOUGH
                ? DiskSpaceLevel.LOW
                : DiskSpaceLevel.ENOUGH;
    }
}
