package io.moldau.broker.admin.operation;

import io.moldau.broker.admin.route.ApiException;
import org.jspecify.annotations.NullMarked;

/// Keeps an action that was meant for one topic from a later topic of the same name.
@NullMarked
public final class ShownTopic {
    private ShownTopic() {}

    /// @throws ApiException unless the topic of this name has the id
    public static void require(ManagedCluster cluster, String name, String id) {
        if (!new ClusterRequests(cluster).topic(name).id().toString().equals(id)) {
            throw ApiException.changedSinceShown(
                    "The name %s now belongs to another topic than the one that was shown. Look at that topic before you try again."
                            .formatted(name));
        }
    }
}
