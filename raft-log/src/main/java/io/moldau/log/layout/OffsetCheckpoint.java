package io.moldau.log.layout;

import io.moldau.env.Disk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A checkpoint file that stores one offset for each partition of a log directory.
public final class OffsetCheckpoint {
    public static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
    public static final String LOG_STARTS = "log-start-offset-checkpoint";

    public static final String CLEANED = "cleaner-offset-checkpoint";
    public static final String DATA_LOSSES = "lacked-offset-checkpoint";
    public static final String HIGH_WATERMARKS = "replication-offset-checkpoint";

    private static final Logger LOGGER = LoggerFactory.getLogger(OffsetCheckpoint.class);

    private OffsetCheckpoint() {}

    public static void write(
            Disk disk, Path file, Map<TopicPartition, Long> offsets, boolean durable) {
        var lines = new ArrayList<String>(offsets.size());
        offsets.forEach((partition, offset) ->
                lines.add(partition.topic() + ' ' + partition.partition() + ' ' + offset));
        VerifiedFile.write(disk, file, CheckpointFile.format(lines), durable);
    }

    /// Returns the entries that can be parsed. A missing or corrupt checkpoint only increases the
    /// recovery time.
    public static Map<TopicPartition, Long> read(Disk disk, Path file) {
        var offsets = new HashMap<TopicPartition, Long>();
        var lines = CheckpointFile.parse(VerifiedFile.read(disk, file));
        // The high watermarks are not synced, so any power failure can leave them incomplete.
        if (lines.isEmpty() && disk.exists(file) && !file.endsWith(HIGH_WATERMARKS)) {
            LOGGER.atWarn().addKeyValue("file", file).log("ignoring corrupt checkpoint file");
        }
        for (var line : lines.orElse(List.of())) {
            parse(line).ifPresent(entry -> offsets.put(entry.getKey(), entry.getValue()));
        }
        return offsets;
    }

    private static Optional<Map.Entry<TopicPartition, Long>> parse(String line) {
        var fields = line.split(" ", -1);
        try {
            var partition = new TopicPartition(fields[0], Integer.parseInt(fields[1]));
            long offset = Long.parseLong(fields[2]);
            if (offset >= 0) {
                return Optional.of(Map.entry(partition, offset));
            }
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException _) {
            // Logged below.
        }
        LOGGER.atWarn().addKeyValue("line", line).log("ignoring malformed checkpoint line");
        return Optional.empty();
    }
}
