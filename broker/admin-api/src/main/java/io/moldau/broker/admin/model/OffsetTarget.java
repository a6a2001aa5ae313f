package io.moldau.broker.admin.model;

import org.jspecify.annotations.Nullable;

/// A position in a partition. The admin API and the commands resolve it with the same rules.
public sealed interface OffsetTarget {
    record Earliest() implements OffsetTarget {}

    record Latest() implements OffsetTarget {}

    record At(long offset) implements OffsetTarget {}

    /// Relative to the current offset, or to the log end offset if there is none.
    record Shift(long delta) implements OffsetTarget {}

    /// The first record whose timestamp is at least `timestampMs`, or the log end offset.
    record Since(long timestampMs) implements OffsetTarget {}

    /// Returns the offset, limited to the range of the log.
    ///
    /// @param current null or negative if there is none
    /// @param atTime for [Since], the result of the lookup; null or negative if there is none
    default long resolve(long start, long end, @Nullable Long current, @Nullable Long atTime) {
        long requested =
                switch (this) {
                    case Earliest _ -> start;
                    case Latest _ -> end;
                    case At(var offset) -> offset;
                    case Shift(var delta) -> {
                        long from = current == null || current < 0 ? end : current;
                        yield from + Math.min(delta, Long.MAX_VALUE - from);
                    }
                    case Since _ -> atTime == null || atTime < 0 ? end : atTime;
                };
        // The two bounds are read at different times.
        return Math.clamp(requested, start, Math.max(start, end));
    }
}
