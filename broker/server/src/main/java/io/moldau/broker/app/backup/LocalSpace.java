package io.moldau.broker.app.backup;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.DiskSettings;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.env.FreeSpace;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Measures the log directories of a node that does not run.
@NullMarked
public final class LocalSpace {

    private LocalSpace() {}

    /// Returns the space above `disk.min.free.bytes`. The directories need not exist.
    public static FreeSpace of(BrokerConfig config) throws IOException {
        var free = new HashMap<FileStore, Long>();
        for (var directory : config.logDirs()) {
            var disk = Files.getFileStore(FreeSpace.existingAncestor(directory));
            var thresholds =
                    DiskSpaceThresholds.of(
                            config.getLong(DiskSettings.MIN_FREE_BYTES), disk.getTotalSpace());
            free.put(disk, disk.getUsableSpace() - thresholds.low());
        }
        return new FreeSpace("this node", List.copyOf(free.values()));
    }
}
