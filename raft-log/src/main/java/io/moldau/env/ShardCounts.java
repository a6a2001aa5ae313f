package io.moldau.env;

import java.io.PrintStream;
import java.util.List;
import java.util.SplittableRandom;

/// Draws the number of shards of a node under test, so that tests on a small machine also cover the
/// defaults of machines with 4 and 32 cores.
public final class ShardCounts {
    /// The system property that gives every node the same number.
    private static final String PROPERTY = "moldau.shards";

    private static final List<Integer> COUNTS = List.of(1, 3, 31);

    private ShardCounts() {}

    /// Draws the number for a node of a named test or cluster, and prints it. The system property
    /// `moldau.shards.seed` selects other numbers.
    public static int drawFor(String name, int node, PrintStream out) {
        int count = draw(Long.getLong(PROPERTY + ".seed", 0) + name.hashCode(), node);
        out.printf(
                "%s: node %s has %s shards; -D%s=N sets the number%n", name, node, count, PROPERTY);
        return count;
    }

    /// Returns 1, 3 or 31. The same arguments always give the same number.
    public static int draw(long seed, int node) {
        var random = new SplittableRandom(new SplittableRandom(seed).nextLong() + node);
        return Integer.getInteger(PROPERTY, COUNTS.get(random.nextInt(COUNTS.size())));
    }
}
