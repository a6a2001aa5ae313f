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
///     level does not change with every segment
public record Watermarks(long low, long critical, long resume) {
    /// Thresholds that are never reached.
    public static final Watermarks NONE = new Watermarks(0, 0, 0);

    private static final long MIB = 1 << 20;
    private static final long LOW_MAX = 1024 * MIB;
    private static final int SHARE = 20;
    private static final int REBOUND = 4;

    /// Derives the thresholds from `disk.min.free.bytes`. The default is 5% of the disk, at most 1
    /// GiB.
    ///
    /// @param asked the configured value; negative for the default
    public static Watermarks of(long asked, long totalBytes) {
        long low = asked >= 0 ? asked : Math.min(totalBytes / SHARE, LOW_MAX);
        return new Watermarks(low, low / 2, low + low / REBOUND);
    }

    /// Returns the level of a disk that has `usable` free bytes and whose previous level was
    /// `before`.
    public Room after(Room before, long usable) {
        if (usable < critical) {
            return Room.CRITICAL;
        }
        if (usable < low) {
            return before == Room.CRITICAL ? Room.CRITICAL : Room.LOW;
        }
        return usable < resume && before != Room.ENOUGH ? Room.LOW : Room.ENOUGH;
    }
}
