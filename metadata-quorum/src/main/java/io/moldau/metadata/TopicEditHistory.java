package io.moldau.metadata;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The names of the most recently edited topics of an image, so that two close images can be
/// compared without visiting every topic. Immutable; images with the same instance have the same
/// topics. It is not part of the replicated state.
final class TopicEditHistory {
    static final TopicEditHistory EMPTY = new TopicEditHistory("", null);
    private static final int LENGTH_MAX = 1024;

    private final String topic;
    private final @Nullable TopicEditHistory previous;
    private final int length;

    private TopicEditHistory(String topic, @Nullable TopicEditHistory previous) {
        this.topic = topic;
        this.previous = previous;
        this.length = previous == null ? 1 : previous.length + 1;
    }

    TopicEditHistory plus(String edited) {
        return new TopicEditHistory(edited, length < LENGTH_MAX ? this : null);
    }

    /// Returns null if the history does not reach back to `earlier`.
    @Nullable Set<String> topicsSince(TopicEditHistory earlier) {
        var topics = new LinkedHashSet<String>();
        for (var edit = this; edit != null; edit = edit.previous) {
            if (edit == earlier) {
                return topics;
            }
            topics.add(edit.topic);
        }
        return null;
    }
}
