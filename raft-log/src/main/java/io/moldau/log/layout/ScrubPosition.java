package io.moldau.log.layout;

import io.moldau.env.Disk;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The progress of the scrub in a log directory. It is stored in a file, so that a node that
/// restarts daily still scrubs all of its records.
///
/// ```
/// 0
/// 1
/// 1795278063159 orders 3 418     end time of the last round; orders-3 is scrubbed up to 418
/// ```
///
/// Partitions are scrubbed in name order. Between rounds, the entry has only the time.
///
/// @param endedMs the end time of the last round; 0 if none has ended
/// @param partition the partition being scrubbed; null between rounds
/// @param offset the offset up to which that partition is scrubbed
public record ScrubPosition(long endedMs, @Nullable TopicPartition partition, long offset) {
    public static final String FILE = "scrub-checkpoint";

    /// The order in which partitions are scrubbed.
    public static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private static final Logger LOGGER = LoggerFactory.getLogger(ScrubPosition.class);
    private static final ScrubPosition NONE = new ScrubPosition(0, null, 0);

    /// Returns a position within the current round.
    public ScrubPosition at(TopicPartition name, long offset) {
        return new ScrubPosition(endedMs, name, offset);
    }

    public static ScrubPosition ended(long nowMs) {
        return new ScrubPosition(nowMs, null, 0);
    }

    /// Returns the time until the next round starts, or 0 during a round.
    ///
    /// @param intervalMs the interval from the end of one round to the start of the next
    public long dueInMs(long nowMs, long intervalMs) {
        return partition != null ? 0 : Math.clamp(endedMs + intervalMs - nowMs, 0, intervalMs);
    }

    /// Returns the offset at which to resume scrubbing `name`, or -1 if this round has finished it.
    public long startOf(TopicPartition name) {
        int order = partition == null ? 1 : ORDER.compare(name, partition);
        return order < 0 ? -1 : order == 0 ? offset : 0;
    }

    public static ScrubPosition read(Disk disk, Path root) {
        var lines = CheckpointFile.read(disk, root.resolve(FILE)).orElse(List.of());
        return lines.isEmpty() ? NONE : parse(lines.getFirst());
    }

    private static ScrubPosition parse(String line) {
        var fields = line.split(" ", -1);
        try {
            long endedMs = Long.parseLong(fields[0]);
            if (fields.length == 1) {
                return ended(endedMs);
            }
            var partition = new TopicPartition(fields[1], Integer.parseInt(fields[2]));
            return new ScrubPosition(endedMs, partition, Long.parseLong(fields[3]));
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException _) {
            LOGGER.atWarn()
                    .addKeyValue("line", line)
                    .log("scrub checkpoint is corrupt; starting a new round");
            return NONE;
        }
    }

    public void write(Disk disk, Path root) {
        var line =
                partition == null
                        ? Long.toString(endedMs)
                        : "%s %s %s %s"
                                .formatted(
                                        endedMs, partition.topic(), partition.partition(), offset);
        CheckpointFile.write(disk, root.resolve(FILE), List.of(line), false);
    }
}
