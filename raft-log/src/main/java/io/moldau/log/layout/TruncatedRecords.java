package io.moldau.log.layout;

import io.moldau.env.Disk;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// A stray directory with the records that a replica has truncated although they may have been
/// acknowledged. Any reader of the topic can export them until they expire.
///
/// Its file `truncated-records` has one line: the partition, the five numbers below, and `whole`
/// for a whole log.
///
/// @param obsoleteFrom the start offset of the partition from which on they count as deleted
/// @param createdMs the wall-clock time of the truncation
/// @param leaderEpoch the epoch of the last record, or -1
/// @param isWholeLog false for a copy, which is deleted when it expires. A log that was set aside
///   remains as an ordinary stray
@NullMarked
public record TruncatedRecords(
        Path path,
        Uuid topicId,
        int partition,
        long firstOffset,
        long endOffset,
        long obsoleteFrom,
        long createdMs,
        int leaderEpoch,
        boolean isWholeLog) {
    private static final String FILE = "truncated-records";
    private static final long RETENTION_MS = 7 * 86_400_000L;
    private static final Pattern LINE =
            Pattern.compile(
                    "([0-9]{1,9})" + " ([0-9]{1,18})".repeat(4) + " (-?[0-9]{1,10})( whole)?");

    /// Returns empty if the directory is another kind of stray.
    public static Optional<TruncatedRecords> read(Disk disk, Path path) {
        return CheckpointFile.read(disk, path.resolve(FILE)).orElse(List.of()).stream()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .map(line ->
                        new TruncatedRecords(
                                path,
                                PartitionMetadata.read(disk, path),
                                Integer.parseInt(line.group(1)),
                                Long.parseLong(line.group(2)),
                                Long.parseLong(line.group(3)),
                                Long.parseLong(line.group(4)),
                                Long.parseLong(line.group(5)),
                                Math.clamp(Long.parseLong(line.group(6)), -1, Integer.MAX_VALUE),
                                line.group(7) != null))
                .findFirst();
    }

    public void write(Disk disk) {
        PartitionMetadata.write(disk, path, topicId, true);
        var line =
                "%s %s %s %s %s %s"
                        .formatted(
                                partition,
                                firstOffset,
                                endOffset,
                                obsoleteFrom,
                                createdMs,
                                leaderEpoch);
        CheckpointFile.write(
                disk, path.resolve(FILE), List.of(isWholeLog ? line + " whole" : line), true);
    }

    /// Makes the directory an ordinary stray.
    public void unmark(Disk disk) {
        disk.delete(path.resolve(FILE));
    }

    public long expiresAtMs() {
        return createdMs + RETENTION_MS;
    }
}
