package io.moldau.broker.partition;

import io.moldau.broker.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The items of one request, grouped by shard. Order is preserved within each group.
final class ItemsByShard<T> {
    /// The items for one shard.
    record Group<T>(Shard shard, List<T> items) {}

    private final List<Group<T>> groups = new ArrayList<>(4);

    void add(Shard shard, T item) {
        for (int i = 0; i < groups.size(); i++) {
            var group = groups.get(i);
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

    /// Maps each item on its shard, with one query per shard. Omits the items of a blocked shard.
    <R> CompletableFuture<List<R>> query(Function<T, R> mapper) {
        var parts = new ArrayList<CompletableFuture<List<R>>>();
        for (var group : groups) {
            parts.add(
                    group.shard()
                            .query(() -> group.items().stream().map(mapper).toList(), List.of()));
        }
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(_ -> parts.stream().flatMap(part -> part.join().stream()).toList());
    }
}
