package io.moldau.chaos.fault;

import java.util.SortedMap;
import java.util.TreeMap;

/// Counts the member changes of a run. Thread-safe.
public final class MemberChangeCounts {
    private final SortedMap<String, Integer> completed = new TreeMap<>();
    private int failedAttempts;

    synchronized void onCompleted(String change, int count) {
        completed.merge(change, count, Integer::sum);
    }

    synchronized void onFailedAttempt() {
        failedAttempts++;
    }

    /// Returns the number of completed changes of each kind.
    public synchronized SortedMap<String, Integer> completed() {
        return new TreeMap<>(completed);
    }

    public synchronized int failedAttempts() {
        return failedAttempts;
    }
}
