package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.OffsetBlock;
import io.moldau.metadata.OpenTransaction;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PendingCommit;
import java.util.HashSet;
import java.util.function.UnaryOperator;

/// Orders the pending offsets of open transactions with the other commands of their group.
///
/// A transactional commit has its position in the metadata log where it was sent, not where its
/// transaction ends. So when a later commit or deletion takes effect, the earlier pending offsets
/// of the same partitions are dropped. Below [FeatureLevel#ORDERED_TRANSACTIONS] nothing is
/// dropped, because nodes of the previous release must reach the same state.
final class PendingOffsets {

    private PendingOffsets() {}

    /// Adds a commit to `open`, where it replaces the earlier offsets of the same partitions.
    static OpenTransaction add(OpenTransaction open, OffsetBlock block, ClusterImage image) {
        if (!isOrdered(image)) {
            return open.with(PendingCommit.of(block, 0));
        }
        long last = 0;
        for (var transaction : image.transactions().withGroup(block.group())) {
            for (var commit : transaction.pendingCommits(block.group())) {
                last = Math.max(last, commit.sequence());
            }
        }
        var added = PendingCommit.of(block, last + 1);
        return open.withChanged(block.group(), commit -> commit.without(added.partitions()))
                .with(added);
    }

    /// Applies a commit outside of a transaction, which is later than every pending one.
    static ClusterImage afterCommit(OffsetBlock block, ClusterImage image) {
        return supersede(block, Long.MAX_VALUE, image);
    }

    /// Applies the commits of `committed`, which `image` no longer has as an open transaction.
    static ClusterImage afterTransaction(OpenTransaction committed, ClusterImage image) {
        var after = image;
        for (var commits : committed.offsets().values()) {
            for (var commit : commits) {
                after = supersede(commit.block(), commit.sequence(), after);
            }
        }
        return after;
    }

    private static ClusterImage supersede(OffsetBlock block, long sequence, ClusterImage image) {
        if (!isAffected(block.group(), image)) {
            return image;
        }
        var overwritten = block.partitions();
        return change(
                block.group(),
                commit -> commit.sequence() < sequence ? commit.supersededIn(overwritten) : commit,
                image);
    }

    static ClusterImage afterOffsetDeletion(DeleteOffsets command, ClusterImage image) {
        if (!isAffected(command.group(), image)) {
            return image;
        }
        var deleted = new HashSet<PartitionId>();
        for (var requested : command.topics()) {
            var topic = image.topic(requested.topic());
            if (topic != null) {
                requested
                        .partitions()
                        .forEach(index -> deleted.add(new PartitionId(topic.id(), index)));
            }
        }
        return change(command.group(), commit -> commit.without(deleted), image);
    }

    static ClusterImage afterGroupDeletion(String group, ClusterImage image) {
        return isAffected(group, image)
                ? change(group, commit -> commit.without(commit.partitions()), image)
                : image;
    }

    private static boolean isAffected(String group, ClusterImage image) {
        return isOrdered(image) && image.transactions().hasPendingOffsets(group);
    }

    private static boolean isOrdered(ClusterImage image) {
        return image.supports(FeatureLevel.ORDERED_TRANSACTIONS);
    }

    private static ClusterImage change(
            String group, UnaryOperator<PendingCommit> change, ClusterImage image) {
        var after = image;
        for (var transaction : image.transactions().withGroup(group)) {
            var open = transaction.open().withChanged(group, change);
            if (!open.equals(transaction.open())) {
                after =
                        new ImageEdit(after)
                                .put(transaction.with(open, transaction.changedAtMs()))
                                .build();
            }
        }
        return after;
    }
}
