package io.moldau.metadata.streams;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The changelog offsets that a task has not restored yet.
public final class TaskLag {
    private TaskLag() {}

    /// Returns the lag for two reported sums, or empty if either is absent or unknown.
    public static OptionalLong of(@Nullable Long offset, @Nullable Long endOffset) {
        return isKnown(offset) && isKnown(endOffset)
                ? OptionalLong.of(Math.max(0, endOffset - offset))
                : OptionalLong.empty();
    }

    private static boolean isKnown(@Nullable Long sum) {
        return sum != null && sum >= 0 && sum != Long.MAX_VALUE;
    }
}
