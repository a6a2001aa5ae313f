package io.moldau.chaos.agent;

/// How the disk of a directory misbehaves. Reads are not affected, as if the page cache served
/// them.
///
/// @param writeDelayMs the delay of a write, and of a change of a directory
/// @param syncDelayMs the delay of a sync
/// @param usableBytesMax the most free space that the directory reports
public record DiskImpairment(long writeDelayMs, long syncDelayMs, long usableBytesMax) {
    public static final DiskImpairment HUNG = slow(Long.MAX_VALUE, Long.MAX_VALUE);

    public static DiskImpairment slow(long writeDelayMs, long syncDelayMs) {
        return new DiskImpairment(writeDelayMs, syncDelayMs, Long.MAX_VALUE);
    }

    public static DiskImpairment withUsableBytes(long bytes) {
        return new DiskImpairment(0, 0, bytes);
    }
}
