package io.moldau.log.layout;

import io.moldau.env.Disk;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// The offsets of [SavedRecords] that are no longer read, because their records are in another
/// place too. Each line of the file has a first offset and an exclusive end.
@NullMarked
public final class DroppedOffsets {
    private static final String FILE = "dropped-offsets";

    /// By the first offset. The ranges do not overlap.
    private final NavigableMap<Long, Long> ends = new TreeMap<>();

    private DroppedOffsets() {}

    public static DroppedOffsets read(Disk disk, Path directory) {
        var dropped = new DroppedOffsets();
        for (var line : CheckpointFile.read(disk, directory.resolve(FILE)).orElse(List.of())) {
            int space = line.indexOf(' ');
            if (line.matches("[0-9]{1,18} [0-9]{1,19}")) {
                dropped.add(
                        Long.parseLong(line.substring(0, space)),
                        Long.parseUnsignedLong(line.substring(space + 1)));
            }
        }
        return dropped;
    }

    public void add(long first, long end) {
        var before = ends.floorEntry(first);
        long from = before != null && before.getValue() >= first ? before.getKey() : first;
        var merged = ends.subMap(from, true, Math.max(from, end), true);
        long to = merged.isEmpty() ? end : Math.max(end, merged.lastEntry().getValue());
        merged.clear();
        ends.put(from, to);
    }

    boolean contains(long offset) {
        var range = ends.floorEntry(offset);
        return range != null && offset < range.getValue();
    }

    public void write(Disk disk, Path directory) {
        var lines =
                ends.entrySet().stream()
                        .map(range -> range.getKey() + " " + range.getValue())
                        .toList();
        CheckpointFile.write(disk, directory.resolve(FILE), lines, true);
    }
}
