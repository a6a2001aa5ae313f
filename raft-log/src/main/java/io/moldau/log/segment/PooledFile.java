package io.moldau.log.segment;

import io.moldau.env.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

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

    private static final int ON_THE_PLATTER = 0;
    private static final int ON_ITS_WAY = 1;
    private static final int WRITTEN = 2;

    private final Disk disk;
    private final FilePool pool;
    private final Path folder;
    private final long baseOffset;
    private final String kind;
    private volatile String aside;
    private volatile boolean deleted;
    private volatile int progress; // The sync state of the latest write.
    private volatile int generation;
    private volatile int descriptors;

    /// @param kind the file extension from [SegmentNames], such as `.log`
    /// @param aside the suffix after the extension while the file is not yet or no longer in use
    PooledFile(Disk disk, FilePool pool, Path folder, long baseOffset, String kind, String aside) {
        this.disk = disk;
        this.pool = pool;
        this.folder = folder;
        this.baseOffset = baseOffset;
        this.kind = kind;
        this.aside = aside;
    }

    /// Returns another file of the same segment, with this file's current suffix.
    PooledFile sibling(String otherKind) {
        return new PooledFile(disk, pool, folder, baseOffset, otherKind, aside);
    }

    public Path path() {
        return path(aside);
    }

    private Path path(String suffix) {
        return folder.resolve(SegmentNames.of(baseOffset, kind) + suffix);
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
    synchronized OpenFile open() {
        var fresh = new OpenFile(this, path(), disk.open(path()));
        DESCRIPTORS.incrementAndGet(this);
        return fresh;
    }

    void onClosed() {
        DESCRIPTORS.decrementAndGet(this);
    }

    /// Returns true if any descriptor is open. The thread that closes the last descriptor of a
    /// deleted file blocks on the disk.
    public boolean isOpen() {
        return descriptors > 0;
    }

    /// Returns true once the file is scheduled for deletion. It must not be opened again.
    public boolean isDeleted() {
        return deleted;
    }

    /// Returns the open file with one reference, which the caller must release.
    ///
    /// @throws UncheckedIOException if the file is missing, or on a disk error
    public OpenFile acquire() {
        return pool.acquire(this);
    }

    /// Creates the file if it is missing.
    public void create() {
        if (exists()) {
            return;
        }
        pool.forget(this);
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
        var file = acquire();
        try {
            file.write(source, position);
        } finally {
            markUnsynced();
            file.release();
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

    /// Syncs the file's content to disk.
    public void force() {
        var file = acquire();
        try {
            progress = ON_ITS_WAY; // This sync may not cover writes made from now on.
            file.channel().force(false);
            PROGRESS.compareAndSet(this, ON_ITS_WAY, ON_THE_PLATTER);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot flush " + path(), e);
        } finally {
            file.release();
        }
    }

    /// Changes the file's suffix. Open descriptors remain valid.
    synchronized void rename(String newAside) {
        disk.rename(path(), path(newAside));
        aside = newAside;
    }

    /// Marks the file as needing a sync, for example because an earlier process may have written to
    /// it.
    void markUnsynced() {
        progress = WRITTEN;
    }

    /// Returns true if the file has writes that no completed [#force] has covered.
    public boolean isUnsynced() {
        return progress != ON_THE_PLATTER;
    }

    /// Marks the file as deleted and, if it exists, adds the `.deleted` suffix.
    void renameForDeletion() {
        deleted = true;
        pool.forget(this);
        if (!aside.endsWith(SegmentNames.DELETED)) {
            var target = aside + SegmentNames.DELETED;
            if (exists()) {
                rename(target);
            }
            aside = target;
        }
    }

    /// Evicts the file from the pool, which closes it unless it is in use.
    void letGo() {
        pool.forget(this);
    }

    /// Marks the file as deleted without renaming it, because its whole directory is being deleted.
    public void abandon() {
        deleted = true;
        pool.forget(this);
    }

    /// Deletes the file immediately. A later file with the same name is treated as a different
    /// file.
    public void remove() {
        onReplaced();
        disk.delete(path());
    }

    /// Called when the path now refers to a different, durable file, or to none.
    void onReplaced() {
        pool.forget(this);
        progress = ON_THE_PLATTER;
    }
}
