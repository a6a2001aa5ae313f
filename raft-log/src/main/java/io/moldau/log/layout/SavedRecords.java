package io.moldau.log.layout;

import io.moldau.env.Disk;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// A stray directory with the records that a replica has saved for a rewind. They may exist in no
/// topic, so they stay until an operator removes them or another place has them.
///
/// Its file `saved-records` has one line: the topic, the partition and the five numbers below.
///
/// @param rewindId the same in all replicas; about the wall-clock time of the rewind
/// @param leaderEpoch that of the last record, or -1
/// @param records their number, without transaction markers
@NullMarked
public record SavedRecords(
        Path path,
        Uuid topicId,
        TopicPartition partition,
        long rewindId,
        long firstOffset,
        long endOffset,
        long leaderEpoch,
        long records) {
    private static final String FILE = "saved-records";
    private static final Pattern LINE =
            Pattern.compile("(\\S+) ([0-9]{1,9})" + " (-?[0-9]{1,18})".repeat(5));

    /// A replica that repeats a save of the same log gets the same path.
    public static Path pathOf(
            Path root,
            TopicPartition partition,
            Uuid topicId,
            long rewindId,
            long endOffset,
            int leaderEpoch) {
        // A long name is shortened, and may then lack the partition's number.
        var unique =
                new Uuid(
                        topicId.getMostSignificantBits() ^ (rewindId << 20) ^ partition.partition(),
                        topicId.getLeastSignificantBits() ^ (endOffset << 20) ^ leaderEpoch);
        return root.resolve(
                PartitionDirectoryName.withSuffix(partition, unique, PartitionDirectoryName.STRAY));
    }

    /// Returns those of all topics that have had this name, in one log directory.
    public static List<SavedRecords> in(Disk disk, Path root, String topic) {
        return withPrefix(disk, root, topic)
                .filter(saved -> saved.partition().topic().equals(topic))
                .toList();
    }

    /// Returns those of one partition in one log directory.
    public static List<SavedRecords> in(
            Disk disk, Path root, Uuid topicId, TopicPartition partition) {
        return withPrefix(disk, root, partition.toString())
                .filter(saved ->
                        saved.topicId().equals(topicId) && saved.partition().equals(partition))
                .toList();
    }

    private static Stream<SavedRecords> withPrefix(Disk disk, Path root, String prefix) {
        return disk.list(root).stream()
                .filter(name ->
                        PartitionDirectoryName.parseStray(name)
                                .filter(former ->
                                        former.startsWith(prefix) || prefix.startsWith(former))
                                .isPresent())
                .flatMap(name -> read(disk, root.resolve(name)).stream());
    }

    /// Returns empty if the directory does not exist or is another kind of stray.
    public static Optional<SavedRecords> read(Disk disk, Path path) {
        return CheckpointFile.read(disk, path.resolve(FILE)).orElse(List.of()).stream()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .map(line ->
                        new SavedRecords(
                                path,
                                PartitionMetadata.read(disk, path),
                                new TopicPartition(line.group(1), Integer.parseInt(line.group(2))),
                                Long.parseLong(line.group(3)),
                                Long.parseLong(line.group(4)),
                                Long.parseLong(line.group(5)),
                                Long.parseLong(line.group(6)),
                                Long.parseLong(line.group(7))))
                .findFirst();
    }

    /// @param directory gets the name [#path()] afterwards
    public void writeTo(Disk disk, Path directory) {
        PartitionMetadata.write(disk, directory, topicId, true);
        StrayStartFile.write(disk, directory, firstOffset);
        var line =
                "%s %s %s %s %s %s %s"
                        .formatted(
                                partition.topic(),
                                partition.partition(),
                                rewindId,
                                firstOffset,
                                endOffset,
                                leaderEpoch,
                                records);
        CheckpointFile.write(disk, directory.resolve(FILE), List.of(line), true);
    }
}
