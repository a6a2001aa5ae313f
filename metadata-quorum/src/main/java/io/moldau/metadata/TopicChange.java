package io.moldau.metadata;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The change of one topic between two images. The topic was created if `before` is null, deleted
/// if `after` is null, and recreated if the topic IDs differ.
public record TopicChange(@Nullable TopicImage before, @Nullable TopicImage after) {
    public String name() {
        return Objects.requireNonNull(after == null ? before : after).name();
    }
}
