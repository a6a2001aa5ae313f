package io.moldau.env.sim;

/// A disk operation other than a read or write. Ignoring one (see [SimDisk#ignoring]) simulates a
/// program that omits the call.
public enum DiskOperation {
    FORCE,
    TRUNCATE,
    RENAME,
    DELETE,
    SYNC_DIRECTORY
}
