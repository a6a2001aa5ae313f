package io.moldau.broker.partition;

import io.moldau.broker.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// The items of one request, grouped by shard. Order is preserved within each group.
public final class ItemsByShard<T> {
    private static final int ITEMS_PER_QUERY = 512;

    /// The items for one shard.
    public record Group<T>(Shard shard, List<T> items) {}

    private final List<Group<T>> groups = new ArrayList<>(4);

    public void add(Shard shard, T item) {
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

    public List<Group<T>> all() {
        return groups;
    }

    /// Maps each item on its shard, a few hundred at a time. Omits the items of a blocked shard.
    <R> CompletableFuture<List<R>> query(Function<T, R> mapper) {
        var parts = new ArrayList<CompletableFuture<List<R>>>();
        for (var group : groups) {
            parts.add(query(group, mapper, new ArrayList<>(group.items().size())));
        }
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(_ -> parts.stream().flatMap(part -> part.join().stream()).toList());
    }

    private <R> CompletableFuture<List<R>> query(
            Group<T> group, Function<T, R> mapper, List<R> results) {
        var shard = group.shard();
        var items = group.items();
        var next =
                items.subList(
                        results.size(), Math.min(items.size(), results.size() + ITEMS_PER_QUERY));
        return shard.query(() -> next.stream().map(mapper).toList(), List.<R>of())
                .thenCompose(part -> {
                    results.addAll(part);
                    return part.isEmpty() || results.size() == items.size()
                            ? CompletableFuture.completedFuture(part.isEmpty() ? part : results)
                            : afterOtherWork(shard, () -> query(group, mapper, results));
                });
    }

    /// Submits the next query of a series from a worker, so that the shard polls its sockets first.
    /// A turn would not do, because it has no fallback while the shard is blocked.
    public static <R> CompletableFuture<R> afterOtherWork(
            Shard shard, Supplier<CompletableFuture<R>> query) {
        return CompletableFuture.completedFuture(query)
                .thenComposeAsync(Supplier::get, shard.workers());
    }
}
