package io.moldau.broker.admin.model;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A request that can name the topic that its user has seen. It is rejected if the name now belongs
/// to another topic.
@NullMarked
public interface TopicAction {
    String topic();

    /// Returns null for whichever topic has the name.
    @Nullable String topicId();
}
