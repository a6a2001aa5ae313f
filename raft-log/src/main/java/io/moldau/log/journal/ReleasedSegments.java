package io.moldau.log.journal;

import io.moldau.env.Disk;
import io.moldau.log.segment.FilePool;
import io.moldau.log.segment.Segment;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The segments of released logs that still have their markers, by partition directory. The
/// [Journal] keeps their entries until they are settled or discarded. Thread-safe.
@NullMarked
public final class ReleasedSegments {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReleasedSegments.class);

    private final Disk disk;
    private final FilePool pool;
    private final Map<Path, JournaledSegment> segments = new ConcurrentHashMap<>();

    ReleasedSegments(Disk disk, FilePool pool) {
        this.disk = disk;
        this.pool = pool;
    }

    /// Takes over the segment of a log that is about to release its files. Does no I/O.
    public void add(JournaledSegment segment) {
        segment.onReleased();
        segments.put(segment.file().directory(), segment);
    }

    /// Returns true if the directory's log was released, and has not been settled since.
    public boolean contains(Path directory) {
        return segments.containsKey(directory);
    }

    /// Makes a released log independent of the journal. Must be called before its directory is
    /// opened again.
    ///
    /// @throws UncheckedIOException on a disk error, or if a sync of the log has failed. The
    ///   entries then stay, and the next start replays them.
    public void settle(Path directory) {
        var segment = segments.get(directory);
        if (segment == null) {
            return;
        }
        synchronized (segment) {
            if (disk.exists(segment.marker())) {
                long baseOffset = segment.file().baseOffset();
                var file = Segment.open(disk, pool, directory, baseOffset, 0).file();
                try {
                    segment.cancelThrough(file);
                } finally {
                    file.abandon();
                }
            } else if (disk.exists(directory)) { // An earlier attempt may have deleted the marker.
                disk.syncDirectory(directory);
            }
            discard(directory);
        }
    }

    /// Like [#settle], but leaves a failure to be reported when the entries' file is due.
    public void trySettle(Path directory) {
        try {
            settle(directory);
        } catch (UncheckedIOException e) {
            LOGGER.atDebug().setCause(e).log("failed to sync a closed log");
        }
    }

    /// Like [#settle], for a directory that is about to be renamed whatever the outcome.
    public void settleBeforeRename(Path directory) {
        try {
            settle(directory);
        } catch (UncheckedIOException e) {
            segments.remove(directory);
            LOGGER.atWarn()
                    .addKeyValue("directory", directory)
                    .setCause(e)
                    .log(
                            "failed to sync a closed log; the journal keeps its records until a restart");
        }
    }

    /// Gives up the entries of a released log that is being deleted.
    public void discard(Path directory) {
        var segment = segments.remove(directory);
        if (segment != null) {
            segment.discard();
        }
    }

    /// Must be called only after the journal's files were deleted.
    void deleteMarkers() {
        segments.values().forEach(segment -> disk.delete(segment.marker()));
    }
}
