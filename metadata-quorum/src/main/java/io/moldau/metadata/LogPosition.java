package io.moldau.metadata;

import org.jspecify.annotations.NullMarked;

/// A place in a partition's log. A leader that has lost records uses their offsets again, but in a
/// later epoch, so a later append always has a higher position.
@NullMarked
public record LogPosition(int leaderEpoch, long offset) {
    public boolean isBefore(LogPosition other) {
        return leaderEpoch == other.leaderEpoch
                ? offset < other.offset
                : leaderEpoch < other.leaderEpoch;
    }
}
