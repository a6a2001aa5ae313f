package io.moldau.log;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Caches the file positions of a few recent offsets, so that sequential reads need no index
/// lookup.
final class PositionHints {
    private static final int HINTS_INITIAL = 2;
    private static final int HINTS_MAX = 16;

    private long @Nullable [] offsets; // Allocated lazily: most logs of a large node are idle.
    private int[] positions;
    private int next;

    void put(long offset, int position) {
        if (offsets == null) {
            offsets = new long[HINTS_INITIAL];
            positions = new int[HINTS_INITIAL];
            Arrays.fill(offsets, -1);
            next = 0;
        } else if (next == offsets.length) {
            offsets = Arrays.copyOf(offsets, HINTS_MAX);
            positions = Arrays.copyOf(positions, HINTS_MAX);
            Arrays.fill(offsets, next, HINTS_MAX, -1);
        }
        offsets[next] = offset;
        positions[next] = position;
        next = (next + 1) % HINTS_MAX;
    }

    /// Returns the position of the offset, or -1 if it is not cached.
    int find(long offset) {
        for (int i = 0; offsets != null && i < offsets.length; i++) {
            if (offsets[i] == offset) {
                return positions[i];
            }
        }
        return -1;
    }

    void clear() {
        offsets = null;
    }
}
