package io.moldau.metadata.collection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

class HashTrieTest {
    private record Key(int hash, int variant, AtomicInteger comparisons) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && key.hash == hash && key.variant == variant;
        }

        @Override
        public int hashCode() {
            comparisons.incrementAndGet();
            return hash;
        }
    }

    private record Version(HashTrie<Key, Object> trie, PMap<Key, Object> model) {}

    private final AtomicInteger comparisons = new AtomicInteger();

    /// @param mask the bits in which hash codes differ
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 0x7f, 0x8000_0021, 0xf800_0003, 0x8421_0842})
    void agreesWithAPlainMapAndAPlainComparison(int mask) {
        var random = new Random(mask);
        var versions =
                new ArrayList<>(List.of(new Version(HashTrie.empty(), HashTreePMap.empty())));
        for (int i = 0; i < 450; i++) {
            var last = versions.getLast();
            var key = new Key(random.nextInt() & mask, random.nextInt(3), comparisons);
            var value = new Object();
            var next =
                    random.nextInt(10) < (i / 150 == 1 ? 1 : 7)
                            ? new Version(last.trie.plus(key, value), last.model.plus(key, value))
                            : new Version(last.trie.minus(key), last.model.minus(key));
            var other = versions.get(random.nextInt(versions.size()));
            versions.add(next);

            assertThat(next.trie.get(key)).isSameAs(next.model.get(key));
            assertThat(next.trie.size()).isEqualTo(next.model.size());
            assertThat(new HashMap<>(next.trie)).isEqualTo(next.model);
            assertThat(hashes(next.trie)).isEqualTo(hashes(next.model));
            assertDifferences(other, next);
            assertDifferences(next, other);
        }
    }

    private static List<Integer> hashes(Map<Key, Object> map) {
        return map.keySet().stream().map(Key::hash).toList();
    }

    private static void assertDifferences(Version earlier, Version later) {
        var expected = new HashMap<Key, List<Object>>();
        var keys = new HashSet<>(earlier.model.keySet());
        keys.addAll(later.model.keySet());
        for (var key : keys) {
            if (!Objects.equals(earlier.model.get(key), later.model.get(key))) {
                expected.put(key, Arrays.asList(earlier.model.get(key), later.model.get(key)));
            }
        }
        var found = new HashMap<Key, List<Object>>();
        later.trie.forEachDifference(
                earlier.trie,
                (key, before, after) ->
                        assertThat(found.put(key, Arrays.asList(before, after))).isNull());
        assertThat(found).isEqualTo(expected);
    }

    @Test
    void aComparisonExaminesOnlyChangedKeys() {
        HashTrie<Key, Integer> earlier = HashTrie.empty();
        for (int i = 0; i < 50_000; i++) {
            earlier = earlier.plus(new Key(("t" + i).hashCode(), i, comparisons), 0);
        }
        var later = earlier;
        for (int i = 0; i < 2_000; i++) {
            later = later.plus(new Key("t7".hashCode(), 7, comparisons), i + 1);
        }
        comparisons.set(0);

        var changed = new ArrayList<Integer>();
        later.forEachDifference(earlier, (key, _, _) -> changed.add(key.variant()));

        assertThat(changed).containsExactly(7);
        assertThat(comparisons).hasValueLessThan(5);
    }
}
