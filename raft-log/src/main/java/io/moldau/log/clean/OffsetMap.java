package io.moldau.log.clean;

/// A fixed-size map from the [KeyHash] of a key to its last offset, without an object per entry.
///
/// ```
/// slot: hash, low i64 | hash, high i64 | last offset + 1 i64     (24 bytes; all zero when free)
/// ```
///
/// Uses open addressing with linear probing, so a probe sequence usually spans one or two cache
/// lines. The load factor should not exceed 0.9, above which probe sequences get long. Not
/// thread-safe.
final class OffsetMap {
    static final int SLOT_BYTES = 24;

    private static final int SLOT_LONGS = 3;
    private static final int SLOTS_MAX = Integer.MAX_VALUE / SLOT_LONGS - 8;

    private final long[] slots;
    private final int slotCount;
    private final int entriesMax;
    private int entries;
    private long lastOffset = -1;
    private long replacedOffset = -1;
    long prefetchSink; // Never read; keeps the JIT compiler from removing the prefetch loads.

    /// @param expectedEntries the number of keys to make space for, unless `bytesMax` is reached
    ///   first
    /// @param bytesMax the maximum size of the map
    /// @param loadFactor the maximum fraction of occupied slots
    OffsetMap(long expectedEntries, long bytesMax, double loadFactor) {
        long wanted = (long) (expectedEntries / loadFactor) + 2;
        long slotsWithinLimit = Math.max(2, bytesMax / SLOT_BYTES);
        slotCount = (int) Math.min(Math.min(wanted, slotsWithinLimit), SLOTS_MAX);
        slots = new long[slotCount * SLOT_LONGS];
        entriesMax = Math.clamp((long) (slotCount * loadFactor), 1, slotCount - 1);
    }

    /// Prefetches the slots of all keys in the chunk. Otherwise each lookup would wait for its own
    /// cache miss, which dominates the cost in a map of many megabytes.
    void prefetch(KeyHashChunk keys) {
        long seen = 0;
        for (int i = 0; i < keys.count(); i++) {
            seen |= slots[initialSlot(keys.low(i)) * SLOT_LONGS + 2];
        }
        prefetchSink = seen;
    }

    /// Maps a key to `offset`, which must be higher than all earlier offsets. Returns false if the
    /// key is new and the map is full.
    boolean put(long low, long high, long offset) {
        int slot = find(low, high);
        if (slots[slot + 2] == 0) {
            if (entries == entriesMax) {
                return false;
            }
            entries++;
            slots[slot] = low;
            slots[slot + 1] = high;
        }
        replacedOffset = slots[slot + 2] - 1;
        slots[slot + 2] = offset + 1;
        lastOffset = offset;
        return true;
    }

    /// Returns the offset that the last successful [#put] has replaced, or -1 if its key was new.
    long replacedOffset() {
        return replacedOffset;
    }

    /// Returns the last offset of a key, or -1 if the key is absent.
    long get(long low, long high) {
        return slots[find(low, high) + 2] - 1;
    }

    /// Returns the array index of the key's slot, or of the free slot that it would use.
    private int find(long low, long high) {
        int index = initialSlot(low);
        while (true) {
            int slot = index * SLOT_LONGS;
            if (slots[slot + 2] == 0 || (slots[slot] == low && slots[slot + 1] == high)) {
                return slot;
            }
            index = index + 1 == slotCount ? 0 : index + 1;
        }
    }

    /// Maps the hash to a slot with the upper half of a product, which works for any slot count.
    private int initialSlot(long low) {
        return (int) Math.unsignedMultiplyHigh(low, slotCount);
    }

    /// Records that the map covers all offsets up to `offset`, including those without a key.
    void advanceLastOffset(long offset) {
        lastOffset = offset;
    }

    int size() {
        return entries;
    }

    /// Returns the last offset that the map covers, or -1 if it covers none.
    long lastOffset() {
        return lastOffset;
    }

    long sizeBytes() {
        return (long) slotCount * SLOT_BYTES;
    }
}
