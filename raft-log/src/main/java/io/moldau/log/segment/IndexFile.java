package io.moldau.log.segment;

import io.moldau.env.Invariant;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// An append-only file of fixed-size index entries.
///
/// New entries are buffered in memory and written in groups. The file is read in 4 KB windows, and
/// the last window is cached for sequential lookups. An unused index holds no memory.
///
/// Losing the buffered entries is harmless, because recovery rebuilds the index of the last
/// segment.
final class IndexFile {
    private static final int WINDOW_BYTES = 4096;
    private static final int PENDING_ENTRIES_INITIAL = 2;
    private static final int PENDING_ENTRIES_MAX = 128;
    private static final int UNKNOWN = -1;
    private static final int INTERPOLATIONS_MAX = 3;

    /// Returns the sort key of an entry.
    interface Keys {
        long at(int index);
    }

    private final PooledFile file;
    private final int entryBytes;
    private int stored = UNKNOWN;
    private boolean hasPartialEntry;
    private boolean isNew;
    private @Nullable ByteBuffer pending;
    private @Nullable ByteBuffer window;
    private int windowFirst;
    private int windowCount;
    private boolean firstKeyCached;
    private long firstKey;
    private int lastKeyIndex = UNKNOWN;
    private long lastKey;

    IndexFile(PooledFile file, int entryBytes) {
        this.file = file;
        this.entryBytes = entryBytes;
    }

    /// Returns an index with the present entries, which another thread may read.
    IndexFile copy() {
        var copy = new IndexFile(file, entryBytes);
        copy.stored = stored;
        copy.hasPartialEntry = hasPartialEntry;
        copy.isNew = isNew;
        if (pending != null) {
            copy.pending = ByteBuffer.allocate(pending.position()).put(pending.duplicate().flip());
        }
        return copy;
    }

    PooledFile file() {
        return file;
    }

    int count() {
        return storedCount() + pendingCount();
    }

    /// Returns true if the file exists or is new, and its size is a multiple of the entry size.
    boolean isWellFormed() {
        storedCount();
        return !hasPartialEntry && (isNew || stored > 0 || file.exists());
    }

    /// Starts a new, empty index and deletes any existing file.
    void initEmpty() {
        reset();
        file.remove();
        stored = 0;
        isNew = true;
    }

    /// Returns a buffer with space for one more entry at its position. The caller writes the entry.
    ByteBuffer append() {
        reserve(1);
        return pending;
    }

    /// Ensures that the next `count` entries are appended without I/O.
    void reserve(int count) {
        Invariant.check(count <= PENDING_ENTRIES_MAX, "too many index entries to reserve");
        storedCount();
        if (pending == null) {
            pending = ByteBuffer.allocate(PENDING_ENTRIES_INITIAL * entryBytes);
        }
        while (pending.remaining() < count * entryBytes) {
            growOrStore();
        }
    }

    private void growOrStore() {
        if (pending.capacity() >= PENDING_ENTRIES_MAX * entryBytes) {
            store();
            return;
        }
        var larger = ByteBuffer.allocate(pending.capacity() * 4);
        pending = larger.put(pending.flip());
    }

    /// Loads entry `index` and returns its position in [#buffer(int)].
    int locate(int index) {
        if (index >= storedCount()) {
            return (index - stored) * entryBytes;
        }
        if (window == null || index < windowFirst || index >= windowFirst + windowCount) {
            load(index);
        }
        return (index - windowFirst) * entryBytes;
    }

    /// Returns the buffer that holds entry `index`. Call [#locate] with the same index first.
    ByteBuffer buffer(int index) {
        return index >= stored ? pending : window;
    }

    /// Returns the last entry whose key is at most `key`, or -1 if there is none.
    ///
    /// Uses interpolation search first. Keys usually increase evenly, so an estimate hits the right
    /// window or its neighbor, whereas a binary search would read several windows.
    int floor(long key, Keys keys) {
        int low = 0;
        int high = count() - 1;
        if (high < 0 || key < firstKey(keys)) {
            return -1;
        }
        if (key >= lastKey(keys, high)) {
            return high;
        }
        long lowKey = firstKey;
        long highKey = lastKey;
        for (int i = 0; i < INTERPOLATIONS_MAX && high - low > 1; i++) {
            double fraction = (double) (key - lowKey) / (highKey - lowKey);
            int guess = Math.clamp(low + (long) ((high - low) * fraction), low, high - 1);
            locate(guess);
            int from = Math.max(low, guess >= stored ? stored : windowFirst);
            int to = guess >= stored ? high : Math.min(high, windowFirst + windowCount - 1);
            if (keys.at(from) > key) {
                high = from;
                highKey = keys.at(from);
            } else if (keys.at(to) <= key) {
                low = to;
                lowKey = keys.at(to);
            } else {
                low = from;
                high = to;
                break;
            }
        }
        while (high - low > 1) {
            int middle = (low + high) >>> 1;
            if (keys.at(middle) <= key) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private long firstKey(Keys keys) {
        if (!firstKeyCached) {
            firstKey = keys.at(0);
            firstKeyCached = true;
        }
        return firstKey;
    }

    private long lastKey(Keys keys, int last) {
        if (lastKeyIndex != last) {
            lastKey = keys.at(last);
            lastKeyIndex = last;
        }
        return lastKey;
    }

    private void clearCachedKeys() {
        firstKeyCached = false;
        lastKeyIndex = UNKNOWN;
    }

    private void load(int index) {
        int perWindow = WINDOW_BYTES / entryBytes;
        windowFirst = index / perWindow * perWindow;
        int wanted = Math.min(perWindow, stored - windowFirst) * entryBytes;
        if (window == null || window.capacity() < wanted) {
            window = ByteBuffer.allocate(wanted); // Most indexes have only a few entries.
        }
        window.clear();
        int bytes = file.read(window, (long) windowFirst * entryBytes);
        windowCount = Math.min(bytes / entryBytes, stored - windowFirst);
        if (index >= windowFirst + windowCount) { // The file was truncated externally.
            windowCount = 0;
            throw new IllegalStateException(
                    "%s is truncated: entry %s of %s is missing"
                            .formatted(file.path(), index, stored));
        }
    }

    /// Frees the cached window when no further lookups are expected soon.
    void releaseWindow() {
        window = null;
        windowCount = 0;
    }

    /// Writes the buffered entries.
    void store() {
        storedCount();
        if (pendingCount() == 0) {
            return;
        }
        if (stored == 0) {
            file.create();
        }
        int bytes = pending.position();
        Invariant.check(bytes % entryBytes == 0, "cannot write a partial index entry");
        file.write(pending.duplicate().flip(), (long) stored * entryBytes);
        // Update the count only after the write, so that a failed write is retried.
        stored += bytes / entryBytes;
        pending.clear();
    }

    /// Writes the buffered entries and frees all memory. Creates the file even if it is empty, as
    /// Kafka does.
    void seal() {
        store();
        file.create();
        pending = null;
        releaseWindow();
    }

    /// Truncates the index to its first `entries` entries.
    void truncateTo(int entries) {
        Invariant.check(
                0 <= entries && entries <= count(),
                "cannot truncate an index with %s entries to %s",
                count(),
                entries);
        clearCachedKeys();
        int wasStored = storedCount();
        if (entries >= wasStored && !hasPartialEntry) {
            if (pending != null) {
                pending.position((entries - wasStored) * entryBytes);
            }
            return;
        }
        pending = null;
        releaseWindow();
        stored = Math.min(entries, wasStored);
        hasPartialEntry = false;
        if (file.exists()) {
            file.truncate((long) stored * entryBytes);
        }
    }

    /// Discards all cached state and buffered entries.
    void reset() {
        clearCachedKeys();
        stored = UNKNOWN;
        hasPartialEntry = false;
        isNew = false;
        pending = null;
        releaseWindow();
    }

    /// Returns the number of entries in the file.
    int storedCount() {
        if (stored == UNKNOWN) {
            long bytes = file.sizeOnDisk();
            stored = (int) (bytes / entryBytes);
            hasPartialEntry = bytes % entryBytes != 0;
        }
        return stored;
    }

    private int pendingCount() {
        return pending == null ? 0 : pending.position() / entryBytes;
    }
}
