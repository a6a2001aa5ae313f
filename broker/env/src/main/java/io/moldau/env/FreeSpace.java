package io.moldau.env;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The space that an operation may fill. One that knows how much it will write compares that with
/// this space before it writes.
///
/// @param owner the node or the directory, as the subject of a sentence
/// @param diskBytes the bytes that each of its file systems can take; negative for none
@NullMarked
public record FreeSpace(String owner, List<Long> diskBytes) {

    public FreeSpace(String owner, long bytes) {
        this(owner, List.of(bytes));
    }

    /// Returns the nearest path that exists, whose file system a new directory would be on.
    public static Path existingAncestor(Path directory) {
        var path = directory.toAbsolutePath();
        while (!Files.exists(path) && path.getParent() != null) {
            path = path.getParent();
        }
        return path;
    }

    /// Returns a clause that says why the bytes do not fit, or empty if they do.
    public Optional<String> shortage(long bytes) {
        return shortage(List.of(bytes));
    }

    /// Like [#shortage(long)], for partitions, each of which must be on one file system.
    public Optional<String> shortage(Collection<Long> partitionBytes) {
        var needed = partitionBytes.stream().mapToLong(bytes -> bytes).summaryStatistics();
        var free = diskBytes.stream().mapToLong(bytes -> Math.max(0, bytes)).summaryStatistics();
        if (needed.getSum() > free.getSum()) {
            return describe("%s has %s free, but %s is needed", free.getSum(), needed.getSum());
        }
        return needed.getSum() > 0 && needed.getMax() > free.getMax()
                ? describe(
                        "%s has at most %s free on one disk, but %s is needed for one partition",
                        free.getMax(), needed.getMax())
                : Optional.empty();
    }

    private Optional<String> describe(String template, long freeBytes, long neededBytes) {
        return Optional.of(
                template.formatted(
                        owner, UnitFormat.size(freeBytes), UnitFormat.size(neededBytes)));
    }
}
