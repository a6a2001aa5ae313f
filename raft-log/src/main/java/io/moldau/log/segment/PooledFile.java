package io.moldau.log.segment;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A segment file that is kept open only while it is in use or was used recently.
///
/// The file may be renamed, for example when its segment is deleted; open descriptors remain valid.
/// The path is computed on demand, because a large node has hundreds of thousands of files. Any
/// thread may acquire the file; only its owner renames and deletes it.
public final class PooledFile implements ByteSource {
    private static final AtomicIntegerFieldUpdater<PooledFile> GENERATION =
            AtomicIntegerFieldUpdater.newUpdater(PooledFile.class, "generation");
    private static final AtomicIntegerFieldUpdater<PooledFile> DESCRIPTORS =
            AtomicIntegerFieldUpdater.newUpdater(PooledFile.class, "descriptors");
    private static final AtomicIntegerFieldUpdater<PooledFile> PROGRESS =
            AtomicIntegerFieldUpdater.newUpdater(PooledFile.class, "progress");

    private static final int SYNCED = 0;
    private static final int SYNCING = 1;
    private static final int DIRTY = 2;

    static final int WRITE_BEHIND_STEP_BYTES = 256 << 10;
    private static final int NO_STEP = Integer.MAX_VALUE;

    private final Disk disk;
    private final FilePool pool;
    private final Path directory;
    private final long baseOffset;
    private final String extension;
    private volatile String stateSuffix;
    private volatile boolean deleted;
    private volatile boolean abandoned;
    private volatile int progress; // The sync state of the latest write.
    private volatile int generation;
    private volatile int descriptors;
    private volatile int nextWriteBehindStep = NO_STEP;
    private boolean hasNoOtherLinks; // Checked before the first modification, by the owner.

    /// The descriptor that the pool returned last, until a descriptor is closed.
    volatile @Nullable OpenFile latest;

    private volatile List<FileHold> holds = List.of();

    /// @param extension the file extension from [SegmentNames], such as `.log`
    /// @param stateSuffix the suffix after the extension while the file is not yet or no longer in
    ///   use
    PooledFile(
            Disk disk,
            FilePool pool,
            Path directory,
            long baseOffset,
            String extension,
            String stateSuffix) {
        this.disk = disk;
        this.pool = pool;
        this.directory = directory;
        this.baseOffset = baseOffset;
        this.extension = extension;
        this.stateSuffix = stateSuffix;
    }

    /// Returns another file of the same segment, with this file's current suffix.
    PooledFile sibling(String otherExtension) {
        return new PooledFile(disk, pool, directory, baseOffset, otherExtension, stateSuffix);
    }

    /// Like [#sibling], for a file that never has a suffix.
    PooledFile siblingWithoutSuffix(String otherExtension) {
        return new PooledFile(disk, pool, directory, baseOffset, otherExtension, "");
    }

    public long baseOffset() {
        return baseOffset;
    }

    public Path path() {
        return path(stateSuffix);
    }

    public Path directory() {
        return directory;
    }

    private Path path(String suffix) {
        return directory.resolve(SegmentNames.of(baseOffset, extension) + suffix);
    }

    public Disk disk() {
        return disk;
    }

    /// Returns a counter that changes whenever the path may start to refer to a different file.
    int generation() {
        return generation;
    }

    void nextGeneration() {
        GENERATION.incrementAndGet(this);
    }

    /// Opens the file for the pool. Synchronized against a concurrent rename.
    synchronized OpenFile open(int forGeneration) {
        var opened = new OpenFile(this, path(), disk.open(path()), forGeneration);
        DESCRIPTORS.incrementAndGet(this);
        if (abandoned) { // Checked last, because the path can be reused during the call.
            opened.release();
            throw new UncheckedIOException(
                    new NoSuchFileException(path().toString(), null, "its log was closed"));
        }
        return opened;
    }

    void onClosed() {
        latest = null;
        DESCRIPTORS.decrementAndGet(this);
    }

    /// Returns true if any descriptor is open. The thread that closes the last descriptor of a
    /// deleted file blocks on the disk.
    public boolean isOpen() {
        return descriptors > 0;
    }

    /// Returns true once the file is scheduled for deletion, or [abandoned][#abandon].
    public boolean isDeleted() {
        return deleted;
    }

    /// Returns true for an offset or time index, which is rebuilt if it is missing.
    public boolean isRebuildable() {
        return extension.equals(SegmentNames.OFFSET_INDEX)
                || extension.equals(SegmentNames.TIME_INDEX);
    }

    /// Returns the open file with one reference, which the caller must release.
    ///
    /// @throws UncheckedIOException if the file is missing, or on a disk error
    public OpenFile acquire() {
        return pool.acquire(this);
    }

    /// Keeps the file's content readable, even if it is deleted. Only the owner may call this.
    public synchronized FileHold hold() {
        var hold = new FileHold(this);
        holds = Stream.concat(holds.stream(), Stream.of(hold)).toList();
        return hold;
    }

    synchronized void onReleased(FileHold released) {
        holds = holds.stream().filter(hold -> !hold.equals(released)).toList();
    }

    /// Creates the file if it is missing.
    public void create() {
        if (exists()) {
            return;
        }
        pool.evict(this);
        try {
            disk.create(path()).close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + path(), e);
        }
    }

    public boolean exists() {
        return disk.exists(path());
    }

    public long sizeOnDisk() {
        return disk.size(path());
    }

    /// Writes all remaining bytes of a heap or direct buffer.
    public void write(ByteBuffer source, long position) {
        copyIfLinked(Long.MAX_VALUE);
        int firstStep = (int) (position / WRITE_BEHIND_STEP_BYTES);
        int endStep = (int) ((position + source.remaining()) / WRITE_BEHIND_STEP_BYTES);
        var file = acquire();
        try {
            file.write(source, position);
        } finally {
            markUnsynced();
            file.release();
        }
        if (endStep > firstStep) {
            writeBehind(firstStep, endStep);
        }
    }

    /// Has the complete steps written back, in order, so that the file is not fragmented. The first
    /// one after a sync waits for the second, because a file that is synced often needs none.
    private void writeBehind(int firstStep, int endStep) {
        int step = nextWriteBehindStep;
        if (step > firstStep) {
            nextWriteBehindStep = firstStep;
            return;
        }
        var path = path();
        while (step < endStep
                && disk.tryWriteBehind(
                        path, (long) step * WRITE_BEHIND_STEP_BYTES, WRITE_BEHIND_STEP_BYTES)) {
            nextWriteBehindStep = ++step;
        }
    }

    /// Reads from `position` until `target` is full or the file ends. Returns the number of bytes
    /// read.
    @Override
    public int read(ByteBuffer target, long position) {
        var file = acquire();
        try {
            return file.read(target, position);
        } finally {
            file.release();
        }
    }

    public void truncate(long sizeBytes) {
        copyIfLinked(sizeBytes);
        var file = acquire();
        try {
            file.channel().truncate(sizeBytes);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot truncate " + path(), e);
        } finally {
            markUnsynced();
            file.release();
        }
    }

    /// Replaces a file that has another hard link with a copy of its first `bytesMax` bytes. Every
    /// modification of a segment's files passes through here, so none reaches the other link.
    private void copyIfLinked(long bytesMax) {
        if (hasNoOtherLinks) {
            return;
        }
        if (disk.hasOtherLinks(path())) {
            try {
                var file = path();
                AtomicFile.copy(disk, file, file, bytesMax);
            } finally {
                pool.evict(this); // Also after an error, which may have followed the rename.
            }
        }
        hasNoOtherLinks = true;
    }

    /// Syncs the file's content to disk.
    public void force() {
        force(false);
    }

    /// @param isGradual whether to take longer, and delay other I/O less; see [Disk#writeBack]
    public void force(boolean isGradual) {
        var file = acquire();
        try {
            if (isGradual) {
                disk.writeBack(path(), file.channel());
            }
            force(file);
        } finally {
            file.release();
        }
    }

    /// Syncs through a descriptor that the caller has [acquired][#acquire].
    public void force(OpenFile file) {
        try {
            progress = SYNCING; // This sync may not cover writes made from now on.
            nextWriteBehindStep = NO_STEP;
            file.channel().force(false);
            PROGRESS.compareAndSet(this, SYNCING, SYNCED);
        } catch (IOException e) {
            // Also if the log was released meanwhile, because its files are opened again later.
            if (stateSuffix.isEmpty()) {
                pool.onSyncFailure(directory);
            }
            throw new UncheckedIOException("cannot flush " + path(), e);
        }
    }

    /// Changes the file's suffix. Open descriptors remain valid.
    synchronized void rename(String newSuffix) {
        disk.rename(path(), path(newSuffix));
        stateSuffix = newSuffix;
    }

    /// Marks the file as needing a sync, for example because an earlier process may have written to
    /// it.
    void markUnsynced() {
        progress = DIRTY;
    }

    /// Returns true if the file has writes that no completed [#force] has covered.
    public boolean isUnsynced() {
        return progress != SYNCED;
    }

    /// Marks the file as deleted and, if it exists, adds the `.deleted` suffix.
    void renameForDeletion() {
        holds.forEach(FileHold::beforeRemoval);
        deleted = true;
        pool.evict(this);
        if (!stateSuffix.endsWith(SegmentNames.DELETED)) {
            var target = stateSuffix + SegmentNames.DELETED;
            if (exists()) {
                rename(target);
            }
            stateSuffix = target;
        }
    }

    /// Evicts the file from the pool, which closes it unless it is in use.
    void evict() {
        pool.evict(this);
    }

    /// Marks the file as deleted without renaming it. It cannot be opened again, because another
    /// log may take its path: a late reader would get that log's bytes, and a late fsync its error.
    public void abandon() {
        holds.forEach(FileHold::beforeRemoval);
        abandoned = true;
        deleted = true;
        pool.evict(this);
    }

    /// Deletes the file immediately. A later file with the same name is treated as a different
    /// file.
    public void remove() {
        holds.forEach(FileHold::beforeRemoval);
        onReplaced();
        disk.delete(path());
    }

    /// Called when the path now refers to a different, durable file, or to none.
    void onReplaced() {
        pool.evict(this);
        progress = SYNCED;
    }
}
