package io.moldau.log;

import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces source segments with their cleaned segment, so that a crash at any step leaves either
/// the old segments or the new one.
///
/// ```
/// .cleaned          written and fsynced; discarded after a crash
/// .cleaned -> .swap then the directory is fsynced; from here on, recovery completes the swap
/// old -> .deleted   recovery deletes the segments whose offsets the .swap file covers
/// .swap -> final    the indexes are renamed first
/// ```
///
/// Each step is durable before the next begins, so a crash can neither lose both versions nor leave
/// both in use, in whatever order the file system persists the renames.
final class SegmentSwap {
    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentSwap.class);
    private static final String LOG_SWAP = SegmentNames.LOG + SegmentNames.SWAP;

    private SegmentSwap() {}

    static void replace(
            LogContext context,
            Path directory,
            LogSegments segments,
            int first,
            int count,
            Segment cleaned,
            long deleteDelayMs) {
        var replaced = segments.replace(first, count, cleaned);
        segments.deferredOps()
                .add(() -> {
                    replaced.forEach(segment -> segment.files().discardChecksums());
                    cleaned.files().rename(SegmentNames.SWAP);
                    context.disk().syncDirectory(directory);
                    segments.scheduleDeletion(replaced, deleteDelayMs);
                    context.disk().syncDirectory(directory);
                    cleaned.files().rename("");
                });
    }

    /// Completes swaps that a crash interrupted. Must run before the segments are loaded.
    ///
    /// @return the names of the directory's files afterwards
    static List<String> recover(LogContext context, Path directory, int indexIntervalBytes) {
        var disk = context.disk();
        var names = disk.list(directory);
        if (names.stream().noneMatch(name -> name.endsWith(SegmentNames.SWAP))) {
            return names;
        }
        var logs = new ArrayList<Long>();
        var swaps = new ArrayList<Long>();
        for (var name : names) {
            long base = SegmentNames.parse(name, SegmentNames.LOG);
            if (base >= 0) {
                logs.add(base);
            }
            long swap = SegmentNames.parse(name, LOG_SWAP);
            if (swap >= 0) {
                swaps.add(swap);
            }
        }
        disk.syncDirectory(directory); // A killed process may not have synced its renames.
        swaps.forEach(base -> recover(context, directory, indexIntervalBytes, base, logs));
        boolean changed = !swaps.isEmpty();
        for (var name : disk.list(directory)) {
            if (name.endsWith(SegmentNames.SWAP)) { // An index whose segment was never renamed.
                disk.delete(directory.resolve(name));
                changed = true;
            }
        }
        if (changed) {
            disk.syncDirectory(directory);
        }
        return disk.list(directory);
    }

    private static void recover(
            LogContext context,
            Path directory,
            int indexIntervalBytes,
            long base,
            List<Long> logs) {
        long nowMs = context.clock().wallMs();
        var disk = context.disk();
        var files = context.files();
        disk.delete(directory.resolve(SegmentNames.of(base, SegmentNames.CHECKSUMS)));
        var swap = Segment.openWithSuffix(disk, files, directory, base, SegmentNames.SWAP, nowMs);
        // Truncating at a corrupt batch would leave a gap that looks like compaction.
        var found = swap.verify(indexIntervalBytes);
        if (found.error() != null && logs.contains(base)) {
            LOGGER.atError()
                    .addKeyValue("file", swap.file().path())
                    .addKeyValue("position", found.validBytes())
                    .addKeyValue("reason", found.error())
                    .log("cleaned segment is corrupt; keeping the original segments");
            swap.files().remove();
            return;
        }
        for (long old : logs) {
            if (old >= base && old < Math.max(found.nextOffset(), base + 1)) {
                Segment.open(disk, files, directory, old, nowMs).files().remove();
            }
        }
        for (var name : disk.list(directory)) { // The cleaned segment has no aborted records.
            long old = SegmentNames.parse(name, SegmentNames.TRANSACTION_INDEX);
            if (old >= base && old < Math.max(found.nextOffset(), base + 1)) {
                disk.delete(directory.resolve(name));
            }
        }
        if (found.error() == null) {
            swap.seal();
            swap.files().force();
            disk.syncDirectory(directory);
            swap.files().rename("");
        } else { // It has no indexes, and those of the original must not take their place.
            Segment.open(disk, files, directory, base, nowMs).files().remove();
            disk.syncDirectory(directory);
            disk.rename(
                    swap.file().path(), directory.resolve(SegmentNames.of(base, SegmentNames.LOG)));
        }
        swap.files().abandon(); // The loader reopens it under its final name.
        LOGGER.atInfo()
                .addKeyValue("directory", directory)
                .addKeyValue("baseOffset", base)
                .log("completed interrupted segment swap");
    }
}
