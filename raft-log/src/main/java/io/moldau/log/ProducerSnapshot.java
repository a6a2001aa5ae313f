package io.moldau.log;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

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
    private static final int TAG = 0x4d4c4431;

    private ProducerSnapshot() {}

    /// @param content the result of [#encode]
    static void write(Disk disk, Path file, ByteBuffer content) {
        AtomicFile.replace(disk, file, content, false);
    }

    /// Returns the entries, or empty if the file is corrupt or has an unknown version.
    static Optional<List<ProducerEntry>> read(Disk disk, Path file) {
        return decode(AtomicFile.read(disk, file));
    }

    /// Returns the producers with an open transaction, or empty if the content is corrupt or has an
    /// unknown version.
    public static Optional<List<ProducerView>> openTransactions(ByteBuffer content) {
        return decode(content)
                .map(entries ->
                        entries.stream()
                                .filter(entry -> entry.currentTxnFirstOffset >= 0)
                                .map(ProducerEntry::view)
                                .toList());
    }

    static ByteBuffer encode(Collection<ProducerEntry> entries) {
        int bytes = ENTRIES_AT + 2 * Integer.BYTES;
        for (var entry : entries) {
            bytes += ENTRY_BYTES + 1 + Math.max(0, entry.count() - 1) * OLDER_BATCH_BYTES;
        }
        var out = ByteBuffer.allocate(bytes);
        out.putShort(VERSION).putInt(0).putInt(entries.size());
        for (var entry : entries) {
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
        if (!entries.isEmpty()) {
            out.putInt(TAG);
            entries.forEach(entry -> encodeOlder(out, entry));
        }
        out.flip();
        return out.putInt(CRC_AT, crcOf(out));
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

    static Optional<List<ProducerEntry>> decode(ByteBuffer in) {
        if (in.remaining() < ENTRIES_AT + Integer.BYTES
                || in.getShort(0) != VERSION
                || in.getInt(CRC_AT) != crcOf(in)) {
            return Optional.empty();
        }
        try {
            return Optional.of(decodeEntries(in.slice(ENTRIES_AT, in.limit() - ENTRIES_AT)));
        } catch (BufferUnderflowException _) { // The CRC is valid but a count is wrong.
            return Optional.empty();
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

    private static List<ProducerEntry> decodeEntries(ByteBuffer in) {
        int count = in.getInt();
        var entries = new ArrayList<ProducerEntry>();
        var newest = new ArrayList<Batch>();
        for (int i = 0; i < count; i++) {
            var entry = new ProducerEntry(in.getLong(), in.getShort());
            var batch = Batch.read(in);
            entry.lastTimestampMs = batch.timestampMs();
            newest.add(batch);
            entry.coordinatorEpoch = in.getInt();
            entry.currentTxnFirstOffset = in.getLong();
            entries.add(entry);
        }
        boolean hasOlderBatches = in.remaining() >= Integer.BYTES && in.getInt() == TAG;
        for (int i = 0; i < count; i++) {
            if (hasOlderBatches) {
                decodeOlder(in, entries.get(i));
            }
            if (newest.get(i).lastSequence() >= 0) {
                newest.get(i).addTo(entries.get(i));
            }
        }
        return entries;
    }

    private static void decodeOlder(ByteBuffer in, ProducerEntry entry) {
        int count = in.get();
        entry.acceptsAnySequence = count < 0;
        var older = new ArrayList<Batch>();
        for (int i = 0; i < count; i++) {
            older.add(Batch.read(in));
        }
        older.reversed().forEach(batch -> batch.addTo(entry));
    }

    private static int crcOf(ByteBuffer file) {
        var crc = new CRC32C();
        crc.update(file.slice(ENTRIES_AT, file.limit() - ENTRIES_AT));
        return (int) crc.getValue();
    }
}
