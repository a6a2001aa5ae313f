package io.moldau.log.layout;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;

/// The `partition.metadata` file, which stores the topic id of a partition directory.
///
/// ```
/// version: 0
/// topic_id: 5Qm7w0aXQ1m3cyGqT5a2Gw
/// ```
public final class PartitionMetadata {
    public static final String FILE = "partition.metadata";

    /// The marker of a failed fsync, which may hold the topic id instead.
    public static final String SYNC_FAILURE_FILE = "sync-failed";

    private static final String TOPIC_ID = "topic_id:";

    private PartitionMetadata() {}

    public static void write(Disk disk, Path directory, Uuid topicId) {
        write(disk, directory, topicId, false);
    }

    /// @param durable see [AtomicFile#replace]; if false, the first flush fsyncs the file
    public static void write(Disk disk, Path directory, Uuid topicId, boolean durable) {
        var text = "version: 0\n" + TOPIC_ID + ' ' + topicId + '\n';
        var bytes = StandardCharsets.UTF_8.encode(text);
        AtomicFile.replace(disk, directory.resolve(FILE), bytes, durable);
    }

    /// Returns the topic id, or [Uuid#ZERO_UUID] if the file is missing or corrupt.
    public static Uuid read(Disk disk, Path directory) {
        var id = readTopicId(disk, directory.resolve(FILE));
        return id.equals(Uuid.ZERO_UUID)
                ? readTopicId(disk, directory.resolve(SYNC_FAILURE_FILE))
                : id;
    }

    private static Uuid readTopicId(Disk disk, Path file) {
        var bytes = AtomicFile.read(disk, file);
        var text = StandardCharsets.UTF_8.decode(bytes).toString();
        return text.lines()
                .filter(line -> line.startsWith(TOPIC_ID))
                .map(line -> parse(line.substring(TOPIC_ID.length()).strip()))
                .findFirst()
                .orElse(Uuid.ZERO_UUID);
    }

    private static Uuid parse(String text) {
        try {
            return Uuid.fromString(text);
        } catch (IllegalArgumentException _) {
            return Uuid.ZERO_UUID;
        }
    }
}
