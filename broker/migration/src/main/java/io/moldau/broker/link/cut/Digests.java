package io.moldau.broker.link.cut;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The digests of a set whose items are hashed into buckets. They do not depend on the order of the
/// items, so any node of the primary can tell which buckets have changed.
@NullMarked
final class Digests {
    static final int BUCKETS = 1024;

    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private final long[] sums = new long[BUCKETS];

    static int bucketOf(String group) {
        return bucketOf(group.hashCode());
    }

    static int bucketOf(long key) {
        return Math.floorMod(mix(0, key), BUCKETS);
    }

    static long mix(long hash, long field) {
        long mixed = (hash + field + 1) * GOLDEN_RATIO;
        return mixed ^ (mixed >>> Integer.SIZE);
    }

    static long mix(long hash, String field) {
        long mixed = hash;
        for (int i = 0; i < field.length(); i++) {
            mixed = mix(mixed, field.charAt(i));
        }
        return mixed;
    }

    void add(int bucket, long hash) {
        sums[bucket] += hash;
    }

    long of(int bucket) {
        return sums[bucket];
    }

    boolean differs(int bucket, List<Long> known) {
        return known.size() != BUCKETS || known.get(bucket) != sums[bucket];
    }

    long total() {
        long total = 0;
        for (long sum : sums) {
            total = mix(total, sum);
        }
        return total;
    }
}
