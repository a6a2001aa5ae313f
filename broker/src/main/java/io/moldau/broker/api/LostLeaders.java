package io.moldau.broker.api;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.TopicImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Delays a leader lookup while the connection to a requested partition's leader has just been
/// lost. The client would otherwise be sent to a dead node and retry with increasing backoff. The
/// wait ends when a new leader is elected or the node reconnects.
final class LostLeaders {
    /// A disconnected node that has not been fenced within this time is assumed to be alive, and is
    /// returned as the leader.
    private static final long WAIT_MS = 400;

    private static final long LOOK_MS = 5;

    private final MetadataAccess metadata;
    private final Supplier<Stream<TopicImage>> asked;
    private final Connection connection;
    private final CompletableFuture<Boolean> answerable = new CompletableFuture<>();
    private long waitMs = WAIT_MS;

    private LostLeaders(
            MetadataAccess metadata, Connection connection, Supplier<Stream<TopicImage>> asked) {
        this.metadata = metadata;
        this.connection = connection;
        this.asked = asked;
    }

    /// Completes when no requested topic has a leader that was just disconnected, which is usually
    /// immediately.
    static CompletableFuture<Boolean> succeeded(
            MetadataAccess metadata, Connection connection, Supplier<Stream<TopicImage>> asked) {
        var question = new LostLeaders(metadata, connection, asked);
        question.look();
        return question.answerable;
    }

    private void look() {
        var image = metadata.image();
        if (waitMs <= 0 || !isAnyLost(image)) {
            answerable.complete(true);
            return;
        }
        waitMs -= LOOK_MS;
        var _ = connection.schedule(LOOK_MS, this::look);
    }

    private boolean isAnyLost(ClusterImage image) {
        var lost =
                image.nodes().values().stream()
                        .filter(node -> !node.fenced() && metadata.visibility().hasLost(node))
                        .map(NodeImage::id)
                        .toList();
        return !lost.isEmpty()
                && asked.get()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> lost.contains(partition.leader()));
    }
}
