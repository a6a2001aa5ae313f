package io.moldau.metadata;

import java.util.Collection;
import java.util.function.UnaryOperator;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/// A transaction that has been neither committed nor aborted.
///
/// @param startedAtMs the start time, from the wall clock of the node that submitted the command
/// @param partitions the partitions that the transaction may write to
/// @param offsets the pending offset commits by group, in log order; a group that was added but has
///   no commits yet has an empty list
public record OpenTransaction(
        long startedAtMs,
        PSet<PartitionId> partitions,
        PMap<String, PVector<PendingCommit>> offsets) {

    static OpenTransaction startedAt(long nowMs) {
        return new OpenTransaction(nowMs, HashTreePSet.empty(), HashTreePMap.empty());
    }

    public OpenTransaction with(Collection<PartitionId> added) {
        return new OpenTransaction(startedAtMs, partitions.plusAll(added), offsets);
    }

    public OpenTransaction withGroup(String group) {
        return offsets.containsKey(group)
                ? this
                : new OpenTransaction(
                        startedAtMs, partitions, offsets.plus(group, TreePVector.empty()));
    }

    public OpenTransaction with(PendingCommit commit) {
        var group = commit.block().group();
        var before = offsets.getOrDefault(group, TreePVector.empty());
        return new OpenTransaction(
                startedAtMs, partitions, offsets.plus(group, before.plus(commit)));
    }

    /// Applies `change` to each commit of `group`, and removes commits that have no partition left.
    /// The group remains part of the transaction.
    public OpenTransaction withChanged(String group, UnaryOperator<PendingCommit> change) {
        var before = offsets.get(group);
        if (before == null) {
            return this;
        }
        var after =
                before.stream()
                        .map(change)
                        .filter(commit -> !commit.partitions().isEmpty())
                        .toList();
        return after.equals(before)
                ? this
                : new OpenTransaction(
                        startedAtMs, partitions, offsets.plus(group, TreePVector.from(after)));
    }

    /// Returns a copy without the given partitions of a deleted topic.
    OpenTransaction without(Collection<PartitionId> deleted) {
        return new OpenTransaction(startedAtMs, partitions.minusAll(deleted), offsets);
    }
}
