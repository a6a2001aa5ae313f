package io.moldau.broker.metrics;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.Room;

/// A snapshot of the state of one data directory.
///
/// @param freeBytes the bytes that can be written before the disk is full
/// @param minFreeBytes the free space below which produce requests are rejected
/// @param problem a description of the directory's problem; empty if there is none
public record DiskFigures(
        String directory,
        boolean online,
        Room room,
        long freeBytes,
        long minFreeBytes,
        String problem) {
    public static DiskFigures of(DataDir directory) {
        return new DiskFigures(
                directory.root().toString(),
                directory.isOnline(),
                directory.room(),
                directory.leftBytes(),
                directory.marks().low(),
                directory.problem());
    }
}
