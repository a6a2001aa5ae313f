package io.moldau.broker.api;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.TopicImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Delays a leader lookup while the connection to a requested partition's leader has just been
/// lost. The client would otherwise be sent to a dead node and retry with increasing backoff. The
/// wait ends when a new leader is elected or the node reconnects.
public final class LeaderElectionWait {
    /// A disconnected node that has not been fenced within this time is assumed to be alive, and is
    /// returned as the leader.
    private static final long WAIT_MS_MAX = 400;

    private static final long POLL_INTERVAL_MS = 5;

    private final MetadataAccess metadata;
    private final Supplier<Stream<TopicImage>> requestedTopics;
    private final ClientConnection connection;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private long remainingMs = WAIT_MS_MAX;

    /// The last image in which one of the `awaited` nodes led a requested partition.
    private @Nullable ClusterImage scanned;

    private List<Integer> awaited = List.of();

    private LeaderElectionWait(
            MetadataAccess metadata,
            ClientConnection connection,
            Supplier<Stream<TopicImage>> requestedTopics) {
        this.metadata = metadata;
        this.connection = connection;
        this.requestedTopics = requestedTopics;
    }

    /// Completes when no requested topic has a leader that was just disconnected, which is usually
    /// immediately.
    public static CompletableFuture<Boolean> await(
            MetadataAccess metadata,
            ClientConnection connection,
            Supplier<Stream<TopicImage>> requestedTopics) {
        var wait = new LeaderElectionWait(metadata, connection, requestedTopics);
        wait.poll();
        return wait.done;
    }

    private void poll() {
        var image = metadata.image();
        if (remainingMs <= 0 || !hasDisconnectedLeader(image)) {
            done.complete(true);
            return;
        }
        remainingMs -= POLL_INTERVAL_MS;
        var _ = connection.schedule(POLL_INTERVAL_MS, this::poll);
    }

    private boolean hasDisconnectedLeader(ClusterImage image) {
        var disconnected =
                image.nodes().values().stream()
                        .filter(node ->
                                !node.fenced()
                                        && metadata.propagation().isRecentlyDisconnected(node))
                        .map(NodeImage::id)
                        .toList();
        if (disconnected.isEmpty()) {
            return false;
        }
        // Every waiting request polls, and one for all topics would visit every partition.
        if (scanned != null && !image.differsFrom(scanned) && disconnected.equals(awaited)) {
            return true;
        }
        scanned = image;
        awaited = disconnected;
        return requestedTopics
                .get()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> disconnected.contains(partition.leader()));
    }
}
