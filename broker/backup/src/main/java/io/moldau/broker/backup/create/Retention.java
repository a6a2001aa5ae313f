package io.moldau.broker.backup.create;

import io.moldau.metadata.backup.Backups;
import io.moldau.proto.backup.Backup;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Selects the scheduled backups to delete: those that have expired, and older ones when the
/// cluster is close to its limit of backups.
final class Retention {
    /// Leaves room for the backups that are being deleted.
    static final int THINNED_ABOVE = Backups.BACKUPS_MAX - 100;

    private Retention() {}

    /// Returns the next backup to delete.
    ///
    /// @param retentionMs negative for no limit
    /// @param recentMs a backup that is younger than this stays in the list for a while after its
    ///   deletion
    static Optional<Backup> next(Backups backups, long retentionMs, long recentMs, long nowMs) {
        var published = backups.published();
        var scheduled = published.stream().filter(Retention::isScheduled).toList();
        // The newest one, and those that a later one with gaps or damage cannot replace.
        var kept = new HashSet<Long>();
        Stream.of(
                        scheduled.stream(),
                        scheduled.stream().filter(backup -> backup.getGapCount() == 0),
                        backups.complete().stream().filter(Retention::isScheduled))
                .forEach(some ->
                        some.reduce((_, later) -> later)
                                .ifPresent(last -> kept.add(last.getNumber())));
        Predicate<Backup> mayDelete =
                backup -> !kept.contains(backup.getNumber()) && !backups.isBeingRead(backup);
        var expired =
                scheduled.stream()
                        .filter(backup ->
                                retentionMs >= 0 && nowMs - backup.getBegunMs() > retentionMs)
                        .filter(mayDelete)
                        .findFirst();
        if (expired.isPresent() || published.size() <= THINNED_ABOVE) {
            return expired;
        }
        Comparator<Integer> order =
                Comparator.comparing((Integer i) ->
                                nowMs - scheduled.get(i).getCompletedMs() <= recentMs)
                        .thenComparingDouble(i -> lossOf(scheduled, i, nowMs));
        return IntStream.range(0, scheduled.size())
                .filter(i -> mayDelete.test(scheduled.get(i)))
                .boxed()
                .min(order)
                .map(scheduled::get);
    }

    private static boolean isScheduled(Backup backup) {
        return backup.getRequest().getScheduled();
    }

    /// Returns the time between a backup's neighbors relative to its age, so that the intervals
    /// grow with the age. The oldest backup is the last to be deleted. It must not be the newest.
    private static double lossOf(List<Backup> scheduled, int index, long nowMs) {
        return index == 0
                ? Double.MAX_VALUE
                : (double)
                                (scheduled.get(index + 1).getBegunMs()
                                        - scheduled.get(index - 1).getBegunMs())
                        / Math.max(1, nowMs - scheduled.get(index).getBegunMs());
    }
}
