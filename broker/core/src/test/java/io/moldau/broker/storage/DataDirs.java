package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.env.Disk;
import io.moldau.log.directory.LogDirectory;

/// Creates [DataDir]s for tests.
public final class DataDirs {
    private DataDirs() {}

    /// Wraps an open log directory, without free space thresholds or a reserve file.
    public static DataDir of(LogDirectory logs) {
        return DataDir.of(logs, Disk.system(), DiskSpaceThresholds.NONE, 0);
    }
}
