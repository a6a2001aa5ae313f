package io.moldau.log.segment;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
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
/// is therefore first truncated in chunks, throttled by [DeletionThrottler].
public final class AsyncFileDeleter {
    private static final Logger LOGGER = LoggerFactory.getLogger(AsyncFileDeleter.class);

    /// @param open the files that were being read when the item was added; usually empty
    private record Item(Path path, long addedMs, long delayMs, List<PooledFile> open) {
        boolean isDue(long nowMs) {
            return nowMs - addedMs >= delayMs && !isInUse();
        }

        boolean isInUse() {
            return open.stream().anyMatch(PooledFile::isOpen);
        }
    }

    private final Disk disk;
    private final Clock clock;
    private final ConcurrentLinkedQueue<Item> items = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;
    private volatile boolean unthrottled;

    public AsyncFileDeleter(Disk disk, Clock clock) {
        this.disk = disk;
        this.clock = clock;
    }

    public void add(Path path, long delayMs) {
        add(path, delayMs, List.of());
    }

    public void add(PooledFile file, long delayMs) {
        add(file.path(), delayMs, List.of(file));
    }

    /// @param files the files under `path`, which may still be in use by readers
    public void add(Path path, long delayMs, List<PooledFile> files) {
        items.add(
                new Item(
                        path,
                        clock.monotonicMs(),
                        delayMs,
                        files.stream().filter(PooledFile::isOpen).toList()));
    }

    public boolean isDue() {
        long nowMs = clock.monotonicMs();
        return items.stream().anyMatch(item -> item.isDue(nowMs));
    }

    /// Deletes the files that are due, with throttling. Skips files that are being read, because
    /// the reader's thread would otherwise block on the disk when it closes the file. A file that
    /// cannot be deleted remains until the next start.
    public void sweep() {
        long nowMs = clock.monotonicMs();
        var throttler = new DeletionThrottler();
        for (var item : items) {
            if (closed) {
                return;
            }
            // The thread that dequeues an item deletes it.
            if (item.isDue(nowMs) && items.remove(item)) {
                remove(item.path(), throttler);
            }
        }
    }

    /// Deletes everything immediately, to free disk space. Reads in progress keep their open files.
    public void sweepAll() {
        var throttler = new DeletionThrottler();
        unthrottled = true;
        try {
            for (var item = items.poll(); item != null; item = items.poll()) {
                remove(item.path(), throttler);
            }
        } finally {
            unthrottled = false;
        }
    }

    /// Stops deleting. The remaining files are deleted after the next start. Thread-safe.
    public void close() {
        closed = true;
    }

    private void remove(Path path, DeletionThrottler throttler) {
        try {
            if (disk.isDirectory(path)) {
                for (var name : disk.list(path)) {
                    removeFile(path.resolve(name), throttler);
                }
            }
            removeFile(path, throttler);
        } catch (UncheckedIOException e) {
            LOGGER.atWarn().addKeyValue("path", path).setCause(e).log("failed to delete file");
        }
    }

    private void removeFile(Path file, DeletionThrottler throttler) {
        long bytes = disk.isDirectory(file) ? 0 : disk.size(file);
        if (bytes > chunkBytes(throttler) && disk.hasOtherLinks(file)) {
            bytes = 0; // The other link keeps the content, so the deletion frees no blocks.
        } else if (bytes > chunkBytes(throttler)) {
            bytes = truncateInChunks(file, throttler);
        }
        if (!closed) {
            long startNanos = System.nanoTime();
            disk.delete(file);
            pause(throttler, bytes, startNanos);
        }
    }

    /// Truncates the file in chunks. Returns the remaining size, which is at most one chunk unless
    /// the deleter was closed.
    private long truncateInChunks(Path file, DeletionThrottler throttler) {
        // Otherwise a crash could restore the old name without the truncated data.
        disk.syncDirectory(file.getParent());
        try (var channel = disk.open(file)) {
            long remaining = channel.size();
            for (long chunk = chunkBytes(throttler);
                    remaining > chunk && !closed;
                    chunk = chunkBytes(throttler)) {
                long startNanos = System.nanoTime();
                remaining -= chunk;
                channel.truncate(remaining);
                pause(throttler, chunk, startNanos);
            }
            return remaining;
        } catch (IOException e) {
            throw new UncheckedIOException(e.toString(), e);
        }
    }

    private long chunkBytes(DeletionThrottler throttler) {
        return unthrottled ? DeletionThrottler.CHUNK_BYTES_MAX : throttler.chunkBytes();
    }

    private void pause(DeletionThrottler throttler, long bytes, long startNanos) {
        if (!unthrottled) {
            LockSupport.parkNanos(throttler.pauseNanosAfter(bytes, System.nanoTime() - startNanos));
        }
    }

    /// Deletes a small directory and its files immediately.
    public static void removeTree(Disk disk, Path path) {
        if (disk.isDirectory(path)) {
            disk.list(path).forEach(name -> removeTree(disk, path.resolve(name)));
        }
        disk.delete(path);
    }

    /// Returns true if the file was left by an interrupted deletion or replacement.
    public static boolean isLeftover(String name) {
        return name.endsWith(SegmentNames.DELETED)
                || name.endsWith(SegmentNames.CLEANED)
                || name.endsWith(".tmp");
    }
}
