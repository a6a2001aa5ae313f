package io.moldau.chaos.fault;

import io.moldau.chaos.run.ManagedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;

/// Corrupts the partition files of a stopped node. Each method that injects a fault returns a
/// description of what it changed.
///
/// The class depends only on the file names and batch framing of Kafka's log format, on the
/// recovery point checkpoint, on the file with which a node detects a reboot, and on the scrub
/// checkpoint.
final class LogCorruptor {
    private static final String LOG_SUFFIX = ".log";
    private static final int PAGE_BYTES = 4096;
    private static final int FLIPS_MAX = 3;
    private static final int BATCH_HEADER_BYTES = 12;

    /// The file in which a node records the boot id of the machine.
    private static final String BOOT_ID_FILE = "boot.id";

    /// The file in which a node records when it last completed a scrub of all its logs. Its lines
    /// are the version, the count, and the time or 0.
    private static final String SCRUB_CHECKPOINT_FILE = "scrub-checkpoint";

    private LogCorruptor() {}

    /// Returns the directories of the workload's partitions.
    private static List<Path> partitions(Path data) throws IOException {
        try (var entries = Files.list(data)) {
            return entries.filter(directory ->
                            directory.getFileName().toString().matches("chaos-.*-\\d+"))
                    .filter(Files::isDirectory)
                    .sorted()
                    .toList();
        }
    }

    static boolean hasPartitions(Path data) throws IOException {
        return !partitions(data).isEmpty();
    }

    private static List<Path> randomPartitions(Path data, Random random) throws IOException {
        var all = new ArrayList<Path>();
        for (var directory : partitions(data)) {
            if (!files(directory, LOG_SUFFIX).isEmpty()) { // The first append creates a segment.
                all.add(directory);
            }
        }
        if (all.isEmpty()) {
            return all;
        }
        Collections.shuffle(all, random);
        return all.subList(0, 1 + random.nextInt(all.size()));
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /// Resets the scrub checkpoint, so that the node scrubs all its logs after it restarts.
    static void resetScrubCheckpoint(Path data) throws IOException {
        if (!partitions(data).isEmpty()) { // Without partitions there is nothing to scrub.
            Files.write(data.resolve(SCRUB_CHECKPOINT_FILE), List.of("0", "1", "0"));
        }
    }

    /// Returns true if the node has completed a scrub since the last [#resetScrubCheckpoint].
    static boolean isScrubbed(Path data) throws IOException {
        try {
            var lines = Files.readAllLines(data.resolve(SCRUB_CHECKPOINT_FILE));
            return lines.size() < 3 || !lines.get(2).matches("0( .*)?");
        } catch (NoSuchFileException _) {
            return true; // No scrub was requested.
        }
    }

    static String truncate(Path data, Random random) throws IOException {
        long truncatedBytes = 0;
        var chosen = randomPartitions(data, random);
        for (var directory : chosen) {
            var segments = files(directory, LOG_SUFFIX);
            var file = segments.getLast();
            if (random.nextInt(4) == 0) {
                file = segments.get(random.nextInt(segments.size()));
            }
            try (var channel = open(file)) {
                long size = channel.size();
                long keep = size == 0 ? 0 : random.nextLong(size);
                channel.truncate(keep);
                truncatedBytes += size - keep;
            }
        }
        return "%s bytes truncated in %s partitions".formatted(truncatedBytes, chosen.size());
    }

    static String flipBits(Path data, Random random) throws IOException {
        int flips = 0;
        var chosen = randomPartitions(data, random);
        for (var directory : chosen) {
            var segments = files(directory, LOG_SUFFIX);
            var file = segments.get(random.nextInt(segments.size()));
            try (var channel = open(file)) {
                long size = channel.size();
                int count = size == 0 ? 0 : 1 + random.nextInt(FLIPS_MAX);
                for (int i = 0; i < count; i++) {
                    flipBit(channel, random.nextLong(size), random.nextInt(Byte.SIZE));
                }
                flips += count;
            }
        }
        return "%s bits flipped in %s partitions".formatted(flips, chosen.size());
    }

    private static void flipBit(FileChannel channel, long position, int bit) throws IOException {
        var one = ByteBuffer.allocate(1);
        channel.read(one, position);
        one.put(0, (byte) (one.get(0) ^ (1 << bit)));
        channel.write(one.flip(), position);
    }

    static String deleteIndexes(Path data, Random random) throws IOException {
        int deleted = 0;
        for (var directory : randomPartitions(data, random)) {
            for (var suffix : List.of(".index", ".timeindex", ".snapshot")) {
                for (var file : files(directory, suffix)) {
                    if (random.nextInt(4) > 0) {
                        Files.delete(file);
                        deleted++;
                    }
                }
            }
        }
        return deleted + " files deleted";
    }

    static String deleteAll(Path data) throws IOException {
        try (var entries = Files.list(data)) {
            entries.forEach(ManagedCluster::delete);
        }
        return "all files deleted";
    }

    static void copyPartitions(Path data, Path copies) throws IOException {
        for (var directory : partitions(data)) {
            copyDirectory(directory, copies.resolve(directory.getFileName()));
        }
    }

    /// Copies a directory recursively. The target must not exist.
    static void copyDirectory(Path source, Path target) throws IOException {
        try (var paths = Files.walk(source)) {
            for (var path : paths.toList()) {
                Files.copy(path, target.resolve(source.relativize(path)));
            }
        }
    }

    static String restoreCopies(Path copies, Path data, Random random) throws IOException {
        var chosen = randomPartitions(copies, random);
        for (var copy : chosen) {
            var directory = data.resolve(copy.getFileName());
            ManagedCluster.delete(directory);
            copyDirectory(copy, directory);
        }
        return "%s partitions replaced with stale copies".formatted(chosen.size());
    }

    // ---- power failure ----

    /// Simulates a power failure. Beyond each recovery point, the log is truncated at a random
    /// position and random pages before that position are zeroed. The boot id is deleted, so that
    /// the node detects a reboot.
    ///
    /// The checkpoint of a recovery point lags behind the syncs. A topic that does not cache writes
    /// therefore also loses synced records, as on a disk that ignores syncs.
    static String loseUnsynced(Path data, Random random) throws IOException {
        return loseUnsynced(data, _ -> true, random);
    }

    /// Like [#loseUnsynced(Path, Random)], for the topics whose names match.
    static String loseUnsynced(Path data, Predicate<String> topics, Random random)
            throws IOException {
        var synced = recoveryPoints(data);
        forgetBoot(data);
        long lost = 0;
        int zeroed = 0;
        for (var directory : partitions(data)) {
            var name = directory.getFileName().toString();
            if (!topics.test(name.substring(0, name.lastIndexOf('-')))) {
                continue;
            }
            long recoveryPoint = synced.getOrDefault(name, 0L);
            for (var file : files(directory, LOG_SUFFIX).reversed()) {
                try (var channel = open(file)) {
                    long from = positionOf(channel, baseOffset(file), recoveryPoint);
                    long size = channel.size();
                    if (from < size) {
                        long keep = from + random.nextLong(size - from + 1);
                        channel.truncate(keep);
                        lost += size - keep;
                        zeroed += zeroSomePages(channel, from, keep, random);
                        deleteSegmentIndexes(file);
                    }
                }
                if (baseOffset(file) <= recoveryPoint) {
                    break; // Older segments are fully synced.
                }
            }
        }
        return "%s unsynced bytes lost, %s pages zeroed".formatted(lost, zeroed);
    }

    /// Makes the node detect a restart of its machine.
    static void forgetBoot(Path data) throws IOException {
        Files.deleteIfExists(data.resolve(BOOT_ID_FILE));
    }

    private static long baseOffset(Path file) {
        var name = file.getFileName().toString();
        return Long.parseLong(name.substring(0, name.indexOf('.')));
    }

    private static Map<String, Long> recoveryPoints(Path data) throws IOException {
        var points = new HashMap<String, Long>();
        var file = data.resolve("recovery-point-offset-checkpoint");
        if (Files.exists(file)) {
            // The file has the version, the count, and then one line per partition.
            Files.readAllLines(file).stream()
                    .map(line -> line.split(" "))
                    .filter(fields -> fields.length == 3)
                    .forEach(fields ->
                            points.put(fields[0] + "-" + fields[1], Long.parseLong(fields[2])));
        }
        return points;
    }

    /// Returns the position of the first batch whose base offset is at least `recoveryPoint`.
    private static long positionOf(FileChannel channel, long base, long recoveryPoint)
            throws IOException {
        long position = 0;
        var header = ByteBuffer.allocate(BATCH_HEADER_BYTES);
        while (base < recoveryPoint
                && channel.read(header.clear(), position) == BATCH_HEADER_BYTES) {
            if (header.getLong(0) >= recoveryPoint) {
                break;
            }
            position += BATCH_HEADER_BYTES + (long) header.getInt(Long.BYTES);
        }
        return Math.min(position, channel.size());
    }

    private static int zeroSomePages(FileChannel channel, long from, long to, Random random)
            throws IOException {
        long firstPage = (from + PAGE_BYTES - 1) / PAGE_BYTES;
        long pages = to / PAGE_BYTES - firstPage;
        if (pages <= 0 || random.nextBoolean()) {
            return 0;
        }
        int count = 1 + random.nextInt(FLIPS_MAX);
        for (int i = 0; i < count; i++) {
            long page = firstPage + random.nextLong(pages);
            channel.write(ByteBuffer.allocate(PAGE_BYTES), page * PAGE_BYTES);
        }
        return count;
    }

    /// Deletes the indexes of a segment, because their entries for the lost batches were not synced
    /// either.
    private static void deleteSegmentIndexes(Path segment) throws IOException {
        var name = segment.getFileName().toString().replace(LOG_SUFFIX, "");
        for (var suffix : List.of(".index", ".timeindex")) {
            Files.deleteIfExists(segment.resolveSibling(name + suffix));
        }
    }
}
