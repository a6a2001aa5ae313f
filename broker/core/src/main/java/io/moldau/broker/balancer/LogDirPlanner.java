package io.moldau.broker.balancer;

import io.moldau.quorum.balancer.plan.Thresholds;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/// Chooses the next move between the log directories of one node. Each directory's share of the
/// node's bytes is proportional to its capacity. A pure function.
final class LogDirPlanner {
    /// A replica that is nearly as large as the difference between two directories only reverses
    /// it.
    private static final double GAP_SHARE_MAX = 0.75;

    /// A replica below this part of the difference is not worth a move.
    private static final double GAP_SHARE_MIN = 1e-4;

    private final List<Directory> directories;
    private final Thresholds thresholds;
    private final double bytesPerCapacity;

    /// @param fileSystem equal for directories that share their space, so that a move is useless
    /// @param replicaBytes the size of all its replicas
    /// @param movable the sizes of the replicas that may be moved
    /// @param isBusy true if it is stalled or awaits its disk, or its replicas have yet to copy
    ///   records from other nodes; its file system then receives nothing
    record Directory(
            int index,
            Object fileSystem,
            long capacityBytes,
            long freeBytes,
            long replicaBytes,
            Map<TopicPartition, Long> movable,
            boolean isBusy) {

        private double usedPercent(long moreBytes) {
            return 100.0 * (capacityBytes - freeBytes + moreBytes) / capacityBytes;
        }
    }

    record Move(TopicPartition partition, int targetIndex) {}

    private LogDirPlanner(List<Directory> directories, Thresholds thresholds) {
        this.directories = directories;
        this.thresholds = thresholds;
        bytesPerCapacity =
                (double) directories.stream().mapToLong(Directory::replicaBytes).sum()
                        / Math.max(
                                1, directories.stream().mapToLong(Directory::capacityBytes).sum());
    }

    /// @param evensOut false to move replicas only off directories that are full
    static Optional<Move> next(
            List<Directory> directories, Thresholds thresholds, boolean evensOut) {
        return new LogDirPlanner(directories, thresholds).next(evensOut);
    }

    private Optional<Move> next(boolean evensOut) {
        var order = Comparator.comparing(this::isFull).thenComparingDouble(this::excess);
        var sorted = directories.stream().sorted(order).toList();
        for (var from : sorted.reversed()) {
            for (var to : sorted) {
                var move =
                        from.fileSystem().equals(to.fileSystem()) || isBusy(to.fileSystem())
                                ? Optional.<Move>empty()
                                : between(from, to, evensOut);
                if (move.isPresent()) {
                    return move;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Move> between(Directory from, Directory to, boolean evensOut) {
        if (isFull(from)) {
            double overTarget = from.usedPercent(0) - thresholds.diskTargetPercent();
            return closest(from, to, overTarget / 100 * from.capacityBytes(), Double.MAX_VALUE);
        }
        double gap = excess(from) - excess(to);
        boolean isUneven = excess(from) > tolerance(from) || -excess(to) > tolerance(to);
        return evensOut && isUneven && gap > Math.min(tolerance(from), tolerance(to))
                ? closest(from, to, gap / 2, GAP_SHARE_MAX * gap)
                : Optional.empty();
    }

    private Optional<Move> closest(Directory from, Directory to, double ideal, double sizeMax) {
        return from.movable().entrySet().stream()
                .filter(replica -> replica.getValue() > GAP_SHARE_MIN * ideal)
                .filter(replica -> replica.getValue() <= sizeMax)
                .filter(replica ->
                        to.usedPercent(replica.getValue()) <= thresholds.diskTargetPercent())
                .min(Comparator.comparingDouble(replica -> Math.abs(replica.getValue() - ideal)))
                .map(replica -> new Move(replica.getKey(), to.index()));
    }

    private boolean isBusy(Object fileSystem) {
        return directories.stream()
                .anyMatch(dir -> dir.isBusy() && dir.fileSystem().equals(fileSystem));
    }

    private boolean isFull(Directory directory) {
        return directory.usedPercent(0) > thresholds.diskLimitPercent();
    }

    private double share(Directory directory) {
        return bytesPerCapacity * directory.capacityBytes();
    }

    private double excess(Directory directory) {
        return directory.replicaBytes() - share(directory);
    }

    private double tolerance(Directory directory) {
        return Math.max(
                share(directory) * thresholds.tolerancePercent() / 100,
                (double) thresholds.toleranceBytes());
    }
}
