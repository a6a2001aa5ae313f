package io.moldau.broker.partition;

import io.moldau.broker.shard.Shard;
import java.util.ArrayList;
import java.util.List;

/// The items of one request, grouped by shard. Order is preserved within each group.
final class ItemsByShard<T> {
    /// The items for one shard.
    record Group<T>(Shard shard, List<T> items) {}

    private final List<Group<T>> groups = new ArrayList<>(4);

    void add(Shard shard, T item) {
        for (var group : groups) {
            if (group.shard().equals(shard)) {
                group.items().add(item);
                return;
            }
        }
        var group = new Group<T>(shard, new ArrayList<>());
        group.items().add(item);
        groups.add(group);
    }

    List<Group<T>> all() {
        return groups;
    }
}
