package io.moldau.chaos.report;

import java.util.List;
import java.util.SortedMap;

/// The member changes of a run, and the members on which all nodes agreed at its end.
///
/// @param completed the number of completed changes of each kind
/// @param failedAttempts the commands that were refused or timed out, and the automatic
///   replacements that did not happen in time
/// @param voters empty if the nodes did not agree
public record MemberTotals(
        SortedMap<String, Integer> completed,
        int failedAttempts,
        List<Integer> voters,
        List<Integer> observers) {
    int completedCount() {
        return completed.values().stream().mapToInt(Integer::intValue).sum();
    }

    @Override
    public String toString() {
        return "%s completed %s, %s attempts refused or timed out; %s"
                .formatted(
                        completedCount(),
                        completed,
                        failedAttempts,
                        voters.isEmpty()
                                ? "the nodes do not agree on the members"
                                : "all nodes have the voters %s and the observers %s"
                                        .formatted(voters, observers));
    }
}
