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

/// Files and folders on their way out: renamed already, removed when their delay is over. Any
/// thread may add; who removes may wait for long.
///
/// A file system takes a file's pages out of memory and gives its blocks back in one go, which for
/// a segment of 1 GB keeps a core busy for half a second and others from the disk for some of it.
/// So a large file is cut down piece by piece first, at the [RemovalPace].
final class Trash {
    private static final Logger LOGGER = LoggerFactory.getLogger(Trash.class);

    /// @param open files that somebody was reading when they went; empty for most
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

    /// @param files that lie there, and may be read by somebody still
    void add(Path path, long dueMs, List<PooledFile> files) {
        items.add(new Item(path, dueMs, files.stream().filter(PooledFile::isOpen).toList()));
    }

    boolean isDue(long nowMs) {
        return items.stream().anyMatch(item -> item.dueMs() <= nowMs && !item.isRead());
    }

    /// Removes what is due, and leaves time to others. What somebody is reading waits until he is
    /// done: his would be the thread that waits for the disk otherwise. What the disk refuses to
    /// remove stays for the next start.
    void sweep(long nowMs) {
        var pace = new RemovalPace();
        for (var item : items) {
            if (closed) {
                return;
            }
            // Whoever takes it out of the queue removes it.
            if (item.dueMs() <= nowMs && !item.isRead() && items.remove(item)) {
                remove(item.path(), pace);
            }
        }
    }

    /// Removes everything at once, for the room is needed. Whoever reads it still has it.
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

    /// What is left stays for the next start. Any thread.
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
            LOGGER.atWarn().addKeyValue("path", path).setCause(e).log("cannot remove");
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

    /// Returns how much is left: a piece at most, unless there was no time for it.
    private long cutDown(Path file, RemovalPace pace) {
        // Or a crash gives the file its old name back, and not what was cut off.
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

    /// Removes a folder with little in it, and the files there.
    static void removeTree(Disk disk, Path path) {
        if (disk.isDirectory(path)) {
            disk.list(path).forEach(name -> removeTree(disk, path.resolve(name)));
        }
        disk.delete(path);
    }

    /// Whether a file is the rest of a deletion or a replacement that was interrupted.
    static boolean isLeftover(String name) {
        return name.endsWith(SegmentNames.DELETED)
                || name.endsWith(SegmentNames.CLEANED)
                || name.endsWith(".tmp");
    }
}
