package io.moldau.log.journal;

import io.moldau.env.Disk;
import io.moldau.env.DiskErrorType;
import io.moldau.log.segment.FilePool;
import io.moldau.log.segment.PooledFile;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentNames;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the entries of a [StoredJournal] to their segments, syncs those, and deletes the journal.
/// If it is interrupted, the next start repeats it.
///
/// It also writes bytes that a segment seems to have: after a failed sync, the page cache can serve
/// bytes that will never reach the disk.
@NullMarked
final class JournalReplay {
    private static final Logger LOGGER = LoggerFactory.getLogger(JournalReplay.class);

    private static final class Target {
        final PooledFile file;
        long sizeBytes;
        boolean hasGap;

        Target(Segment segment) {
            this.file = segment.file();
            this.sizeBytes = segment.sizeBytes();
        }
    }

    private final Disk disk;
    private final FilePool pool;
    private final Map<Path, Target> targets = new LinkedHashMap<>();
    private long bytes;

    private JournalReplay(Disk disk, FilePool pool) {
        this.disk = disk;
        this.pool = pool;
    }

    /// Returns false if synced bytes were lost.
    ///
    /// @throws UncheckedIOException on a disk error; the journal then stays
    static boolean run(Disk disk, Path root, FilePool pool) {
        var stored = new StoredJournal(disk, root);
        if (stored.files().isEmpty()) {
            return true;
        }
        var replay = new JournalReplay(disk, pool);
        try {
            stored.forEachEntry(replay::apply);
            ManySyncs.prepare(disk, root, replay.targets.size());
            replay.targets.values().forEach(target -> target.file.force());
        } finally {
            replay.targets.values().forEach(target -> target.file.abandon());
        }
        boolean isIntact =
                stored.isIntact()
                        && replay.targets.values().stream().noneMatch(target -> target.hasGap);
        if (!isIntact) { // A rename needs no free space.
            disk.rename(stored.files().getFirst(), root.resolve(JournalFormat.LOSS_FILE));
            disk.syncDirectory(root);
        }
        stored.files().forEach(disk::delete);
        disk.syncDirectory(root);
        LOGGER.atInfo()
                .addKeyValue("directory", root)
                .addKeyValue("segments", replay.targets.size())
                .addKeyValue("bytes", replay.bytes)
                .log("replayed the journal");
        if (!isIntact) {
            LOGGER.atError()
                    .addKeyValue("directory", root)
                    .log(
                            "synced data of the journal or its segments is corrupt or missing; only other replicas can restore lost records. Check the disk");
        }
        return isIntact;
    }

    private void apply(Path segment, JournalFormat.Entry entry) {
        var target = targets.computeIfAbsent(segment, this::open);
        if (entry.position() > target.sizeBytes) {
            target.hasGap = true;
            return;
        }
        int count = entry.bytes().remaining();
        try {
            target.file.write(entry.bytes().duplicate(), entry.position());
        } catch (UncheckedIOException e) {
            // A full file system that copies on write cannot even replace bytes with themselves.
            if (DiskErrorType.of(e) != DiskErrorType.FULL || !has(target.file, entry)) {
                throw e;
            }
        }
        target.sizeBytes = Math.max(target.sizeBytes, (long) entry.position() + count);
        bytes += count;
    }

    private static boolean has(PooledFile file, JournalFormat.Entry entry) {
        var found = ByteBuffer.allocate(entry.bytes().remaining());
        var _ = file.read(found, entry.position());
        return found.flip().equals(entry.bytes());
    }

    private Target open(Path segment) {
        long baseOffset = SegmentNames.parse(segment.getFileName().toString(), SegmentNames.LOG);
        return new Target(Segment.open(disk, pool, segment.getParent(), baseOffset, 0));
    }
}
