package io.moldau.env;

import java.util.List;
import java.util.SplittableRandom;

/// Draws the number of shards of a node under test, so that tests on a small machine also cover the
/// defaults of machines with 4 and 32 cores.
public final class ShardCounts {
    /// The system property that gives every node the same number.
    public static final String PROPERTY = "moldau.shards";

    private static final List<Integer> COUNTS = List.of(1, 3, 31);

    private ShardCounts() {}

    /// Returns 1, 3 or 31. The same arguments always give the same number.
    public static int draw(long seed, int node) {
        var random = new SplittableRandom(new SplittableRandom(seed).nextLong() + node);
        return Integer.getInteger(PROPERTY, COUNTS.get(random.nextInt(COUNTS.size())));
    }
}
