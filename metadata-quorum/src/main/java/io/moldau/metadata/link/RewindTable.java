package io.moldau.metadata.link;

import io.moldau.proto.link.Rewind;
import io.moldau.proto.link.SavedDrop;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The rewinds by topic ID and partition; see `rewind.proto`. Immutable.
///
/// A rewind outlasts its link, because a replica that was offline must truncate its log whenever it
/// returns.
@NullMarked
public record RewindTable(PMap<String, Rewind> byPartition) {
    public static final RewindTable EMPTY = new RewindTable(HashTreePMap.empty());

    /// The `truncate_to` of a target that only saves.
    public static final long NO_TRUNCATION = Long.MAX_VALUE;

    static RewindTable of(List<Rewind> rewinds) {
        var table = EMPTY;
        for (var rewind : rewinds) {
            table = table.with(rewind);
        }
        return table;
    }

    public @Nullable Rewind get(Uuid topicId, int partition) {
        return byPartition.isEmpty() ? null : byPartition.get(keyOf(topicId.toString(), partition));
    }

    private static String keyOf(String topicId, int partition) {
        return topicId + "/" + partition;
    }

    public Collection<Rewind> all() {
        return byPartition.values();
    }

    List<Rewind> sorted() {
        return byPartition.isEmpty()
                ? List.of()
                : all().stream()
                        .sorted(
                                Comparator.comparing(Rewind::getTopicId)
                                        .thenComparingInt(Rewind::getPartition))
                        .toList();
    }

    public boolean isSaving() {
        return all().stream().anyMatch(RewindTable::isSaving);
    }

    public static boolean isSaving(Rewind rewind) {
        return rewind.getStage() == Rewind.Stage.SAVING;
    }

    /// Returns the drops that a node can do now. A replica saves its records when it truncates
    /// them.
    public static List<SavedDrop> dueDrops(Rewind rewind, int nodeId) {
        return rewind.containsUntruncated(nodeId)
                ? List.of()
                : rewind.getDropsList().stream()
                        .filter(drop -> drop.getNodesList().contains(nodeId))
                        .toList();
    }

    /// Includes those of the partition's earlier rewinds in the same epoch.
    public static long savedRecords(Rewind rewind) {
        return rewind.getEarlierSavedRecords() + rewind.getSavedRecords();
    }

    /// Returns why the latest attempts of the replicas have failed.
    public static List<String> problems(Rewind rewind, String topic) {
        return rewind.getProblemsMap().entrySet().stream()
                .map(each ->
                        "%s-%s on node %s: %s"
                                .formatted(
                                        topic,
                                        rewind.getPartition(),
                                        each.getKey(),
                                        each.getValue()))
                .toList();
    }

    public RewindTable with(Rewind rewind) {
        return new RewindTable(
                byPartition.plus(keyOf(rewind.getTopicId(), rewind.getPartition()), rewind));
    }

    public RewindTable without(Predicate<Rewind> isObsolete) {
        var remaining = byPartition;
        for (var entry : byPartition.entrySet()) {
            if (isObsolete.test(entry.getValue())) {
                remaining = remaining.minus(entry.getKey());
            }
        }
        return new RewindTable(remaining);
    }

    /// Keeps only the truncations and drops that are due. The cluster may accept writes from now
    /// on.
    RewindTable withoutPair() {
        var remaining = EMPTY;
        for (var rewind : all()) {
            if (rewind.getUntruncatedCount() > 0 || rewind.getDropsCount() > 0) {
                var ended = rewind.toBuilder().setPairEpoch(-1).setStage(Rewind.Stage.CANCELLED);
                remaining = remaining.with(ended.build());
            }
        }
        return remaining;
    }
}
