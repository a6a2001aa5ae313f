package io.moldau.metadata;

import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// An immutable map that keeps only the entries that were written recently.
///
/// It has two generations. Writes go to the newer one. When that is full, it replaces the older
/// one. Thus a write takes constant time, and all nodes drop the same entries.
@NullMarked
public final class RecentEntries<K, V> {
    private final int generationWeightMax;
    private final ToIntFunction<V> weigher;
    private final Generation<K, V> newer;
    private final Generation<K, V> older;

    private record Generation<K, V>(PMap<K, V> entries, int weight) {
        Generation() {
            this(HashTreePMap.empty(), 0);
        }

        Generation<K, V> plus(K key, V value, ToIntFunction<V> weigher) {
            var before = entries.get(key);
            int replaced = before == null ? 0 : weigher.applyAsInt(before);
            return new Generation<>(
                    entries.plus(key, value), weight - replaced + weigher.applyAsInt(value));
        }

        Generation<K, V> minus(K key, ToIntFunction<V> weigher) {
            var before = entries.get(key);
            return before == null
                    ? this
                    : new Generation<>(entries.minus(key), weight - weigher.applyAsInt(before));
        }
    }

    RecentEntries(int generationWeightMax, ToIntFunction<V> weigher) {
        this(generationWeightMax, weigher, new Generation<>(), new Generation<>());
    }

    private RecentEntries(
            int generationWeightMax,
            ToIntFunction<V> weigher,
            Generation<K, V> newer,
            Generation<K, V> older) {
        this.generationWeightMax = generationWeightMax;
        this.weigher = weigher;
        this.newer = newer;
        this.older = older;
    }

    private RecentEntries<K, V> with(Generation<K, V> newNewer, Generation<K, V> newOlder) {
        return new RecentEntries<>(generationWeightMax, weigher, newNewer, newOlder);
    }

    @Nullable V get(K key) {
        var value = newer.entries().get(key);
        return value != null ? value : older.entries().get(key);
    }

    public Map<K, V> generation(boolean isOlder) {
        return (isOlder ? older : newer).entries();
    }

    int weight() {
        return newer.weight() + older.weight();
    }

    RecentEntries<K, V> plus(K key, V value) {
        var grown = newer.plus(key, value, weigher);
        return grown.weight() >= generationWeightMax
                ? with(new Generation<>(), grown)
                : with(grown, older.minus(key, weigher));
    }

    /// Adds an entry of a snapshot.
    public RecentEntries<K, V> restore(K key, V value, boolean isOlder) {
        return isOlder
                ? with(newer, older.plus(key, value, weigher))
                : with(newer.plus(key, value, weigher), older);
    }

    RecentEntries<K, V> minus(K key) {
        return with(newer.minus(key, weigher), older.minus(key, weigher));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RecentEntries<?, ?> entries
                && newer.equals(entries.newer)
                && older.equals(entries.older);
    }

    @Override
    public int hashCode() {
        return newer.hashCode() * 31 + older.hashCode();
    }
}
