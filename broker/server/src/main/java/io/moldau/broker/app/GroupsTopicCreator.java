package io.moldau.broker.app;

import io.moldau.broker.api.CoordinatorTopic;
import io.moldau.quorum.MetadataQuorum;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/// Creates `__consumer_offsets` in a cluster that has groups. A link, an import or a restore stores
/// groups without a coordinator lookup, and only the leaders of that topic list and describe them.
/// Thread-safe.
@NullMarked
final class GroupsTopicCreator {
    private final MetadataQuorum quorum;
    private final CoordinatorTopic topic;
    private CompletableFuture<?> creation = CompletableFuture.completedFuture(null);

    GroupsTopicCreator(MetadataQuorum quorum, CoordinatorTopic topic) {
        this.quorum = quorum;
        this.topic = topic;
    }

    void tick() {
        if (quorum.controllerRole().isPresent()) {
            var _ = createIfNeeded();
        }
    }

    /// An import or a restore in progress may bring the topic itself.
    synchronized CompletableFuture<?> createIfNeeded() {
        var image = quorum.image();
        if (creation.isDone()
                && image.topic(topic.name()) == null
                && !image.kafkaImport().isInProgress()
                && !image.backups().isRestoringCluster()
                && (image.groupCount() > 0 || !quorum.offsets().groups().isEmpty())) {
            creation = topic.ensureExists();
        }
        return creation;
    }
}
