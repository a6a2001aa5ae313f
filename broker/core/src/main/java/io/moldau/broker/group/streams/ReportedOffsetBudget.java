package io.moldau.broker.group.streams;

import java.util.concurrent.atomic.AtomicLong;

/// Counts the task offsets that the members of all streams groups on a node have reported, against
/// a sixteenth of the heap. Thread-safe.
///
/// No request is rejected at the limit. Groups then retain only the offsets of the tasks that a
/// member holds, which warm-ups need.
final class ReportedOffsetBudget {
    /// The estimated memory of one offset with its task id.
    private static final int OFFSET_BYTES = 150;

    private final AtomicLong spare =
            new AtomicLong(Runtime.getRuntime().maxMemory() / 16 / OFFSET_BYTES);

    /// Returns the number of further offsets that fit. It is negative above the limit.
    long spare() {
        return spare.get();
    }

    /// @param count negative for offsets that are released
    void add(long count) {
        spare.addAndGet(-count);
    }
}
