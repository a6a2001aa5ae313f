package io.moldau.env.sim;

import io.moldau.env.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// A simulated file, with its cached content and its durable content.
final class SimFile {
    private static final int SECTOR_BYTES = 512;

    /// A write or truncation that is not durable yet.
    ///
    /// @param bytes null for a truncation to `position`
    /// @param persistedAt where the bytes are persisted: `position` unless the write is
    ///   misdirected, or -1 if it is lost
    @SuppressWarnings("ArrayRecordComponent") // Never compared or shared.
    private record Change(int position, byte @Nullable [] bytes, int persistedAt) {
        int end() {
            return bytes == null ? position : position + bytes.length;
        }
    }

    /// A byte array that grows geometrically, so that most appends do not copy it.
    private static final class Content {
        byte[] bytes;
        int size;

        Content(byte[] bytes, int size) {
            this.bytes = bytes;
            this.size = size;
        }

        Content copy() {
            return new Content(Arrays.copyOf(bytes, size), size);
        }

        void resize(int newSize) {
            if (newSize > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(newSize, 2 * bytes.length));
            }
            if (newSize < size) {
                Arrays.fill(bytes, newSize, size, (byte) 0);
            }
            size = newSize;
        }

        void apply(Change change) {
            if (change.bytes() == null) {
                resize(Math.min(size, change.position()));
                return;
            }
            resize(Math.max(size, change.end()));
            if (change.persistedAt() >= 0) {
                int count = Math.min(change.bytes().length, size - change.persistedAt());
                System.arraycopy(
                        change.bytes(), 0, bytes, change.persistedAt(), Math.max(0, count));
            }
        }
    }

    private Content content = new Content(new byte[64], 0);
    private Content durable = new Content(new byte[0], 0);
    private final List<Change> unsynced = new ArrayList<>();

    /// Returns a durable copy of the cached content.
    SimFile copy() {
        var copy = new SimFile();
        copy.content = content.copy();
        copy.durable = content.copy();
        return copy;
    }

    int size() {
        return content.size;
    }

    int read(ByteBuffer target, long position, int countMax) {
        if (position >= content.size) {
            return -1;
        }
        int count = Math.min(Math.min(target.remaining(), countMax), content.size - (int) position);
        target.put(content.bytes, (int) position, count);
        return count;
    }

    /// Writes `count` bytes from the source.
    ///
    /// @param persistedAt see [Change]
    void write(ByteBuffer source, long position, int count, int persistedAt) {
        var bytes = new byte[count];
        source.get(bytes);
        content.apply(new Change((int) position, bytes, (int) position));
        unsynced.add(new Change((int) position, bytes, persistedAt));
    }

    void truncate(long size) {
        if (size < content.size) {
            var change = new Change((int) size, null, 0);
            content.apply(change);
            unsynced.add(change);
        }
    }

    void force() {
        unsynced.forEach(durable::apply);
        unsynced.clear();
    }

    /// Fails a sync. The affected pages are marked clean, whether or not they were persisted.
    void failSync(Random random) throws IOException {
        unsynced.removeIf(change -> {
            if (random.nextBoolean()) {
                durable.apply(change);
            }
            return true;
        });
        throw SystemError.INPUT_OUTPUT.exception();
    }

    /// Drops the cached content unless it is dirty, so that reads return the durable content.
    void evict() {
        if (unsynced.isEmpty()) {
            content = durable.copy();
        }
    }

    /// Corrupts the durable content, and the cached content too, so that a test sees it
    /// immediately.
    void flip(long position, int mask) {
        content.bytes[(int) position] ^= (byte) mask;
        if (position < durable.size) {
            durable.bytes[(int) position] ^= (byte) mask;
        }
    }

    /// Persists some of the unsynced changes, and possibly parts of others.
    void crash(Random random, boolean reordered, boolean tornSectors) {
        int kept = random.nextInt(unsynced.size() + 1);
        boolean prefix = !reordered || random.nextInt(3) == 0;
        for (int i = 0; i < unsynced.size(); i++) {
            var change = unsynced.get(i);
            if (prefix ? i < kept : random.nextBoolean()) {
                durable.apply(change);
            } else if (change.bytes() != null && random.nextBoolean()) {
                tear(change, random, tornSectors);
            }
            if (prefix && i == kept) {
                break;
            }
        }
        content = durable.copy();
        unsynced.clear();
    }

    /// Persists part of a write. The rest of its range holds zeros or the previous content, or is
    /// missing.
    private void tear(Change change, Random random, boolean tornSectors) {
        int length = change.bytes().length;
        if (!tornSectors) {
            int prefixBytes = random.nextInt(length + 1);
            apply(change, 0, prefixBytes);
            if (random.nextBoolean()) {
                durable.resize(Math.max(durable.size, change.end()));
            }
            return;
        }
        if (random.nextBoolean()) {
            durable.resize(Math.max(durable.size, change.end()));
        }
        for (int from = 0; from < length; ) {
            int boundary = SECTOR_BYTES - (change.position() + from) % SECTOR_BYTES;
            int until = Math.min(length, from + boundary);
            if (random.nextBoolean()) {
                apply(change, from, until);
            }
            from = until;
        }
    }

    private void apply(Change change, int from, int until) {
        if (from < until) {
            int at = change.position() + from;
            durable.apply(new Change(at, Arrays.copyOfRange(change.bytes(), from, until), at));
        }
    }
}
