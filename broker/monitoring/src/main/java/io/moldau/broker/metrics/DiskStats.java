package io.moldau.broker.metrics;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.disk.SyncTimes;
import io.moldau.broker.traffic.DurationStats;
import org.jspecify.annotations.Nullable;

/// A snapshot of the state of one data directory.
///
/// @param freeBytes the bytes that can be written before the disk is full
/// @param minFreeBytes the free space below which produce requests are rejected
/// @param problem a description of the directory's problem; empty if there is none
/// @param syncs those that acknowledgements have waited for
public record DiskStats(
        String directory,
        boolean online,
        DiskSpaceLevel spaceLevel,
        long freeBytes,
        long minFreeBytes,
        String problem,
        DurationStats syncs,
        SyncTimes.@Nullable Median syncMedian) {
    public static DiskStats of(DataDir directory) {
        return new DiskStats(
                directory.root().toString(),
                directory.isOnline(),
                directory.diskSpaceLevel(),
                directory.freeBytes(),
                directory.thresholds().low(),
                directory.problem(),
                directory.syncTimes().snapshot(),
                directory.syncTimes().median());
    }
}
