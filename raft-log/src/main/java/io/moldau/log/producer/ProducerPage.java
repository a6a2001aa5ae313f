package io.moldau.log.producer;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// The state of a few producers with neighbouring IDs, in about 30 bytes each. Immutable, so that a
/// snapshot can be written from it on another thread.
///
/// Apart from its first byte, an entry consists of variable-length integers:
///
/// ```
/// flags and batch count | epoch | last seen | last timestamp - last seen
/// if TRANSACTIONAL: coordinator epoch | first offset of the open transaction
/// each batch, oldest first: offset delta | last sequence, last offset and timestamp, each as the
///   difference from the previous batch
/// ```
final class ProducerPage {
    static final int PRODUCERS_MAX = 64;

    static final ProducerPage EMPTY =
            new ProducerPage(
                    new long[0], new char[1], new byte[0], Long.MAX_VALUE, Long.MIN_VALUE, false);

    /// This object, the headers of its arrays, and its entry in the table.
    private static final int OVERHEAD_BYTES = 168;

    private static final int FIELDS_BYTES_MAX = 40;
    private static final int BATCH_BYTES_MAX = 30;
    private static final int COUNT_MASK = 0x0f;
    private static final int ANY_SEQUENCE = 0x10;
    private static final int TRANSACTIONAL = 0x20;

    private final long[] ids; // Ascending.
    private final char[] starts; // The index in `data` of each entry, and the length of `data`.
    private final byte[] data;

    // The following fields may still reflect removed producers.

    /// When the longest idle producer without an open transaction was last seen.
    final long oldestSeenMs;

    final long newestSeenMs;
    final boolean hasOpenTransaction;

    private ProducerPage(
            long[] ids,
            char[] starts,
            byte[] data,
            long oldestSeenMs,
            long newestSeenMs,
            boolean hasOpenTransaction) {
        this.ids = ids;
        this.starts = starts;
        this.data = data;
        this.oldestSeenMs = oldestSeenMs;
        this.newestSeenMs = newestSeenMs;
        this.hasOpenTransaction = hasOpenTransaction;
    }

    /// @param entries at most [#PRODUCERS_MAX], in ascending order of ID
    static ProducerPage of(List<ProducerEntry> entries) {
        var ids = new long[entries.size()];
        var starts = new char[entries.size() + 1];
        var out = ByteBuffer.allocate(entries.stream().mapToInt(ProducerPage::bytesMax).sum());
        long oldestMs = Long.MAX_VALUE;
        long newestMs = Long.MIN_VALUE;
        boolean hasOpen = false;
        for (int i = 0; i < ids.length; i++) {
            var entry = entries.get(i);
            ids[i] = entry.producerId;
            encode(entry, out);
            starts[i + 1] = (char) out.position();
            oldestMs = entry.isInTransaction() ? oldestMs : Math.min(oldestMs, entry.lastSeenMs);
            newestMs = Math.max(newestMs, entry.lastSeenMs);
            hasOpen |= entry.isInTransaction();
        }
        var data = Arrays.copyOf(out.array(), out.position());
        return new ProducerPage(ids, starts, data, oldestMs, newestMs, hasOpen);
    }

    int size() {
        return ids.length;
    }

    long id(int index) {
        return ids[index];
    }

    long heapBytes() {
        return OVERHEAD_BYTES + (long) ids.length * (Long.BYTES + Character.BYTES) + data.length;
    }

    /// Returns the result of [Arrays#binarySearch].
    int indexOf(long producerId) {
        return Arrays.binarySearch(ids, producerId);
    }

    List<ProducerEntry> entries() {
        return IntStream.range(0, ids.length).mapToObj(this::entry).toList();
    }

    /// Returns a copy with a producer that this page does not have.
    ProducerPage with(ProducerEntry entry) {
        int index = -indexOf(entry.producerId) - 1;
        var encoded = ByteBuffer.allocate(bytesMax(entry));
        encode(entry, encoded);
        int length = encoded.position();
        int at = starts[index];

        var newIds = Arrays.copyOf(ids, ids.length + 1);
        System.arraycopy(ids, index, newIds, index + 1, ids.length - index);
        newIds[index] = entry.producerId;
        var newStarts = Arrays.copyOf(starts, starts.length + 1);
        for (int i = index; i < starts.length; i++) {
            newStarts[i + 1] = (char) (starts[i] + length);
        }
        var newData = Arrays.copyOf(data, data.length + length);
        System.arraycopy(data, at, newData, at + length, data.length - at);
        System.arraycopy(encoded.array(), 0, newData, at, length);
        return new ProducerPage(
                newIds,
                newStarts,
                newData,
                entry.isInTransaction() ? oldestSeenMs : Math.min(oldestSeenMs, entry.lastSeenMs),
                Math.max(newestSeenMs, entry.lastSeenMs),
                hasOpenTransaction || entry.isInTransaction());
    }

    ProducerPage without(int index) {
        int at = starts[index];
        int length = starts[index + 1] - at;
        var newIds = Arrays.copyOf(ids, ids.length - 1);
        System.arraycopy(ids, index + 1, newIds, index, newIds.length - index);
        var newStarts = Arrays.copyOf(starts, starts.length - 1);
        for (int i = index; i < newStarts.length; i++) {
            newStarts[i] = (char) (starts[i + 1] - length);
        }
        var newData = Arrays.copyOf(data, data.length - length);
        System.arraycopy(data, at + length, newData, at, newData.length - at);
        return new ProducerPage(
                newIds, newStarts, newData, oldestSeenMs, newestSeenMs, hasOpenTransaction);
    }

    private static int bytesMax(ProducerEntry entry) {
        return FIELDS_BYTES_MAX + entry.count() * BATCH_BYTES_MAX;
    }

    private static void encode(ProducerEntry entry, ByteBuffer out) {
        boolean transactional = entry.coordinatorEpoch != -1 || entry.currentTxnFirstOffset != -1;
        out.put(
                (byte)
                        (entry.count()
                                | (entry.acceptsAnySequence ? ANY_SEQUENCE : 0)
                                | (transactional ? TRANSACTIONAL : 0)));
        put(out, entry.epoch);
        put(out, entry.lastSeenMs);
        put(out, entry.lastTimestampMs - entry.lastSeenMs);
        if (transactional) {
            put(out, entry.coordinatorEpoch);
            put(out, entry.currentTxnFirstOffset);
        }
        long sequence = 0;
        long offset = 0;
        long timestampMs = entry.lastTimestampMs;
        for (int age = entry.count() - 1; age >= 0; age--) {
            put(out, entry.offsetDelta(age));
            put(out, entry.lastSequence(age) - sequence);
            put(out, entry.lastOffset(age) - offset);
            put(out, entry.timestamp(age) - timestampMs);
            sequence = entry.lastSequence(age);
            offset = entry.lastOffset(age);
            timestampMs = entry.timestamp(age);
        }
    }

    /// Returns a new object, whose changes do not affect this page.
    ProducerEntry entry(int index) {
        var in = ByteBuffer.wrap(data).position(starts[index]);
        int flags = in.get();
        var entry = new ProducerEntry(ids[index], (short) get(in));
        entry.lastSeenMs = get(in);
        long lastTimestampMs = entry.lastSeenMs + get(in);
        if ((flags & TRANSACTIONAL) != 0) {
            entry.coordinatorEpoch = (int) get(in);
            entry.currentTxnFirstOffset = get(in);
        }
        long sequence = 0;
        long offset = 0;
        long timestampMs = lastTimestampMs;
        for (int i = 0; i < (flags & COUNT_MASK); i++) {
            int offsetDelta = (int) get(in);
            sequence += get(in);
            offset += get(in);
            timestampMs += get(in);
            entry.add((int) sequence, offset, offsetDelta, timestampMs);
        }
        entry.lastTimestampMs = lastTimestampMs;
        entry.acceptsAnySequence = (flags & ANY_SEQUENCE) != 0;
        return entry;
    }

    private static void put(ByteBuffer out, long value) {
        long rest = (value << 1) ^ (value >> 63);
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    private static long get(ByteBuffer in) {
        long zigzag = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            zigzag |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
    }
}
