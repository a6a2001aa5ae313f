package io.moldau.chaos.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/// The keys of a history, in the order of their first occurrence.
final class KeyTable {
    private final LongMap indexes = new LongMap();
    private final List<KeyRecords> keys = new ArrayList<>();

    KeyRecords of(long key) {
        return keys.get(indexOf(key));
    }

    /// Returns the dense, zero-based index of a key, and adds the key if it is new.
    int indexOf(long key) {
        long index = indexes.get(key);
        if (index != LongMap.ABSENT) {
            return (int) index;
        }
        keys.add(new KeyRecords(key));
        indexes.put(key, keys.size() - 1L);
        return keys.size() - 1;
    }

    /// Returns the key with the given index.
    KeyRecords at(int index) {
        return keys.get(index);
    }

    Collection<KeyRecords> all() {
        return Collections.unmodifiableList(keys);
    }
}
