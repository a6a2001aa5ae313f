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

    private final MetadataAccess metadata;
    private final Supplier<Stream<TopicImage>> requestedTopics;

    /// A requested topic that had a disconnected leader at the last check.
    private @Nullable String awaitedTopic;

    private LeaderElectionWait(
            MetadataAccess metadata, Supplier<Stream<TopicImage>> requestedTopics) {
        this.metadata = metadata;
        this.requestedTopics = requestedTopics;
    }

    /// Completes when no requested topic has a leader that was just disconnected, which is usually
    /// immediately.
    public static CompletableFuture<Boolean> await(
            MetadataAccess metadata,
            ClientConnection connection,
            Supplier<Stream<TopicImage>> requestedTopics) {
        var wait = new LeaderElectionWait(metadata, requestedTopics);
        return LeadershipCondition.await(
                metadata,
                connection,
                WAIT_MS_MAX,
                () -> !wait.hasDisconnectedLeader(metadata.image()));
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
        // A request for all topics would otherwise visit every partition at each check.
        if (awaitedTopic == null || !isLedByAny(image.topic(awaitedTopic), disconnected)) {
            awaitedTopic =
                    requestedTopics
                            .get()
                            .filter(topic -> isLedByAny(topic, disconnected))
                            .map(TopicImage::name)
                            .findFirst()
                            .orElse(null);
        }
        return awaitedTopic != null;
    }

    private static boolean isLedByAny(@Nullable TopicImage topic, List<Integer> nodeIds) {
        return topic != null
                && topic.partitions().stream()
                        .anyMatch(partition -> nodeIds.contains(partition.leader()));
    }
}
