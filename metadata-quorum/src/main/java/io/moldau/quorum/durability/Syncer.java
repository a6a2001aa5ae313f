package io.moldau.quorum.durability;

import java.io.IOException;
import java.nio.file.Path;

/// Performs the syncs of a quorum directory. Tests substitute one that delays and records them.
public interface Syncer {
    /// Syncs one file or directory.
    void sync(Path path) throws IOException;

    /// Called on Ratis's log writer thread before it writes and syncs its buffered entries.
    default void beforeLogSync() throws IOException {}
}
