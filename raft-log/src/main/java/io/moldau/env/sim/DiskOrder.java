package io.moldau.env.sim;

/// A disk operation other than a read or write. Ignoring one (see [SimDisk#deafTo]) simulates a
/// program that omits the call.
public enum DiskOrder {
    FORCE,
    TRUNCATE,
    RENAME,
    DELETE,
    SYNC_DIRECTORY
}
