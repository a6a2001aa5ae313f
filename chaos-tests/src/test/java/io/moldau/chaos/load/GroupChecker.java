package io.moldau.chaos.load;

import io.moldau.chaos.check.Anomaly;
import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.load.MemberEvent.Assigned;
import io.moldau.chaos.load.MemberEvent.Committed;
import io.moldau.chaos.load.MemberEvent.Received;
import io.moldau.chaos.load.MemberEvent.Revoked;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the delivery guarantees of a group whose members commit after every poll.
///
/// - Every record is delivered to some member.
/// - A member that is assigned a partition after a commit receives no record below that commit.
/// - While a member owns a partition, it receives consecutive offsets.
///
/// An instance checks one group, one member's history at a time.
public final class GroupChecker {
    private final List<Anomaly> anomalies = new ArrayList<>();
    private final Map<String, List<Committed>> commits = new HashMap<>();
    private final Map<String, Set<Long>> received = new HashMap<>();

    private GroupChecker() {}

    /// One uninterrupted period in which a member owns a partition.
    private static final class Ownership {
        private final long sinceMs;
        private long lastOffset = -1;

        private Ownership(long sinceMs) {
            this.sinceMs = sinceMs;
        }
    }

    /// Checks one group.
    ///
    /// @param members one history per member, each in that member's order
    /// @param endOffsets the log end offset of each partition; all partitions start at offset 0
    public static List<Anomaly> check(
            Collection<? extends List<? extends MemberEvent>> members,
            Map<String, Long> endOffsets) {
        var checker = new GroupChecker();
        members.forEach(history -> history.forEach(checker::collect));
        members.forEach(checker::checkMember);
        checker.checkAllReceived(endOffsets);
        return List.copyOf(checker.anomalies);
    }

    private void collect(MemberEvent event) {
        switch (event) {
            case Committed commit ->
                    commits.computeIfAbsent(commit.partition(), _ -> new ArrayList<>()).add(commit);
            case Received record ->
                    received.computeIfAbsent(record.partition(), _ -> new HashSet<>())
                            .add(record.offset());
            case Assigned _, Revoked _ -> {
                // Checked per member in the second pass.
            }
        }
    }

    private void checkMember(List<? extends MemberEvent> history) {
        var ownerships = new HashMap<String, Ownership>();
        for (var event : history) {
            switch (event) {
                case Assigned assigned -> {
                    ownerships.keySet().retainAll(assigned.partitions());
                    assigned.partitions()
                            .forEach(p ->
                                    ownerships.computeIfAbsent(
                                            p, _ -> new Ownership(assigned.timeMs())));
                }
                case Revoked revoked -> ownerships.keySet().removeAll(revoked.partitions());
                case Received record -> onReceived(record, ownerships.get(record.partition()));
                case Committed _ -> {
                    // Collected in the first pass.
                }
            }
        }
    }

    private void onReceived(Received record, Ownership ownership) {
        if (ownership == null) {
            anomalies.add(new Anomaly(Kind.UNOWNED_POLL, record.toString()));
            return;
        }
        if (ownership.lastOffset >= record.offset()) {
            anomalies.add(
                    new Anomaly(
                            Kind.NONMONOTONIC_POLL,
                            record + " after offset " + ownership.lastOffset));
        } else if (ownership.lastOffset >= 0 && ownership.lastOffset + 1 < record.offset()) {
            anomalies.add(
                    new Anomaly(Kind.POLL_SKIP, record + " after offset " + ownership.lastOffset));
        } else if (ownership.lastOffset < 0) {
            checkFirstOffset(record, ownership);
        }
        ownership.lastOffset = record.offset();
    }

    /// Checks that the first offset of an ownership period is not below any commit that was
    /// acknowledged before the period began.
    private void checkFirstOffset(Received record, Ownership ownership) {
        commits.getOrDefault(record.partition(), List.of()).stream()
                .filter(commit ->
                        commit.timeMs() < ownership.sinceMs && commit.offset() > record.offset())
                .findFirst()
                .ifPresent(commit ->
                        anomalies.add(
                                new Anomaly(
                                        Kind.COMMIT_WENT_BACK,
                                        record + " assigned after " + commit)));
    }

    private void checkAllReceived(Map<String, Long> endOffsets) {
        endOffsets.forEach((partition, end) -> {
            var seen = received.getOrDefault(partition, Set.of());
            for (long offset = 0; offset < end; offset++) {
                if (!seen.contains(offset)) {
                    anomalies.add(
                            new Anomaly(
                                    Kind.UNSEEN,
                                    "%s offset %s of %s".formatted(partition, offset, end)));
                    return; // One anomaly per partition is enough.
                }
            }
        });
    }
}
