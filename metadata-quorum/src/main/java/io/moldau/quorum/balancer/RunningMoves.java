package io.moldau.quorum.balancer;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.quorum.balancer.plan.Plan.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tracks the progress of all reassignments, including those of operators and of earlier
/// controllers.
final class RunningMoves {
    /// The records before and after corrupt ones may still be copied.
    private static final long CORRUPTION_STALL_MS = 30_000;

    private final Map<PartitionId, Move> moves = new LinkedHashMap<>();
    private ClusterImage image = ClusterImage.empty();

    static final class Move {
        final PartitionId id;
        MoveReason reason = MoveReason.MANUAL;
        List<Integer> target = List.of();
        List<Integer> adding = List.of();
        long copiedBytes;
        long totalBytes;
        long progressedAtMs;

        /// Whether the leader has corrupt records, and the copy has stopped.
        boolean waitsAtCorruption;

        /// A cancellation is skipped while the added replica is electable.
        long cancelAgainAtMs = Long.MIN_VALUE;

        private Move(PartitionId id, long nowMs) {
            this.id = id;
            this.progressedAtMs = nowMs;
        }
    }

    /// A move that has ended.
    ///
    /// @param partition the partition if the move has reached its target, otherwise null
    record Ended(Move move, @Nullable PartitionImage partition) {}

    Collection<Move> all() {
        return moves.values();
    }

    boolean isEmpty() {
        return moves.isEmpty();
    }

    /// Records a move when it is submitted, because it may end before the next update.
    void onSubmitted(Step step, long nowMs) {
        var move = new Move(step.id(), nowMs);
        move.reason = step.reason();
        move.target = step.target();
        move.adding = step.added();
        move.totalBytes = step.bytes();
        moves.put(step.id(), move);
    }

    /// Returns the moves that have ended. No command of the balancer may be in flight.
    List<Ended> update(ClusterImage latest, LoadReports reports, long nowMs) {
        for (var change : latest.topicChangesSince(image)) {
            if (change.after() != null) {
                addReassignments(change.after(), nowMs);
            }
        }
        image = latest;
        var ended = new ArrayList<Ended>();
        for (var move : moves.values()) {
            var partition = image.partition(move.id);
            var reason = partition == null ? null : image.balancer().moveOf(move.id, partition);
            if (partition != null && reason != null) {
                move.reason = reason;
                measure(move, partition, reports, nowMs);
                move.waitsAtCorruption =
                        nowMs - move.progressedAtMs >= CORRUPTION_STALL_MS
                                && reports.isCorrupt(partition.leader(), move.id);
            } else {
                boolean reached = partition != null && partition.replicas().equals(move.target);
                ended.add(new Ended(move, reached ? partition : null));
            }
        }
        ended.forEach(end -> moves.remove(end.move().id));
        return ended;
    }

    private void addReassignments(TopicImage topic, long nowMs) {
        for (int i = 0; i < topic.partitions().size(); i++) {
            if (topic.partitions().get(i).reassigning()) {
                moves.computeIfAbsent(new PartitionId(topic.id(), i), id -> new Move(id, nowMs));
            }
        }
    }

    private static void measure(
            Move move, PartitionImage partition, LoadReports reports, long nowMs) {
        move.target = partition.targetReplicas();
        move.adding = partition.addingReplicas();
        long size = reports.sizeOf(partition.leader(), move.id);
        if (size == 0) {
            return; // The leader has not reported, or there is nothing to copy.
        }
        long copied = 0;
        for (int nodeId : move.adding) {
            copied +=
                    partition.isr().contains(nodeId)
                            ? size
                            : Math.min(size, reports.sizeOf(nodeId, move.id));
        }
        long total = size * move.adding.size();
        // Copying only as fast as producers append is no progress.
        if (total - copied < move.totalBytes - move.copiedBytes) {
            move.progressedAtMs = nowMs;
        }
        move.copiedBytes = copied;
        move.totalBytes = total;
    }
}
