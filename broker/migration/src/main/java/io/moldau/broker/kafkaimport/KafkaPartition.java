package io.moldau.broker.kafkaimport;

import io.moldau.log.directory.LogDirectoryWriter.Checkpoints;
import io.moldau.log.segment.SegmentNames;
import io.moldau.metadata.ImportOffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The directory of one replica in a Kafka log directory.
///
/// @param names the names of its files, sorted
record KafkaPartition(
        KafkaLogDirectory directory, TopicPartition partition, Path path, List<String> names) {
    private static final String EPOCHS = "leader-epoch-checkpoint";
    private static final Pattern TOPIC_ID = Pattern.compile("topic_id:\\s*([A-Za-z0-9_-]{22})\\s");

    /// A line of the checkpoint with an epoch and its start offset.
    private static final Pattern EPOCH = Pattern.compile("(?m)^([0-9]{1,9}) ([0-9]{1,18})\\R");

    /// One file to import.
    ///
    /// @param sizeBytes the length of the part to import
    /// @param isImmutable whether Kafka has closed and flushed it, so that it may be hard-linked
    record SourceFile(Path path, long sizeBytes, boolean isImmutable) {}

    List<Long> baseOffsets() {
        return KafkaLogFiles.baseOffsets(names);
    }

    long recoveryPoint() {
        return directory.recoveryPoints().getOrDefault(partition, 0L);
    }

    /// Returns the ID in `partition.metadata`; zero if Kafka had not written it yet.
    Uuid topicId() throws IOException {
        var file = path.resolve("partition.metadata");
        var text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        var id = TOPIC_ID.matcher(text + "\n");
        return id.find() ? Uuid.fromString(id.group(1)) : Uuid.ZERO_UUID;
    }

    /// Reports the reasons why Moldau could not serve this log.
    ///
    /// @param isCompacted whether the topic may be compacted now
    void check(boolean isCompacted, ImportFindings findings) throws IOException {
        if (names.stream().anyMatch(name -> name.endsWith(SegmentNames.SWAP))) {
            findings.reject(
                    "partition " + partition,
                    "Kafka stopped while it replaced segments in %s: start Kafka, so that it completes this, and stop it cleanly"
                            .formatted(path));
        }
        checkMessageFormats(isCompacted, findings);
    }

    /// Reports the last segment with an old message format, because the remedy must include it.
    ///
    /// Reading every batch would take as long as a copy, so that is limited to two kinds of
    /// segments. The first start recovers those from the recovery point on, and would truncate an
    /// old batch as a torn one. Those before the first leader epoch may have old batches, because
    /// Kafka clears the epochs when it appends one. Elsewhere, an old batch after the first batch
    /// is reported as corruption when it is read.
    private void checkMessageFormats(boolean isCompacted, ImportFindings findings)
            throws IOException {
        boolean isCoordinator = ImportOffer.isCoordinatorTopic(partition.topic());
        long recoveredFrom = isCoordinator ? 0 : checkpoints(isCompacted).recoveryPoint().orElse(0);
        long firstEpochOffset = firstEpochOffset();
        long endOffset = Long.MAX_VALUE;
        for (long baseOffset : baseOffsets().reversed()) {
            var segment = KafkaLogFiles.segment(path, baseOffset);
            byte magic = KafkaLogFiles.firstMagic(segment);
            if (!KafkaLogFiles.isOld(magic)
                    && (endOffset >= recoveredFrom || baseOffset < firstEpochOffset)) {
                magic = KafkaLogFiles.firstOldMagic(segment);
            }
            if (KafkaLogFiles.isOld(magic)) {
                findings.reject(
                        "partition " + partition,
                        "%s has records in the old message format v%s, and Moldau reads only v2: %s"
                                .formatted(
                                        segment,
                                        magic,
                                        oldFormatRemedy(isCompacted || isCoordinator, endOffset)));
                return;
            }
            endOffset = baseOffset;
        }
    }

    /// Kafka deletes only whole segments, and rejects `DeleteRecords` for compacted topics.
    ///
    /// @param endOffset the base offset of the next segment; `Long.MAX_VALUE` if there is none
    private static String oldFormatRemedy(boolean isCompacted, long endOffset) {
        if (isCompacted) {
            return "let Kafka 4.0 or later compact the partition, which converts them (lower the topic's max.compaction.lag.ms and write to the partition)";
        }
        return "delete %s with kafka-delete-records and wait until Kafka has deleted that file, or copy the topic to a new one"
                .formatted(
                        endOffset == Long.MAX_VALUE
                                ? "all records of the partition"
                                : "all records below offset " + endOffset);
    }

    /// Returns the start offset of the first leader epoch; `Long.MAX_VALUE` if there is none.
    private long firstEpochOffset() throws IOException {
        var epochs = epochsByStartOffset();
        return epochs.isEmpty() ? Long.MAX_VALUE : epochs.firstKey();
    }

    /// Returns the leader epoch of the record before `offset`; -1 if it is unknown.
    int epochBefore(long offset) throws IOException {
        var entry = epochsByStartOffset().lowerEntry(offset);
        return entry == null ? -1 : entry.getValue();
    }

    private NavigableMap<Long, Integer> epochsByStartOffset() throws IOException {
        var epochs = new TreeMap<Long, Integer>();
        if (names.contains(EPOCHS)) {
            var entry =
                    EPOCH.matcher(
                            Files.readString(path.resolve(EPOCHS), StandardCharsets.ISO_8859_1));
            while (entry.find()) {
                epochs.put(Long.parseLong(entry.group(2)), Integer.parseInt(entry.group(1)));
            }
        }
        return epochs;
    }

    /// Returns the files to import. Files that Kafka was deleting or still cleaning are left out,
    /// and so are indexes that it had not completed, which Moldau rebuilds.
    ///
    /// @param tornTail where the active segment ends; null to import all of it
    List<SourceFile> files(KafkaLogFiles.@Nullable InvalidBatch tornTail) throws IOException {
        var present = new HashSet<>(names);
        var files = new ArrayList<SourceFile>();
        var baseOffsets = baseOffsets();
        for (int i = 0; i < baseOffsets.size(); i++) {
            long base = baseOffsets.get(i);
            boolean isClosed = i + 1 < baseOffsets.size();
            boolean isFlushed =
                    directory.clean() || (isClosed && baseOffsets.get(i + 1) <= recoveryPoint());
            var indexes =
                    List.of(
                            SegmentNames.of(base, SegmentNames.OFFSET_INDEX),
                            SegmentNames.of(base, SegmentNames.TIME_INDEX));
            var wanted =
                    new ArrayList<>(
                            List.of(
                                    SegmentNames.of(base, SegmentNames.LOG),
                                    SegmentNames.of(base, SegmentNames.TRANSACTION_INDEX)));
            if (isFlushed && present.containsAll(indexes) && !isAnyPreallocated(indexes)) {
                wanted.addAll(indexes);
            }
            for (var name : wanted) {
                if (tornTail != null && tornTail.file().equals(path.resolve(name))) {
                    files.add(new SourceFile(tornTail.file(), tornTail.position(), false));
                } else if (present.contains(name)) {
                    files.add(file(name, isClosed && isFlushed));
                }
            }
        }
        for (var name : names) {
            long snapshot = SegmentNames.parse(name, SegmentNames.SNAPSHOT);
            if (snapshot >= 0 || name.equals(EPOCHS)) {
                files.add(file(name, snapshot >= 0 && snapshot < recoveryPoint()));
            }
        }
        return files;
    }

    private boolean isAnyPreallocated(List<String> indexes) throws IOException {
        for (var name : indexes) {
            if (KafkaLogFiles.isPreallocated(path.resolve(name))) {
                return true;
            }
        }
        return false;
    }

    private SourceFile file(String name, boolean isImmutable) throws IOException {
        var file = path.resolve(name);
        return new SourceFile(file, Files.size(file), isImmutable);
    }

    /// Returns the offsets with which Moldau opens the log.
    ///
    /// Kafka does not record whether a log was ever compacted, so every log may have gaps. Recovery
    /// takes a gap between unflushed segments for lost records, unless it has no recovery point.
    ///
    /// @param isCompacted whether the topic may be compacted now
    Checkpoints checkpoints(boolean isCompacted) {
        long recoveryPoint = recoveryPoint();
        boolean hasUnflushedRoll =
                baseOffsets().stream().skip(1).anyMatch(base -> base > recoveryPoint);
        return new Checkpoints(
                isCompacted && hasUnflushedRoll
                        ? OptionalLong.empty()
                        : OptionalLong.of(recoveryPoint),
                directory.logStarts().getOrDefault(partition, 0L),
                directory.highWatermarks().getOrDefault(partition, 0L),
                Math.max(1, directory.cleanedUpTo().getOrDefault(partition, 0L)));
    }
}
