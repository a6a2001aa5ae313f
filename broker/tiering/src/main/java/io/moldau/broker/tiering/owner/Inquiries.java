package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectStore;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Sends and answers a node's [inquiries][Inquiry], which find out whether another cluster with the
/// same ID runs, without affecting it. Thread-safe.
final class Inquiries {
    private record Wait(long untilMs, CompletableFuture<Void> ended) {}

    private final OwnerContext context;
    private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();

    Inquiries(OwnerContext context) {
        this.context = context;
    }

    /// Completes after two periods, with true if another cluster has answered.
    CompletableFuture<Boolean> isAnswered(ObjectStore store) {
        var image = context.metadata().image();
        var sender = image.node(context.nodeId()).incarnation();
        long nonce = context.workers().random().getAsLong();
        return context.call(() -> Inquiry.write(store, image.clusterId(), sender, nonce))
                .thenCompose(inquiry -> timeout().thenApply(_ -> inquiry))
                .thenCompose(inquiry ->
                        context.call(() -> {
                            boolean isAnswered = inquiry.isAnswered();
                            inquiry.delete();
                            return isAnswered;
                        }));
    }

    private CompletableFuture<Void> timeout() {
        long timeoutMs = Inquiry.timeoutMs(context.options().taskIntervalMs());
        var wait = new Wait(context.nowMs() + timeoutMs, new CompletableFuture<>());
        waits.add(wait);
        return wait.ended();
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
