package io.moldau.chaos.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/// The keys of a history, in the order of their first occurrence.
final class KeyTable {
    private final LongMap places = new LongMap();
    private final List<KeyRecords> keys = new ArrayList<>();

    KeyRecords of(long key) {
        return keys.get(place(key));
    }

    /// Returns the dense, zero-based index of a key, and adds the key if it is new.
    int place(long key) {
        long place = places.get(key);
        if (place != LongMap.ABSENT) {
            return (int) place;
        }
        keys.add(new KeyRecords(key));
        places.put(key, keys.size() - 1L);
        return keys.size() - 1;
    }

    /// Returns the key with the given index.
    KeyRecords at(int place) {
        return keys.get(place);
    }

    Collection<KeyRecords> all() {
        return Collections.unmodifiableList(keys);
    }
}
