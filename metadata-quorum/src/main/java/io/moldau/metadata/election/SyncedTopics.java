package io.moldau.metadata.election;

import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// The topics of which a node has synced every record that it has acknowledged.
///
/// @param byDefault whether a topic is synced unless it is one of the `exceptions`
@NullMarked
public record SyncedTopics(boolean byDefault, Set<Uuid> exceptions) {
    public static final SyncedTopics NONE = new SyncedTopics(false, Set.of());
    public static final SyncedTopics ALL = new SyncedTopics(true, Set.of());

    /// Keeps a registration within one entry of the metadata log.
    public static final int EXCEPTIONS_MAX = 10_000;

    public boolean contains(Uuid topicId) {
        return byDefault != exceptions.contains(topicId);
    }
}
