package io.moldau.broker.group.story;

import java.util.Collection;
import java.util.List;

/// The partitions whose owner changed in a rebalance.
///
/// @param first names such as `orders-3`, sorted and limited to the first few
public record Moves(int count, List<String> first) {
    private static final int NAMED = 20;

    public static final Moves NONE = new Moves(0, List.of());

    public static Moves of(Collection<String> partitions) {
        return new Moves(partitions.size(), partitions.stream().sorted().limit(NAMED).toList());
    }
}
