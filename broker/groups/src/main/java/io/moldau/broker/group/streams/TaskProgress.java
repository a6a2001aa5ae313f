package io.moldau.broker.group.streams;

import static java.util.Objects.requireNonNullElse;

import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import io.moldau.metadata.streams.TaskLag;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The latest report of a member about its tasks and their changelog offsets. It is not saved: a
/// new coordinator requests it again.
///
/// @param owned the tasks that the member runs
/// @param offsets see [StreamsHeartbeat.TaskReport]
/// @param endOffsets see [StreamsHeartbeat.TaskReport]
public record TaskProgress(
        MemberTasks owned, Map<TaskId, Long> offsets, Map<TaskId, Long> endOffsets) {
    static final TaskProgress NONE = new TaskProgress(MemberTasks.NONE, Map.of(), Map.of());

    /// The most tasks that a member does not hold, but whose offsets are retained.
    static final int OTHER_OFFSETS_MAX = 1_000;

    /// Applies a report. It retains what concerns the member's own tasks. The offsets of other
    /// tasks only help to find local state, so at most `othersMax` of them are retained.
    TaskProgress with(
            StreamsHeartbeat.TaskReport report,
            Predicate<TaskId> isHeld,
            ResolvedTopology topology,
            int othersMax) {
        return new TaskProgress(
                heldTasks(requireNonNullElse(report.owned(), owned), isHeld),
                retained(
                        requireNonNullElse(report.offsets(), offsets), isHeld, topology, othersMax),
                retained(
                        requireNonNullElse(report.endOffsets(), endOffsets),
                        isHeld,
                        topology,
                        othersMax));
    }

    /// Returns the number of offsets that there would be if [#with] retained all.
    int offsetCountWith(StreamsHeartbeat.TaskReport report) {
        return requireNonNullElse(report.offsets(), offsets).size()
                + requireNonNullElse(report.endOffsets(), endOffsets).size();
    }

    int offsetCount() {
        return offsets.size() + endOffsets.size();
    }

    private static MemberTasks heldTasks(MemberTasks tasks, Predicate<TaskId> isHeld) {
        UnaryOperator<Set<TaskId>> held =
                all -> all.stream().filter(isHeld).collect(Collectors.toSet());
        return new MemberTasks(
                held.apply(tasks.active()),
                held.apply(tasks.standby()),
                held.apply(tasks.warmup()));
    }

    private static Map<TaskId, Long> retained(
            Map<TaskId, Long> reported,
            Predicate<TaskId> isHeld,
            ResolvedTopology topology,
            int othersMax) {
        var retained = new TreeMap<TaskId, Long>();
        Stream.concat(
                        reported.keySet().stream().filter(isHeld),
                        reported.keySet().stream()
                                .filter(isHeld.negate().and(topology::contains))
                                .limit(othersMax))
                .forEach(task -> retained.put(task, reported.get(task)));
        return Collections.unmodifiableMap(retained);
    }

    /// Returns the position of the task's local state, or -1 if there is none or it is unknown.
    long offset(TaskId task) {
        long offset = offsets.getOrDefault(task, -1L);
        return offset < 0 || offset == Long.MAX_VALUE ? -1 : offset;
    }

    /// Returns the number of changelog offsets that the member has not restored yet.
    public OptionalLong lag(TaskId task) {
        return TaskLag.of(offsets.get(task), endOffsets.get(task));
    }
}
