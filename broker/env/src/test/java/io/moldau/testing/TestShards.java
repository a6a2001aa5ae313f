package io.moldau.testing;

import io.moldau.env.ShardCounts;

/// Chooses the number of shards of the nodes that tests start.
public final class TestShards {
    private TestShards() {}

    /// Draws the number for a node of a named test or cluster, and prints it. The system property
    /// `moldau.shards.seed` selects other numbers.
    public static int drawFor(String name, int node) {
        int count =
                ShardCounts.draw(
                        Long.getLong(ShardCounts.PROPERTY + ".seed", 0) + name.hashCode(), node);
        System.out.printf(
                "%s: node %s has %s shards; -D%s=N sets the number%n",
                name, node, count, ShardCounts.PROPERTY);
        return count;
    }
}
