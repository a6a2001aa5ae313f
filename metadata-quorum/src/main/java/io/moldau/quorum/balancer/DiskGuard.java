package io.moldau.quorum.balancer;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.metadata.balancer.NodeLoad.Disk;
import io.moldau.quorum.balancer.plan.NodeSpace;
import io.moldau.quorum.balancer.plan.Plan.Step;
import io.moldau.quorum.balancer.plan.Thresholds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks the moves against the latest reports, because partitions grow and disks fill after a plan
/// was made: before a step starts, and while it copies.
final class DiskGuard {
    private final LoadReports reports;
    private final RunningMoves running;

    /// The copies that have completed since their receiver's latest report.
    private final List<Arrival> arrivals = new ArrayList<>();

    private record Arrival(int nodeId, PartitionId id, long bytes, long atMs) {}

    enum Verdict {
        FITS,
        /// The step may fit when the receiver's other copies have ended.
        WAIT,
        /// The step needs a new plan.
        REJECTED
    }

    DiskGuard(LoadReports reports, RunningMoves running) {
        this.reports = reports;
        this.running = running;
    }

    void onCompleted(RunningMoves.Move move, long nowMs) {
        dropReportedArrivals();
        for (int nodeId : move.adding) {
            arrivals.add(new Arrival(nodeId, move.id, sizeOf(move), nowMs));
        }
    }

    /// A node without a report receives nothing until it has sent a new one.
    private void dropReportedArrivals() {
        arrivals.removeIf(arrival -> reports.hasResponded(arrival.nodeId(), arrival.atMs() + 1));
    }

    /// Returns the check for the steps of one command.
    Admission admission(ClusterImage image, Thresholds thresholds) {
        dropReportedArrivals();
        var admission = new Admission(image, thresholds);
        arrivals.forEach(a -> admission.expect(a.nodeId(), a.id(), a.bytes()));
        for (var move : running.all()) {
            move.adding.forEach(id -> admission.expect(id, move.id, sizeOf(move)));
        }
        return admission;
    }

    final class Admission {
        private final ClusterImage image;
        private final Thresholds thresholds;
        private final Map<Integer, Long> expectedBytes = new HashMap<>();

        private Admission(ClusterImage image, Thresholds thresholds) {
            this.image = image;
            this.thresholds = thresholds;
        }

        private void expect(int nodeId, PartitionId id, long size) {
            expectedBytes.merge(nodeId, Math.max(0, size - reports.sizeOf(nodeId, id)), Long::sum);
        }

        Verdict check(Step step, PartitionImage partition) {
            long size = sizeOf(step);
            boolean isInternal =
                    Objects.requireNonNull(image.topic(step.id().topicId())).internal();
            for (int nodeId : step.added()) {
                var load = reports.all().get(nodeId);
                if (load == null || !NodeLoad.hasSize(reports.all(), partition)) {
                    return Verdict.REJECTED;
                }
                var space = new NodeSpace(load, thresholds);
                if (!space.accepts(size, isInternal, step.reason())) {
                    return Verdict.REJECTED;
                }
                space.reserve(expectedBytes.getOrDefault(nodeId, 0L));
                if (!space.accepts(size, isInternal, step.reason())) {
                    return Verdict.WAIT;
                }
            }
            return Verdict.FITS;
        }

        void onStarted(Step step) {
            step.added().forEach(id -> expect(id, step.id(), sizeOf(step)));
        }
    }

    /// Returns the running moves that would take a disk over the limit. If only some of a disk's
    /// moves fit, those of operators are kept first, and then the most urgent ones.
    Set<PartitionId> overLimit(ClusterImage image, Thresholds thresholds) {
        var order =
                Comparator.comparing((RunningMoves.Move move) -> move.reason != MoveReason.MANUAL)
                        .thenComparing(move -> move.reason)
                        .thenComparingLong(move -> move.totalBytes - move.copiedBytes);
        var reserved = new IdentityHashMap<Disk, Long>();
        var overLimit = new HashSet<PartitionId>();
        for (var move : running.all().stream().sorted(order).toList()) {
            var partition = Objects.requireNonNull(image.partition(move.id));
            for (int nodeId : move.adding) {
                var disk = diskOf(nodeId, move.id);
                long remaining = sizeOf(move.id) - reports.sizeOf(nodeId, move.id);
                if (disk == null || remaining <= 0 || partition.isr().contains(nodeId)) {
                    continue;
                }
                long needed = reserved.getOrDefault(disk, 0L) + remaining;
                if (move.reason == MoveReason.MANUAL
                        || (isInternalRepair(move, image) && needed < disk.freeBytes())
                        || needed <= disk.roomBytes(thresholds.diskLimitPercent())) {
                    reserved.put(disk, needed);
                } else {
                    overLimit.add(move.id);
                }
            }
        }
        return overLimit;
    }

    /// See [NodeSpace#accepts].
    private static boolean isInternalRepair(RunningMoves.Move move, ClusterImage image) {
        return move.reason.isUrgent()
                && Objects.requireNonNull(image.topic(move.id.topicId())).internal();
    }

    /// Returns the disk to which the node copies the partition, or null if that is unknown.
    private @Nullable Disk diskOf(int nodeId, PartitionId id) {
        var load = reports.all().get(nodeId);
        if (load == null || load.capacityBytes() == 0) {
            return null;
        }
        return load.disks().stream()
                .filter(disk -> load.disks().size() == 1 || disk.incoming().contains(id))
                .findFirst()
                .orElse(null);
    }

    /// The reports may lack the size: an in-sync replica has not reported, or the partition has
    /// moved between the reports of two nodes.
    private long sizeOf(RunningMoves.Move move) {
        return Math.max(sizeOf(move.id), move.totalBytes / Math.max(1, move.adding.size()));
    }

    private long sizeOf(Step step) {
        return Math.max(sizeOf(step.id()), step.bytes());
    }

    private long sizeOf(PartitionId id) {
        long size = 0;
        for (var load : reports.all().values()) {
            size = Math.max(size, load.sizes().getOrDefault(id, 0L));
        }
        return size;
    }
}
