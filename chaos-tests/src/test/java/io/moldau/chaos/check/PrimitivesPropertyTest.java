package io.moldau.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class PrimitivesPropertyTest {
    /// The primitive collections behave like a `HashMap`.
    @Property(tries = 200)
    void behaveLikeAHashMap(@ForAll("indexes") List<Long> indexes) {
        // given
        Map<Long, Long> boxed = new HashMap<>();
        var map = new LongMap();
        var paged = new PagedLongs();

        // when
        for (int i = 0; i < indexes.size(); i++) {
            boxed.put(indexes.get(i), (long) i);
            map.put(indexes.get(i), i);
            paged.put(indexes.get(i), i);
        }

        // then
        for (long index : indexes) {
            assertThat(map.get(index)).isEqualTo(boxed.get(index));
            assertThat(paged.get(index)).isEqualTo(boxed.get(index));
        }
        assertThat(map.get(12_345)).isEqualTo(boxed.getOrDefault(12_345L, LongMap.ABSENT));
        assertThat(paged.get(12_345)).isEqualTo(boxed.getOrDefault(12_345L, PagedLongs.ABSENT));
    }

    /// Flags accumulate, and each index with a flag is visited once.
    @Property(tries = 200)
    void flagsAccumulate(@ForAll("indexes") List<Long> indexes) {
        // given
        Map<Long, Integer> boxed = new TreeMap<>();
        var flags = new PagedFlags();

        // when
        for (int i = 0; i < indexes.size(); i++) {
            int flag = 1 << i % 7;
            int before = boxed.getOrDefault(indexes.get(i), 0);
            assertThat(flags.add(indexes.get(i), flag)).isEqualTo(before);
            boxed.put(indexes.get(i), before | flag);
        }

        // then
        var visited = new ArrayList<Long>();
        flags.forEach((index, actual) -> {
            visited.add(index);
            assertThat(actual).isEqualTo(boxed.get(index));
        });
        assertThat(visited).containsExactlyInAnyOrderElementsOf(boxed.keySet());
    }

    @Provide
    Arbitrary<List<Long>> indexes() {
        var near = Arbitraries.longs().between(0, 20_000);
        return Arbitraries.oneOf(near, near, Arbitraries.longs()).list().ofMaxSize(60);
    }
}
