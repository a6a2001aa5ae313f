package io.moldau.chaos.check;

import java.util.Arrays;
import java.util.List;

/// A hash map from primitive longs to primitive longs, with open addressing and a load factor of at
/// most 0.5.
final class LongMap {
    static final long ABSENT = Long.MIN_VALUE;

    private long[] keys = new long[8];
    private long[] values = absent(8);
    private int size;

    /// Returns the value, or [#ABSENT] if there is none.
    long get(long key) {
        return values[slot(key)];
    }

    /// @param value any value except [#ABSENT]; individual entries cannot be removed
    void put(long key, long value) {
        int slot = slot(key);
        if (values[slot] == ABSENT) {
            size++;
        }
        keys[slot] = key;
        values[slot] = value;
        if (size * 2 > keys.length) {
            grow();
        }
    }

    LongMap copy() {
        var copy = new LongMap();
        copy.keys = keys.clone();
        copy.values = values.clone();
        copy.size = size;
        return copy;
    }

    /// Returns a new map with the entries of the given keys.
    LongMap select(List<Long> selectedKeys) {
        var selection = new LongMap();
        for (long key : selectedKeys) {
            if (get(key) != ABSENT) {
                selection.put(key, get(key));
            }
        }
        return selection;
    }

    void clear() {
        Arrays.fill(values, ABSENT);
        size = 0;
    }

    private void grow() {
        var oldKeys = keys;
        var oldValues = values;
        keys = new long[oldKeys.length * 2];
        values = absent(keys.length);
        size = 0;
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldValues[i] != ABSENT) {
                put(oldKeys[i], oldValues[i]);
            }
        }
    }

    /// Returns the slot that holds `key`, or the free slot in which it would be inserted.
    private int slot(long key) {
        int mask = keys.length - 1;
        int slot = (int) ((key * 0x9E37_79B9_7F4A_7C15L) >>> 32) & mask;
        while (values[slot] != ABSENT && keys[slot] != key) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private static long[] absent(int length) {
        var values = new long[length];
        Arrays.fill(values, ABSENT);
        return values;
    }
}
