package io.moldau.broker.trash;

import io.moldau.metadata.TrashedTopic;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/// Asks the replicas of a topic in the trash what retention would delete.
@NullMarked
public interface TrashExpiryLookup {
    /// The future does not fail. It has false if no record would be deleted, or if the topic has
    /// groups and each has read those records.
    ///
    /// @param keptSinceMs a segment expires if all of its timestamps are before this time
    CompletableFuture<Boolean> mayDeleteUnread(TrashedTopic topic, long keptSinceMs);
}
