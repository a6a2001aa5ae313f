package io.moldau.metadata;

import java.util.Collection;
import org.apache.kafka.common.Uuid;
import org.pcollections.OrderedPSet;

/// The IDs of the topics that were most recently deleted for good. A node deletes the records of a
/// topic only if its ID is here, because a topic is also missing from metadata that was rolled
/// back. Unlike a log index, an ID does not get another meaning in a rollback. Immutable.
///
/// @param ids oldest first
public record DeletedTopics(OrderedPSet<Uuid> ids) {
    /// The most IDs that are kept. A node that has missed an earlier deletion keeps the records.
    /// The value must not change within a feature level.
    public static final int TOPICS_MAX = 10_000;

    static final DeletedTopics EMPTY = new DeletedTopics(OrderedPSet.empty());

    /// @param ids oldest first
    public static DeletedTopics of(Collection<Uuid> ids) {
        return new DeletedTopics(OrderedPSet.from(ids));
    }

    DeletedTopics with(Uuid id) {
        var added = ids.minus(id).plus(id);
        return new DeletedTopics(
                added.size() > TOPICS_MAX ? added.minus(added.iterator().next()) : added);
    }
}
