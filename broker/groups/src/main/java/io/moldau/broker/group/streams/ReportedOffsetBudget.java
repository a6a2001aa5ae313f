package io.moldau.broker.group.streams;

import io.moldau.env.MemoryAccount;

/// Counts the task offsets that the members of all streams groups on a node have reported, against
/// their account. Thread-safe.
///
/// No request is rejected at the limit. Groups then retain only the offsets of the tasks that a
/// member holds, which warm-ups need.
public final class ReportedOffsetBudget {
    /// The estimated memory of one offset with its task id.
    private static final int OFFSET_BYTES = 150;

    private volatile MemoryAccount account = MemoryAccount.unlimited();

    /// Must be called before any offset is added.
    public void countIn(MemoryAccount newAccount) {
        account = newAccount;
    }

    /// Returns the number of further offsets that fit. It is negative above the limit.
    long spare() {
        return (account.limitBytes() - account.usedBytes()) / OFFSET_BYTES;
    }

    /// @param count negative for offsets that are released
    void add(long count) {
        account.reserve(count * OFFSET_BYTES);
    }
}
