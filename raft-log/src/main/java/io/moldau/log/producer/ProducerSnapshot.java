package io.moldau.log.producer;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A snapshot of a partition's producer state at one offset, in Kafka's file format.
///
/// ```
/// version i16 = 1 | CRC-32C u32 of all that follows | count i32, each:
///   producer id i64 | epoch i16 | last sequence i32 | last offset i64 | offset delta i32
///   timestamp i64 | coordinator epoch i32 | first offset of the open transaction i64
/// ```
///
/// Kafka stores only the last batch of each producer, so it loses the older ones at a restart. A
/// client with several batches in flight could then get an out-of-order error although all of them
/// are in the log. Moldau appends the older batches after the entries, where Kafka's reader ignores
/// them:
///
/// ```
/// tag i32 'MLD1' | for each producer in the same order: count i8 (-1 if any sequence may come
///   next), each, newest first:
///   last sequence i32 | last offset i64 | offset delta i32 | timestamp i64
/// ```
public final class ProducerSnapshot {
    private static final short VERSION = 1;
    private static final int CRC_AT = 2;
    private static final int ENTRIES_AT = 6;
    private static final int ENTRY_BYTES = 46;
    private static final int OLDER_BATCH_BYTES = 24;
    private static final int HEADER_BYTES = ENTRIES_AT + Integer.BYTES;
    private static final int PRODUCER_BYTES_MAX =
            ENTRY_BYTES + 1 + (ProducerEntry.BATCHES_MAX - 1) * OLDER_BATCH_BYTES;
    private static final int TAG = 0x4d4c4431;

    /// Files are written and read in parts of this size, whatever the number of producers.
    private static final int CHUNK_BYTES = 64 << 10;

    private ProducerSnapshot() {}

    /// @param durable see [AtomicFile#replace]
    public static void write(
            Disk disk, Path file, Collection<ProducerEntry> entries, boolean durable) {
        long bytesMax = HEADER_BYTES + Integer.BYTES + (long) entries.size() * PRODUCER_BYTES_MAX;
        if (bytesMax <= CHUNK_BYTES) {
            AtomicFile.replace(disk, file, encode(entries), durable);
        } else {
            AtomicFile.replace(disk, file, channel -> writeInChunks(channel, entries), durable);
        }
    }

    private static void writeInChunks(FileChannel channel, Collection<ProducerEntry> entries)
            throws IOException {
        var crc = new CRC32C();
        var out = ByteBuffer.allocate(CHUNK_BYTES).putInt(entries.size());
        long position = ENTRIES_AT;
        for (boolean isOlder : new boolean[] {false, true}) {
            for (var entry : entries) {
                if (isOlder) {
                    encodeOlder(out, entry);
                } else {
                    encodeNewest(out, entry);
                }
                if (out.remaining() < PRODUCER_BYTES_MAX) {
                    position = drain(out, crc, channel, position);
                }
            }
            if (!isOlder) {
                out.putInt(TAG);
            }
        }
        drain(out, crc, channel, position);
        AtomicFile.writeFully(
                channel, out.putShort(VERSION).putInt((int) crc.getValue()).flip(), 0);
    }

    /// Empties `out`, and returns the position after its content.
    private static long drain(ByteBuffer out, CRC32C crc, FileChannel channel, long position)
            throws IOException {
        long end = position + out.position();
        crc.update(out.flip().duplicate());
        AtomicFile.writeFully(channel, out, position);
        out.clear();
        return end;
    }

    /// Returns the producers, or empty if the file is corrupt or has an unknown version.
    ///
    /// @param nowMs the time at which they count as last seen
    public static Optional<ProducerTable> read(Disk disk, Path file, long nowMs) {
        if (!disk.exists(file)) {
            return Optional.empty();
        }
        var table = new ProducerTable();
        Consumer<ProducerEntry> restore = entry -> table.restore(entry, nowMs);
        try (var channel = disk.open(file)) {
            long size = channel.size();
            LongFunction<ByteBuffer> content = at -> readChunk(channel, file, at, size);
            boolean isValid =
                    size <= CHUNK_BYTES
                            ? decode(content.apply(0), restore)
                            : decode(content, size, restore);
            return isValid ? Optional.of(table) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    private static ByteBuffer readChunk(FileChannel channel, Path file, long at, long size) {
        var chunk = ByteBuffer.allocate(Math.clamp(size - at, 0, CHUNK_BYTES));
        try {
            while (chunk.hasRemaining() && channel.read(chunk, at + chunk.position()) >= 0) {
                // Read until the buffer is full or the file ends.
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
        return chunk.flip();
    }

    /// Returns the producers with an open transaction, or empty if the content is corrupt or has an
    /// unknown version.
    public static Optional<List<ProducerView>> openTransactions(ByteBuffer content) {
        var open = new ArrayList<ProducerView>();
        boolean isValid =
                decode(
                        content,
                        entry -> {
                            if (entry.isInTransaction()) {
                                open.add(entry.view());
                            }
                        });
        return isValid ? Optional.of(open) : Optional.empty();
    }

    public static ByteBuffer encode(Collection<ProducerEntry> entries) {
        int bytes = HEADER_BYTES + Integer.BYTES;
        for (var entry : entries) {
            bytes += ENTRY_BYTES + 1 + Math.max(0, entry.count() - 1) * OLDER_BATCH_BYTES;
        }
        var out = ByteBuffer.allocate(bytes);
        out.putShort(VERSION).putInt(0).putInt(entries.size());
        entries.forEach(entry -> encodeNewest(out, entry));
        if (!entries.isEmpty()) {
            out.putInt(TAG);
            entries.forEach(entry -> encodeOlder(out, entry));
        }
        out.flip();
        return out.putInt(CRC_AT, crcOf(contentOf(out)));
    }

    private static void encodeNewest(ByteBuffer out, ProducerEntry entry) {
        boolean hasBatch = entry.count() > 0;
        out.putLong(entry.producerId)
                .putShort(entry.epoch)
                .putInt(entry.lastSequence())
                .putLong(hasBatch ? entry.lastOffset(0) : -1)
                .putInt(hasBatch ? entry.offsetDelta(0) : 0)
                .putLong(entry.lastTimestampMs)
                .putInt(entry.coordinatorEpoch)
                .putLong(entry.currentTxnFirstOffset);
    }

    private static void encodeOlder(ByteBuffer out, ProducerEntry entry) {
        out.put((byte) (entry.acceptsAnySequence ? -1 : Math.max(0, entry.count() - 1)));
        for (int age = 1; age < entry.count(); age++) {
            out.putInt(entry.lastSequence(age))
                    .putLong(entry.lastOffset(age))
                    .putInt(entry.offsetDelta(age))
                    .putLong(entry.timestamp(age));
        }
    }

    /// Returns false if the content is corrupt or has an unknown version. The entries that `action`
    /// has received must then be discarded.
    public static boolean decode(ByteBuffer in, Consumer<ProducerEntry> action) {
        return decode(contentOf(in), in.limit(), action);
    }

    private static LongFunction<ByteBuffer> contentOf(ByteBuffer file) {
        return at -> file.duplicate().position((int) Math.min(at, file.limit())).slice();
    }

    /// @param content returns some of the bytes from a position, and none at the end
    private static boolean decode(
            LongFunction<ByteBuffer> content, long size, Consumer<ProducerEntry> action) {
        var newest = new Cursor(content, 0);
        try {
            var header = newest.next(HEADER_BYTES);
            if (header.getShort() != VERSION || header.getInt() != crcOf(content)) {
                return false;
            }
            int count = Math.max(0, header.getInt());
            long olderAt = HEADER_BYTES + (long) count * ENTRY_BYTES;
            var older = new Cursor(content, olderAt);
            boolean hasOlderBatches =
                    size - olderAt >= Integer.BYTES && older.next(Integer.BYTES).getInt() == TAG;
            for (int i = 0; i < count; i++) {
                action.accept(
                        decodeEntry(newest.next(ENTRY_BYTES), hasOlderBatches ? older : null));
            }
            return true;
        } catch (BufferUnderflowException _) { // The file is too short, or a count is wrong.
            return false;
        }
    }

    /// Reads a snapshot sequentially from a position.
    private static final class Cursor {
        private final LongFunction<ByteBuffer> content;
        private long chunkAt;
        private ByteBuffer chunk = ByteBuffer.allocate(0);

        Cursor(LongFunction<ByteBuffer> content, long position) {
            this.content = content;
            this.chunkAt = position;
        }

        /// Returns a buffer with at least the next `bytes`, unless the snapshot ends earlier.
        ByteBuffer next(int bytes) {
            if (chunk.remaining() < bytes) {
                chunkAt += chunk.position();
                chunk = content.apply(chunkAt);
            }
            return chunk;
        }
    }

    private record Batch(int lastSequence, long lastOffset, int offsetDelta, long timestampMs) {
        static Batch read(ByteBuffer in) {
            return new Batch(in.getInt(), in.getLong(), in.getInt(), in.getLong());
        }

        void addTo(ProducerEntry entry) {
            entry.add(lastSequence, lastOffset, offsetDelta, timestampMs);
        }
    }

    private static ProducerEntry decodeEntry(ByteBuffer in, @Nullable Cursor older) {
        var entry = new ProducerEntry(in.getLong(), in.getShort());
        var newest = Batch.read(in);
        entry.lastTimestampMs = newest.timestampMs();
        entry.coordinatorEpoch = in.getInt();
        entry.currentTxnFirstOffset = in.getLong();
        if (older != null) {
            decodeOlder(older, entry);
        }
        if (newest.lastSequence() >= 0) {
            newest.addTo(entry);
        }
        return entry;
    }

    private static void decodeOlder(Cursor in, ProducerEntry entry) {
        int count = in.next(1).get();
        entry.acceptsAnySequence = count < 0;
        var older = new ArrayList<Batch>();
        for (int i = 0; i < count; i++) {
            older.add(Batch.read(in.next(OLDER_BATCH_BYTES)));
        }
        older.reversed().forEach(batch -> batch.addTo(entry));
    }

    private static int crcOf(LongFunction<ByteBuffer> content) {
        var crc = new CRC32C();
        long at = ENTRIES_AT;
        for (var chunk = content.apply(at); chunk.hasRemaining(); chunk = content.apply(at)) {
            at += chunk.remaining();
            crc.update(chunk);
        }
        return (int) crc.getValue();
    }
}
