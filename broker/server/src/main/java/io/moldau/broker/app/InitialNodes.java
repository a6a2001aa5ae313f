package io.moldau.broker.app;

import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CordonedLogDirs;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.NodeImage;
import io.moldau.quorum.MetadataQuorum;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the first nodes of a new cluster wait for each other before they serve clients. The
/// [ReplicationDefaults] depend on the registered brokers, their settings and the feature level.
final class InitialNodes {
    private static final Logger LOGGER = LoggerFactory.getLogger(InitialNodes.class);

    /// All of these nodes have just taken part in the bootstrap, so only a failure takes this long.
    private static final long TIMEOUT_S = 30;

    private final CompletableFuture<Void> registered = new CompletableFuture<>();

    private final long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
    private final int memberCount;

    /// @param memberCount the known members of the quorum; 0 if this node has started before
    InitialNodes(MetadataQuorum quorum, int memberCount) {
        this.memberCount = memberCount;
        if (memberCount > 1 && isIncomplete(quorum.image())) {
            quorum.follow(this::onImage, (_, image) -> onImage(image));
        } else {
            registered.complete(null);
        }
    }

    private boolean isIncomplete(ClusterImage image) {
        var reported =
                image.nodes().values().stream()
                        .filter(node -> CordonedLogDirs.areReported(image, node.id()))
                        .toList();
        boolean lacksBrokers =
                reported.size() < memberCount
                        && reported.stream().filter(NodeImage::isBroker).count()
                                < ReplicationDefaults.REPLICAS;
        var level = FeatureLevel.DERIVED_REPLICATION;
        return image.isAboutToReach(level) && (lacksBrokers || !image.supports(level));
    }

    private void onImage(ClusterImage image) {
        if (areAwaited() && !isIncomplete(image)) {
            registered.complete(null);
        }
    }

    boolean areAwaited() {
        return !registered.isDone();
    }

    /// Returns when the nodes have registered and reported their settings, the time is up, or this
    /// node has failed.
    void await(CompletableFuture<String> failure) {
        CompletableFuture.anyOf(registered, failure)
                .completeOnTimeout(null, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                .join();
        if (registered.complete(null) && !failure.isDone()) {
            LOGGER.atWarn()
                    .log(
                            "serving clients although some nodes of the new cluster have not registered; start or remove them, because topics may need them for their replicas");
        }
    }
}
