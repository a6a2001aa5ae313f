package io.moldau.broker.tiering.read;

import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.env.Disk;
import io.moldau.env.RepetitionLimiter;
import io.moldau.log.segment.BatchFile;
import io.moldau.log.segment.FilePool;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Downloads chunks into the files of the cache directory. Blocks. Thread-safe.
public final class ChunkFiles implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ChunkFiles.class);
    private static final int OPEN_FILES_MAX = 128;

    private final SegmentReader reader;
    private final ChunkBuffers buffers;
    private final Disk disk;
    private final Path directory;
    private final FilePool pool = new FilePool(OPEN_FILES_MAX, _ -> {});
    private final AtomicLong nextNumber = new AtomicLong();
    private boolean isCleared;

    public ChunkFiles(SegmentReader reader, ChunkBuffers buffers, Disk disk, Path directory) {
        this.reader = reader;
        this.buffers = buffers;
        this.disk = disk;
        this.directory = directory;
    }

    /// Deletes the chunks that an earlier process has left, and no other files.
    public synchronized void clear() {
        if (!isCleared) {
            for (var name : disk.list(directory)) {
                if (SegmentNames.parse(name, BatchFile.EXTENSION) >= 0) {
                    disk.delete(directory.resolve(name));
                }
            }
            isCleared = true;
        }
    }

    BatchFile download(ChunkLocation location) throws IOException {
        var bytes = buffers.acquire(location.chunk().getSizeBytes());
        try {
            reader.readChunk(location.log(), location.segment(), location.chunk(), bytes);
            clear();
            disk.createDirectories(directory);
            return BatchFile.write(disk, pool, directory, nextNumber.getAndIncrement(), bytes);
        } catch (UncheckedIOException e) {
            throw new IOException(
                    "The cache of remote records in %s cannot be written (%s). Repair that disk, or set remote.storage.cache.dir"
                            .formatted(directory, e.getCause()),
                    e);
        } finally {
            buffers.release(bytes);
        }
    }

    /// Reads the file again, which also loads it into the page cache.
    boolean isIntact(BatchFile file, ChunkLocation location) {
        var bytes = buffers.acquire(file.sizeBytes());
        try {
            file.readInto(bytes);
            return !bytes.hasRemaining() && ChunkBuffers.crcOf(bytes) == location.chunk().getCrc();
        } catch (UncheckedIOException _) {
            return false;
        } finally {
            buffers.release(bytes);
        }
    }

    void delete(BatchFile file) {
        try {
            file.delete();
        } catch (UncheckedIOException e) {
            RepetitionLimiter.atWarn(LOGGER, "failed to delete a cached chunk", "delete")
                    .setCause(e)
                    .log();
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
