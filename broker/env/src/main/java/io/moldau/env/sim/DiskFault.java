package io.moldau.env.sim;

/// Optional behaviors of a [SimDisk]. A correct disk and file system may show all of them.
/// Corruption, which they may not cause, is injected by methods of [SimDisk].
public enum DiskFault {
    /// A crash preserves an arbitrary subset of a file's unsynced writes, instead of the oldest
    /// ones.
    REORDERED_WRITES,

    /// A crash preserves arbitrary sectors of a write, instead of a prefix.
    TORN_SECTORS,

    /// Syncing a directory makes only that directory durable, instead of committing the whole
    /// journal.
    SEPARATE_DIRECTORIES,

    /// Reads and writes may transfer fewer bytes than requested.
    SHORT_TRANSFERS
}
