package io.moldau.broker.disk;

/// The free space level of a disk.
public enum DiskSpaceLevel {
    ENOUGH(0),
    /// Produce requests are rejected. Fetches, deletions, offset commits and replication continue.
    LOW(1),
    /// Followers also stop replicating and leave the ISR. The remaining space is kept for
    /// deletions.
    CRITICAL(2);

    private final int level;

    DiskSpaceLevel(int level) {
        this.level = level;
    }

    /// Returns the gauge value, which rises as free space falls.
    public int level() {
        return level;
    }
}
