package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectStore;
import java.util.HexFormat;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Finds out whether another cluster with the same ID runs, without affecting it. Thread-safe.
///
/// A node writes an object that is named after its incarnation. A cluster that lists such an object
/// of a node that it does not have deletes it.
final class Inquiries {
    private record Wait(long untilMs, CompletableFuture<Void> ended) {}

    private final OwnerContext context;
    private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();

    Inquiries(OwnerContext context) {
        this.context = context;
    }

    /// Completes after two periods, with true if another cluster has answered.
    CompletableFuture<Boolean> isAnswered(ObjectStore store) {
        var keys = context.keys();
        var key =
                keys.inquiry(context.metadata().image().node(context.nodeId()).incarnation())
                        + "-"
                        + HexFormat.of().toHexDigits(context.workers().random().getAsLong());
        return context.call(
                        () -> {
                            keys.write(store, key);
                            var wait =
                                    new Wait(
                                            context.nowMs() + 2 * context.periodMs(),
                                            new CompletableFuture<>());
                            waits.add(wait);
                            return wait;
                        })
                .thenCompose(Wait::ended)
                .thenCompose(_ ->
                        context.call(() -> {
                            boolean isAnswered = !ClaimKeys.exists(store, key);
                            store.delete(key);
                            return isAnswered;
                        }));
    }

    /// Answers the inquiries of other clusters, and removes those of nodes that have restarted.
    CompletableFuture<Finding> answer(Finding finding) {
        var keys = context.keys();
        var nodes = context.metadata().image().nodes().values();
        var foreign =
                finding.keys().stream()
                        .filter(key ->
                                key.startsWith(keys.inquiries())
                                        && nodes.stream()
                                                .noneMatch(node ->
                                                        key.startsWith(
                                                                keys.inquiry(node.incarnation()))))
                        .toList();
        return foreign.isEmpty()
                ? CompletableFuture.completedFuture(finding)
                : context.call(() -> {
                    finding.store().store().deleteAll(foreign);
                    return finding;
                });
    }

    void tick() {
        for (var wait : waits) {
            if (context.nowMs() >= wait.untilMs()) {
                wait.ended().complete(null);
            }
        }
        waits.removeIf(wait -> wait.ended().isDone());
    }
}
