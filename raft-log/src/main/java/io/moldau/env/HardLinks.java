package io.moldau.env;

import java.nio.file.Path;

/// Separates a file from its other hard links, so that it can be modified.
///
/// Segments that were imported from Kafka are hard links to Kafka's files, which must not change.
public final class HardLinks {
    private HardLinks() {}

    /// Atomically and durably replaces `file` with a copy of its first `bytesMax` bytes. Open
    /// descriptors still refer to the original.
    public static void replaceWithCopy(Disk disk, Path file, long bytesMax) {
        AtomicFile.copy(disk, file, file, bytesMax);
    }
}
