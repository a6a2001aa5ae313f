package io.moldau.log.journal;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.env.RepetitionLimiter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Supplies a journal with files. A file is *free*, then *current*, and then *sealed* until the
/// segments of its entries have been synced in place. Files are created and retired in the
/// background. They are retired in order, so the frames on disk have consecutive numbers.
/// Thread-safe.
@NullMarked
final class JournalFiles {
    private static final Logger LOGGER = LoggerFactory.getLogger(JournalFiles.class);

    private static final long RETRY_MS = 1_000;
    private static final long FILL_PAUSE_NANOS = 10_000_000;
    private static final int GROWTH_FACTOR = 4;

    /// All files together take about this fraction of the free space at most.
    private static final int FREE_SPACE_DIVISOR = 8;

    private static final int GRADUAL_SYNC_BYTES_MIN = 4 << 20;

    private final Disk disk;
    private final Path root;
    private final Clock clock;
    private final JournalLimits limits;
    private final Executor background;

    private final ArrayDeque<JournalFile> free = new ArrayDeque<>();
    private final ArrayDeque<JournalFile> sealed = new ArrayDeque<>();
    private @Nullable JournalFile current;
    private volatile boolean hasRoom;
    private long nextNumber;
    private int wantedBytes;
    private int plannedBytes;
    private boolean creating;
    private boolean retiring;
    private boolean closed;
    private long createAtMs = Long.MIN_VALUE;
    private long retireAtMs = Long.MIN_VALUE;

    /// Set while the disk has no room for another file, so that the existing ones are reused early.
    private boolean isShortOfSpace;

    JournalFiles(Disk disk, Path root, Clock clock, JournalLimits limits, Executor background) {
        this.disk = disk;
        this.root = root;
        this.clock = clock;
        this.limits = limits;
        this.background = background;
        this.wantedBytes = limits.fileBytesMin();
    }

    /// Returns true if a frame can probably be written now. Otherwise asks for a file.
    boolean hasRoom() {
        if (!hasRoom) {
            startWork(true);
        }
        return hasRoom;
    }

    /// Returns the file for the next frame, or null if there is none. Only the writer may call it.
    @Nullable JournalFile current() {
        JournalFile file;
        synchronized (this) {
            file = current;
            if (file != null && file.remainingBytes() > 0 && !file.hasFailed()) {
                return file;
            }
            if (file != null) {
                sealed.add(file);
                wantedBytes =
                        (int) Math.min((long) wantedBytes * GROWTH_FACTOR, limits.fileBytesMax());
            }
            file = free.poll();
            current = file;
            updateRoom();
        }
        startWork(true);
        return file;
    }

    private void updateRoom() {
        hasRoom = !closed && (current != null || !free.isEmpty());
    }

    /// Returns true if a file that is in use or free has old records.
    synchronized boolean hasOldFiles() {
        return (current != null && isOld(current)) || free.stream().anyMatch(this::isOld);
    }

    private boolean isOld(JournalFile file) {
        return file.hasFrameBefore(clock.monotonicMs() - limits.ageMsMax());
    }

    /// Has the files with old records deleted. Only the writer may call it.
    void sealOldFiles() {
        synchronized (this) {
            if (current != null && isOld(current)) {
                wantedBytes = limits.fileBytesMin();
                sealed.add(current);
                current = null;
            }
            var old = free.stream().filter(this::isOld).toList();
            free.removeAll(old);
            sealed.addAll(old);
            updateRoom();
        }
        startWork(false);
    }

    /// Starts the background work that is due.
    ///
    /// @param needsSpare whether the journal is in use, and so should have a free file
    void startWork(boolean needsSpare) {
        boolean creates;
        boolean retires;
        synchronized (this) {
            long nowMs = clock.monotonicMs();
            int count = sealed.size() + (current == null ? 0 : 1);
            creates =
                    needsSpare
                            && !closed
                            && !creating
                            && free.isEmpty()
                            && count < limits.filesMax()
                            && nowMs >= createAtMs;
            retires = !closed && !retiring && nowMs >= retireAtMs && isRetirementDue();
            creating |= creates;
            retiring |= retires;
        }
        if (creates) {
            background.execute(this::create);
        }
        if (retires) {
            background.execute(this::retire);
        }
    }

    private boolean isRetirementDue() {
        return sealed.size() >= limits.filesMax() / 2
                || (isShortOfSpace && !sealed.isEmpty())
                || sealed.stream().anyMatch(this::isOld);
    }

    private void create() {
        JournalFile file = null;
        try {
            file = createFile();
        } catch (UncheckedIOException e) {
            logFailure(e, "failed to create a journal file; logs sync in place meanwhile");
        } finally {
            onCreated(file);
        }
        startWork(false);
    }

    /// Returns null if the disk has too little free space.
    private @Nullable JournalFile createFile() {
        long share = disk.usableBytes(root) / FREE_SPACE_DIVISOR / limits.filesMax();
        if (share < limits.fileBytesMin() / 2) {
            return null;
        }
        JournalFile file;
        synchronized (this) {
            long bytes = Math.clamp(share, limits.fileBytesMin(), wantedBytes);
            plannedBytes = (int) Long.highestOneBit(bytes);
            file = new JournalFile(disk, root, nextNumber++, plannedBytes);
        }
        try {
            file.create(this::pauseIfAhead);
        } catch (UncheckedIOException e) {
            file.delete();
            throw e;
        }
        return file;
    }

    /// The sync of a frame also waits for the zeros that were written before it. So a file is
    /// filled slowly, but fast enough to be ready when half of the current one is used.
    private void pauseIfAhead(double filledFraction) {
        double usedFraction;
        synchronized (this) {
            usedFraction = current == null || closed ? 0 : current.usedFraction();
        }
        if (usedFraction > 0 && 2 * usedFraction < filledFraction) {
            LockSupport.parkNanos(FILL_PAUSE_NANOS);
        }
    }

    private synchronized void onCreated(@Nullable JournalFile file) {
        creating = false;
        isShortOfSpace = file == null;
        if (file == null) {
            createAtMs = clock.monotonicMs() + RETRY_MS;
        } else {
            addFree(file);
        }
    }

    private void addFree(JournalFile file) {
        free.add(file);
        updateRoom();
        if (closed) {
            file.close();
        }
    }

    /// Retires the files that are sealed now. One sync of a segment serves all of them.
    private void retire() {
        boolean hasFailed = true;
        try {
            for (var file : sealedFiles()) {
                syncSegments(file);
                recycle(file);
            }
            hasFailed = false;
        } catch (UncheckedIOException e) {
            logFailure(e, "failed to sync the segments of a journal file, which stays in use");
        } finally {
            onRetired(hasFailed);
        }
        startWork(false);
    }

    private synchronized List<JournalFile> sealedFiles() {
        return closed ? List.of() : List.copyOf(sealed);
    }

    private synchronized void onRetired(boolean hasFailed) {
        retiring = false;
        if (hasFailed) {
            retireAtMs = clock.monotonicMs() + RETRY_MS;
        }
    }

    private void syncSegments(JournalFile file) {
        var unsynced =
                file.members().stream()
                        .filter(member -> member.segment.isUnsyncedBelow(member.endPosition))
                        .toList();
        ManySyncs.prepare(disk, root, unsynced.size());
        for (var member : unsynced) {
            var segment = member.segment;
            segment.syncBelow(
                    member.endPosition, segment.unsyncedBytes() >= GRADUAL_SYNC_BYTES_MIN);
        }
    }

    private void recycle(JournalFile file) {
        boolean isReused;
        long number;
        synchronized (this) {
            isReused = !file.hasFailed() && !isOld(file) && file.sizeBytes() >= plannedBytes;
            number = nextNumber++;
        }
        if (isReused) {
            file.reuse(number);
        } else {
            file.delete();
        }
        synchronized (this) {
            sealed.remove(file);
            if (isReused) {
                addFree(file);
            }
        }
    }

    private void logFailure(UncheckedIOException cause, String message) {
        RepetitionLimiter.atWarn(LOGGER, message, root)
                .addKeyValue("directory", root)
                .setCause(cause)
                .log();
    }

    /// Closes the files, and returns them with the oldest frames first.
    synchronized List<JournalFile> close() {
        closed = true;
        updateRoom();
        var all =
                Stream.of(sealed.stream(), Stream.ofNullable(current), free.stream())
                        .flatMap(files -> files)
                        .toList();
        all.forEach(JournalFile::close);
        return all;
    }

    /// Syncs the segments that need it, and deletes all files.
    void closeAndDelete() {
        for (var file : close()) {
            syncSegments(file);
            file.delete();
        }
    }
}
