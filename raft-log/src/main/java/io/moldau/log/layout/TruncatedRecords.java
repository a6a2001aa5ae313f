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
/// acknowledged. Unlike other strays, it is deleted automatically.
///
/// Its file `truncated-records` has one line: the partition, and the four numbers below.
///
/// @param obsoleteFrom the start offset of the partition from which on they count as deleted
/// @param createdMs the wall-clock time of the truncation
@NullMarked
public record TruncatedRecords(
        Path path,
        Uuid topicId,
        int partition,
        long firstOffset,
        long endOffset,
        long obsoleteFrom,
        long createdMs) {
    private static final String FILE = "truncated-records";
    private static final long RETENTION_MS = 7 * 86_400_000L;
    private static final Pattern LINE =
            Pattern.compile("([0-9]{1,9})" + " ([0-9]{1,18})".repeat(4));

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
                                Long.parseLong(line.group(5))))
                .findFirst();
    }

    public void write(Disk disk) {
        PartitionMetadata.write(disk, path, topicId, true);
        var line =
                "%s %s %s %s %s"
                        .formatted(partition, firstOffset, endOffset, obsoleteFrom, createdMs);
        CheckpointFile.write(disk, path.resolve(FILE), List.of(line), true);
    }

    public long expiresAtMs() {
        return createdMs + RETENTION_MS;
    }
}
