package io.moldau.log;

import io.moldau.env.Disk;
import io.moldau.log.segment.PooledFile;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes files and directories that were already renamed for deletion, once their delay has
/// passed. Any thread may add them; the thread that deletes them may block for a long time.
///
/// A file system evicts a file's pages and frees its blocks in one operation. For a 1 GB segment
/// that occupies a core for half a second and blocks other I/O for part of that time. A large file
/// is therefore first truncated in chunks, throttled by [RemovalPace].
final class Trash {
    private static final Logger LOGGER = LoggerFactory.getLogger(Trash.class);

    /// @param open the files that were being read when the item was added; usually empty
    private record Item(Path path, long dueMs, List<PooledFile> open) {
        boolean isRead() {
            return open.stream().anyMatch(PooledFile::isOpen);
        }
    }

    private final Disk disk;
    private final ConcurrentLinkedQueue<Item> items = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;
    private volatile boolean hurried;

    Trash(Disk disk) {
        this.disk = disk;
    }

    void add(Path path, long dueMs) {
        add(path, dueMs, List.of());
    }

    void add(PooledFile file, long dueMs) {
        add(file.path(), dueMs, List.of(file));
    }

    /// @param files the files under `path`, which may still be in use by readers
    void add(Path path, long dueMs, List<PooledFile> files) {
        items.add(new Item(path, dueMs, files.stream().filter(PooledFile::isOpen).toList()));
    }

    boolean isDue(long nowMs) {
        return items.stream().anyMatch(item -> item.dueMs() <= nowMs && !item.isRead());
    }

    /// Deletes the files that are due, with throttling. Skips files that are being read, because
    /// the reader's thread would otherwise block on the disk when it closes the file. A file that
    /// cannot be deleted remains until the next start.
    void sweep(long nowMs) {
        var pace = new RemovalPace();
        for (var item : items) {
            if (closed) {
                return;
            }
            // The thread that dequeues an item deletes it.
            if (item.dueMs() <= nowMs && !item.isRead() && items.remove(item)) {
                remove(item.path(), pace);
            }
        }
    }

    /// Deletes everything immediately, to free disk space. Reads in progress keep their open files.
    void sweepAll() {
        var pace = new RemovalPace();
        hurried = true;
        try {
            for (var item = items.poll(); item != null; item = items.poll()) {
                remove(item.path(), pace);
            }
        } finally {
            hurried = false;
        }
    }

    /// Stops deleting. The remaining files are deleted after the next start. Thread-safe.
    void close() {
        closed = true;
    }

    private void remove(Path path, RemovalPace pace) {
        try {
            if (disk.isDirectory(path)) {
                for (var name : disk.list(path)) {
                    removeFile(path.resolve(name), pace);
                }
            }
            removeFile(path, pace);
        } catch (UncheckedIOException e) {
            LOGGER.atWarn().addKeyValue("path", path).setCause(e).log("failed to delete file");
        }
    }

    private void removeFile(Path file, RemovalPace pace) {
        long bytes = disk.isDirectory(file) ? 0 : disk.size(file);
        if (bytes > pieceBytes(pace)) {
            bytes = cutDown(file, pace);
        }
        if (!closed) {
            long beganNanos = System.nanoTime();
            disk.delete(file);
            rest(pace, bytes, beganNanos);
        }
    }

    /// Truncates the file in chunks. Returns the remaining size, which is at most one chunk unless
    /// the deleter was closed.
    private long cutDown(Path file, RemovalPace pace) {
        // Otherwise a crash could restore the old name without the truncated data.
        disk.syncDirectory(file.getParent());
        try (var channel = disk.open(file)) {
            long left = channel.size();
            for (long piece = pieceBytes(pace); left > piece && !closed; piece = pieceBytes(pace)) {
                long beganNanos = System.nanoTime();
                left -= piece;
                channel.truncate(left);
                rest(pace, piece, beganNanos);
            }
            return left;
        } catch (IOException e) {
            throw new UncheckedIOException(e.toString(), e);
        }
    }

    private long pieceBytes(RemovalPace pace) {
        return hurried ? RemovalPace.PIECE_BYTES_MAX : pace.pieceBytes();
    }

    private void rest(RemovalPace pace, long bytes, long beganNanos) {
        if (!hurried) {
            LockSupport.parkNanos(pace.restNanosAfter(bytes, System.nanoTime() - beganNanos));
        }
    }

    /// Deletes a small directory and its files immediately.
    static void removeTree(Disk disk, Path path) {
        if (disk.isDirectory(path)) {
            disk.list(path).forEach(name -> removeTree(disk, path.resolve(name)));
        }
        disk.delete(path);
    }

    /// Returns true if the file was left by an interrupted deletion or replacement.
    static boolean isLeftover(String name) {
        return name.endsWith(SegmentNames.DELETED)
                || name.endsWith(SegmentNames.CLEANED)
                || name.endsWith(".tmp");
    }
}
