package io.moldau.quorum.balancer;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.quorum.balancer.plan.Plan.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// The planned steps that have not started. It releases them in order, as far as the limit of moves
/// per node allows. Steps for an even load are ordered so that every leader uses its throttle: an
/// idle one comes first, and then the one that has the most left to send.
final class MoveQueue {
    /// Small partitions are copied at once, so this many of them count as one move.
    private static final int SMALL_MOVES = 16;

    private static final long SMALL_BYTES_MAX = 1 << 20;

    /// Bounds the leader changes that clients see at once, and the size of a command.
    private static final int STEPS_PER_COMMAND_MAX = 100;

    private List<Step> steps = new ArrayList<>();

    List<Step> steps() {
        return Collections.unmodifiableList(steps);
    }

    boolean isEmpty() {
        return steps.isEmpty();
    }

    void replaceAll(List<Step> planned) {
        steps = new ArrayList<>(planned);
    }

    /// Removes and returns the steps that may start now. Discards those whose partition has changed
    /// since the plan, or no longer fits the receiver.
    List<Step> poll(
            ClusterImage image, RunningMoves running, int movesPerNode, DiskGuard.Admission disks) {
        var slots = new Slots(movesPerNode * SMALL_MOVES);
        for (var move : running.all()) {
            var partition = image.partition(move.id);
            if (partition != null && !move.waitsAtCorruption && isCopying(partition, image)) {
                slots.take(move.reason, partition.leader(), move.adding, move.totalBytes);
            }
        }
        var started = new ArrayList<Step>();
        steps.sort(byBacklog(image));
        start(image, slots, disks, started, /* onlyIdleSenders= */ true);
        start(image, slots, disks, started, /* onlyIdleSenders= */ false);
        return started;
    }

    /// A leader sends its largest partitions first, so that all leaders end at about the same time.
    /// The steps of one partition compare as equal, so a stable sort keeps their order.
    private Comparator<Step> byBacklog(ClusterImage image) {
        var senders = new HashMap<PartitionId, Integer>();
        var sizes = new HashMap<PartitionId, Long>();
        var backlogs = new HashMap<Integer, Long>();
        for (var step : steps) {
            var partition = image.partition(step.id());
            int sender = partition == null ? PartitionImage.NO_LEADER : partition.leader();
            if (step.reason().isForEvenLoad()) {
                senders.put(step.id(), sender);
                sizes.merge(step.id(), step.bytes(), Long::sum);
                backlogs.merge(sender, step.bytes(), Long::sum);
            }
        }
        return Comparator.<Step>comparingLong(
                        step -> backlogs.getOrDefault(senders.get(step.id()), Long.MAX_VALUE))
                .thenComparingLong(step -> sizes.getOrDefault(step.id(), 0L))
                .reversed();
    }

    /// Moves the steps that may start to `started`.
    ///
    /// @param onlyIdleSenders applies to steps for an even load
    private void start(
            ClusterImage image,
            Slots slots,
            DiskGuard.Admission disks,
            List<Step> started,
            boolean onlyIdleSenders) {
        var remaining = new ArrayList<Step>(steps.size());
        var busy = new HashSet<PartitionId>();
        started.forEach(step -> busy.add(step.id()));
        for (var step : steps) {
            if (started.size() == STEPS_PER_COMMAND_MAX || busy.contains(step.id())) {
                remaining.add(step);
                continue;
            }
            var partition = image.partition(step.id());
            if (partition != null && partition.targetReplicas().equals(step.source())) {
                busy.add(step.id());
                boolean isPostponed =
                        onlyIdleSenders
                                && step.reason().isForEvenLoad()
                                && !slots.isIdle(partition.leader());
                boolean isNext =
                        !isPostponed
                                && isReady(step, partition, image)
                                && slots.isFree(step, partition.leader());
                switch (isNext ? disks.check(step, partition) : DiskGuard.Verdict.WAIT) {
                    case FITS -> {
                        slots.take(step, partition.leader());
                        disks.onStarted(step);
                        started.add(step);
                    }
                    case WAIT -> remaining.add(step);
                    case REJECTED -> {}
                }
            }
        }
        steps = remaining;
    }

    /// A move that waits for a node uses no bandwidth, and must not delay the others.
    private static boolean isCopying(PartitionImage partition, ClusterImage image) {
        return partition.leader() != PartitionImage.NO_LEADER
                && partition.addingReplicas().stream()
                        .filter(id -> !partition.isr().contains(id))
                        .map(image::node)
                        .anyMatch(node -> node != null && !node.fenced());
    }

    private static boolean isReady(Step step, PartitionImage partition, ClusterImage image) {
        return !partition.reassigning()
                || (!step.reason().isForEvenLoad()
                        && image.balancer().mayRetarget(step.id(), partition)
                        && !replacesAddedReplica(step, partition));
    }

    /// Such a step waits for the running move to complete. A new target would remove the added
    /// replica, which is in sync, before its replacement has any records.
    private static boolean replacesAddedReplica(Step step, PartitionImage partition) {
        return step.target().size() >= step.source().size()
                && !step.target().containsAll(partition.addingReplicas());
    }

    /// Counts the copies that each node sends or receives. Repairs do not wait for other moves.
    private static final class Slots {
        private final int limit;
        private final Map<Integer, Integer> all = new HashMap<>();
        private final Map<Integer, Integer> repairs = new HashMap<>();

        Slots(int limit) {
            this.limit = limit;
        }

        boolean isIdle(int nodeId) {
            return all.getOrDefault(nodeId, 0) < SMALL_MOVES;
        }

        boolean isFree(Step step, int leader) {
            var added = step.added();
            if (added.isEmpty()) {
                return true;
            }
            var used = isRepair(step.reason()) ? repairs : all;
            int allowed = limit - costOf(step.bytes());
            return used.getOrDefault(leader, 0) <= allowed
                    && used.getOrDefault(added.getFirst(), 0) <= allowed;
        }

        void take(Step step, int leader) {
            if (!step.added().isEmpty()) {
                take(step.reason(), leader, step.added(), step.bytes());
            }
        }

        void take(MoveReason reason, int leader, List<Integer> receivers, long bytes) {
            take(reason, leader, costOf(bytes));
            receivers.forEach(nodeId -> take(reason, nodeId, costOf(bytes)));
        }

        private void take(MoveReason reason, int nodeId, int cost) {
            all.merge(nodeId, cost, Integer::sum);
            if (isRepair(reason)) {
                repairs.merge(nodeId, cost, Integer::sum);
            }
        }

        private static boolean isRepair(MoveReason reason) {
            return reason != MoveReason.MANUAL && !reason.isForEvenLoad();
        }

        private static int costOf(long bytes) {
            return bytes <= SMALL_BYTES_MAX ? 1 : SMALL_MOVES;
        }
    }
}
