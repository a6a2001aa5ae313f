package io.moldau.cli.dev.cluster;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.StartOptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A node that runs in this process. It has no fault injection.
final class EmbeddedNode implements TestNode {
    private static final long START_ABORT_TIMEOUT_S = 10;

    private final CompletableFuture<BrokerNode> node = new CompletableFuture<>();
    private final Thread starter;

    /// Starts the node in the background, because the nodes of a new cluster wait for each other.
    EmbeddedNode(NodeSpec spec) {
        starter =
                Thread.ofPlatform()
                        .daemon()
                        .name("start-node-" + spec.id())
                        .start(() -> start(spec));
    }

    private void start(NodeSpec spec) {
        try {
            node.complete(spec.start(new StartOptions(() -> {}, false, (router, _) -> router)));
        } catch (RuntimeException | Error failure) {
            node.completeExceptionally(failure);
        }
    }

    @Override
    public CompletableFuture<?> started() {
        return node;
    }

    @Override
    public CompletableFuture<NodeProgress> progress() {
        return node.thenApply(NodeProgress::of);
    }

    @Override
    public Optional<String> failure() {
        return node.state() == CompletableFuture.State.SUCCESS
                ? Optional.ofNullable(node.resultNow().failure().getNow(null))
                : Optional.empty();
    }

    @Override
    public void kill() {
        var closed = node.thenAccept(BrokerNode::closeAbruptly).exceptionally(_ -> null);
        if (!node.isDone()) {
            starter.interrupt();
        }
        closed.copy().completeOnTimeout(null, START_ABORT_TIMEOUT_S, TimeUnit.SECONDS).join();
    }
}
