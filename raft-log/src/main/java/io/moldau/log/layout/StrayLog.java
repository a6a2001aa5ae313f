package io.moldau.log.layout;

import io.moldau.env.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// A partition directory that was set aside. A node neither serves nor deletes it.
///
/// @param partition the directory's former name, `<topic>-<partition>`
/// @param topicId [Uuid#ZERO_UUID] if it is unknown
/// @param modifiedMs when the newest of its files was written
public record StrayLog(Path path, String partition, Uuid topicId, long sizeBytes, long modifiedMs) {

    /// Returns the stray directories in one log directory, sorted by name. Only reads, and needs no
    /// lock.
    public static List<StrayLog> in(Disk disk, Path root) {
        var strays = new ArrayList<StrayLog>();
        for (var name : disk.list(root)) {
            var path = root.resolve(name);
            PartitionDirectoryName.parseStray(name)
                    .filter(_ -> disk.isDirectory(path))
                    .ifPresent(partition -> strays.add(read(disk, path, partition)));
        }
        strays.sort(Comparator.comparing(StrayLog::path));
        return strays;
    }

    private static StrayLog read(Disk disk, Path path, String partition) {
        var files = disk.list(path).stream().map(path::resolve).toList();
        return new StrayLog(
                path,
                partition,
                PartitionMetadata.read(disk, path),
                files.stream().mapToLong(disk::size).sum(),
                files.stream()
                        .mapToLong(disk::lastModifiedMs)
                        .max()
                        .orElseGet(() -> disk.lastModifiedMs(path)));
    }

    /// Deletes the directory and its records. Only for an operator's command.
    public void remove() {
        try (var entries = Files.walk(path)) { // It does not follow symbolic links.
            entries.sorted(Comparator.reverseOrder()).forEach(Disk.system()::delete);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
