package io.moldau.quorum.balancer.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/// Orders the steps of a move that replaces several replicas of one partition.
///
/// @param rackOf returns a number for the rack of a node id
record StepOrder(ToIntFunction<Integer> rackOf) {
    /// Returns the replicas after a step toward `target` that adds at most one. A replica that is
    /// not in sync is replaced first. The step reduces the number of racks only if `target` does.
    List<Integer> next(List<Integer> source, List<Integer> target, List<Integer> isr) {
        var added = new ArrayList<>(target);
        added.removeAll(source);
        if (added.size() <= 1) {
            return target;
        }
        var next = new ArrayList<>(source);
        source.reversed().stream()
                .filter(id -> !target.contains(id))
                .min(Comparator.comparing(isr::contains))
                .ifPresentOrElse(
                        removed ->
                                next.set(
                                        next.indexOf(removed), replacement(source, removed, added)),
                        () -> next.add(added.getFirst()));
        return List.copyOf(next);
    }

    private int replacement(List<Integer> source, int removed, List<Integer> added) {
        for (int candidate : added.reversed()) {
            var next = source.stream().map(id -> id == removed ? candidate : id).toList();
            if (racks(next) >= racks(source)) {
                return candidate;
            }
        }
        return added.getLast();
    }

    private long racks(List<Integer> replicas) {
        return replicas.stream().mapToInt(rackOf).distinct().count();
    }
}
