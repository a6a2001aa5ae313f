package io.moldau.chaos.clients;

import io.moldau.chaos.load.MemberEvent;
import io.moldau.chaos.load.MemberEvent.Assigned;
import io.moldau.chaos.load.MemberEvent.Committed;
import io.moldau.chaos.load.MemberEvent.Received;
import io.moldau.chaos.load.MemberEvent.Revoked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The events that one member has reported. Written by the thread that reads the member's output
/// and read by the test.
final class MemberHistory {
    private final String member;
    private final List<MemberEvent> events = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final Set<String> assignment = new TreeSet<>();
    private int receivedCount;

    MemberHistory(String member) {
        this.member = member;
    }

    /// Records one line of a driver's output, split into its fields.
    synchronized void onEvent(String[] fields) {
        long timeMs = Long.parseLong(fields[1]);
        switch (fields[0]) {
            case "assigned" -> onAssigned(timeMs, partitions(fields));
            case "revoked" -> onRevoked(timeMs, partitions(fields));
            case "record" ->
                    onReceived(timeMs, fields[2] + "-" + fields[3], Long.parseLong(fields[4]));
            case "committed" ->
                    onCommitted(timeMs, fields[2] + "-" + fields[3], Long.parseLong(fields[4]));
            case "log" -> log.add(fields[2]);
            case "failed" -> failures.add(fields[2]);
            default -> throw new IllegalArgumentException("unknown event " + fields[0]);
        }
    }

    synchronized void onAssigned(long timeMs, Set<String> partitions) {
        events.add(new Assigned(member, timeMs, partitions));
        assignment.clear();
        assignment.addAll(partitions);
    }

    synchronized void onRevoked(long timeMs, Set<String> partitions) {
        events.add(new Revoked(member, timeMs, partitions));
        assignment.removeAll(partitions);
    }

    synchronized void onReceived(long timeMs, String partition, long offset) {
        events.add(new Received(member, timeMs, partition, offset));
        receivedCount++;
    }

    synchronized void onCommitted(long timeMs, String partition, long offset) {
        events.add(new Committed(member, timeMs, partition, offset));
    }

    private static Set<String> partitions(String[] fields) {
        return fields.length < 3 || fields[2].isEmpty() ? Set.of() : Set.of(fields[2].split(","));
    }

    synchronized Set<String> assignment() {
        return Set.copyOf(assignment);
    }

    synchronized List<MemberEvent> events() {
        return List.copyOf(events);
    }

    synchronized int receivedCount() {
        return receivedCount;
    }

    /// Returns the partitions that the member read and did not revoke before its last record.
    synchronized Set<String> neverRevoked() {
        var read = new TreeSet<String>();
        var revoked = new TreeSet<String>();
        for (var event : events) {
            if (event instanceof Revoked revocation) {
                revoked.addAll(revocation.partitions());
            } else if (event instanceof Received record) {
                read.add(record.partition());
                read.removeAll(revoked);
            }
        }
        return read;
    }

    /// Returns the longest interval between two records of a partition that stayed assigned to the
    /// member.
    synchronized Duration longestPause() {
        var lastMs = new HashMap<String, Long>();
        long longestMs = 0;
        for (var event : events) {
            switch (event) {
                case Assigned assigned -> lastMs.keySet().retainAll(assigned.partitions());
                case Revoked revoked -> lastMs.keySet().removeAll(revoked.partitions());
                case Received record -> {
                    var previousMs = lastMs.put(record.partition(), record.timeMs());
                    longestMs =
                            Math.max(
                                    longestMs,
                                    previousMs == null ? 0 : record.timeMs() - previousMs);
                }
                case Committed _ -> {
                    // Commits do not affect the pause.
                }
            }
        }
        return Duration.ofMillis(longestMs);
    }

    /// Returns the lines that the client library logged about rebalances.
    synchronized List<String> log() {
        return List.copyOf(log);
    }

    synchronized List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public synchronized String toString() {
        return "%s owns %s, received %s%s"
                .formatted(
                        member,
                        assignment,
                        receivedCount,
                        failures.isEmpty() ? "" : ", " + failures);
    }
}
