package io.moldau.log.journal;

import io.moldau.env.Disk;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Speeds up the syncs of many segments, which one thread performs in turn.
@NullMarked
final class ManySyncs {
    /// A sync of the file system also writes the files of other programs, so it does not pay for a
    /// few segments.
    private static final int FILE_SYSTEM_SYNC_SEGMENTS_MIN = 100;

    private ManySyncs() {}

    /// Writes all changes of the file system at once. Each segment still needs its sync, which then
    /// has nothing to write but reports the segment's own errors.
    static void prepare(Disk disk, Path root, int segments) {
        if (segments >= FILE_SYSTEM_SYNC_SEGMENTS_MIN) {
            var _ = disk.syncFileSystem(root, List.of());
        }
    }
}
