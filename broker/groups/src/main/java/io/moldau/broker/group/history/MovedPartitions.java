package io.moldau.broker.group.history;

import java.util.Collection;
import java.util.List;

/// The partitions whose owner changed in a rebalance.
///
/// @param names names such as `orders-3`, sorted and limited to the first few
public record MovedPartitions(int count, List<String> names) {
    private static final int NAMES_MAX = 20;

    public static final MovedPartitions NONE = new MovedPartitions(0, List.of());

    public static MovedPartitions of(Collection<String> partitions) {
        return new MovedPartitions(
                partitions.size(), partitions.stream().sorted().limit(NAMES_MAX).toList());
    }
}
