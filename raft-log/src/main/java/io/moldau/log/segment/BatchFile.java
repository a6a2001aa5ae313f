package io.moldau.log.segment;

import io.moldau.env.Disk;
import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An immutable file of whole, valid batches that belongs to no log, with an offset index in
/// memory. It is not synced, and is of no use after a restart. Thread-safe.
///
/// Methods throw [java.io.UncheckedIOException] on a disk error.
public final class BatchFile {
    public static final String EXTENSION = ".chunk";

    private static final int INDEX_INTERVAL_BYTES = 8 * 1024;

    private final PooledFile file;
    private final int sizeBytes;

    /// The batches before `positions[i]` end at or below `offsets[i]`, and the others above it.
    private final long[] offsets;

    private final int[] positions;

    private BatchFile(PooledFile file, ByteBuffer batches) {
        this.file = file;
        this.sizeBytes = batches.limit();
        var ends = new long[sizeBytes / INDEX_INTERVAL_BYTES + 1];
        var starts = new int[ends.length];
        int count = 1;
        for (int at = 0; at < sizeBytes; ) {
            long endOffset = BatchLayout.lastOffset(batches, at) + 1;
            at += (int) BatchLayout.sizeBytes(batches, at);
            if (at - starts[count - 1] >= INDEX_INTERVAL_BYTES) {
                ends[count] = endOffset;
                starts[count++] = at;
            }
        }
        this.offsets = Arrays.copyOf(ends, count);
        this.positions = Arrays.copyOf(starts, count);
    }

    /// Writes the bytes from 0 to the limit of `batches` to a new file.
    ///
    /// @param number names the file
    public static BatchFile write(
            Disk disk, FilePool pool, Path directory, long number, ByteBuffer batches) {
        var written =
                new BatchFile(
                        new PooledFile(disk, pool, directory, number, EXTENSION, ""), batches);
        boolean isComplete = false;
        try {
            written.file.create();
            written.file.write(batches.duplicate().position(0), 0);
            isComplete = true;
            return written;
        } finally {
            if (!isComplete) {
                written.delete();
            }
        }
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /// Returns the position of the first batch that ends above `offset`, or the file's size.
    public int positionOf(long offset) {
        int entry = floor(Arrays.binarySearch(offsets, offset));
        if (offsets[entry] == offset) {
            return positions[entry];
        }
        var batches = batchesFrom(positions[entry]);
        while (batches.next()) {
            if (batches.lastOffset() >= offset) {
                return (int) batches.position();
            }
        }
        if (batches.error() != null) {
            throw corruptionError(batches, offset);
        }
        return sizeBytes;
    }

    /// Returns at most `maxBytes` of batches from `from` to `to`, but at least the whole first
    /// batch. The last batch may be partial. Returns null if the positions are equal.
    public @Nullable FileSlice read(int from, int to, int maxBytes) {
        if (to - from <= maxBytes) {
            return to > from ? slice(from, to - from) : null;
        }
        int boundary = positions[floor(Arrays.binarySearch(positions, from + maxBytes))];
        if (boundary - from > maxBytes / 2) {
            return slice(from, boundary - from);
        }
        var batches = batchesFrom(from);
        if (!batches.next()) {
            throw corruptionError(batches, -1);
        }
        return slice(from, Math.max(maxBytes, batches.sizeBytes()));
    }

    private static int floor(int searchResult) {
        return searchResult >= 0 ? searchResult : Math.max(0, -searchResult - 2);
    }

    /// See [Segment#batchesFrom].
    public BatchScanner batchesFrom(int position) {
        return new BatchScanner(file, ScratchBuffers.forLookup(), position, sizeBytes, false);
    }

    /// Returns the exception for an invalid batch that `scanner` has found.
    public CorruptLogException corruptionError(BatchScanner scanner, long offset) {
        return new CorruptLogException(
                new LogCorruption(
                        file.path(),
                        scanner.position(),
                        offset,
                        -1,
                        String.valueOf(scanner.error())));
    }

    public FileSlice slice(int position, int length) {
        var open = file.acquire();
        try {
            return open.slice(position, length);
        } finally {
            open.release();
        }
    }

    /// Reads from the start of the file until `target` is full or the file ends.
    public void readInto(ByteBuffer target) {
        file.read(target, 0);
    }

    /// Deletes the file. Its slices stay readable until they are released.
    public void delete() {
        file.abandon();
        file.remove();
    }
}
