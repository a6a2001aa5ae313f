package io.moldau.metadata;

import io.moldau.metadata.election.PossibleLoss;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.SharePartitionImage.Range;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Lowers the positions of groups that an election has left beyond the end of their logs: committed
/// offsets, those in open transactions, and the state of share partitions. New records take the
/// offsets of the lost ones, and a group would skip them. If an earlier election had given up the
/// elected log, the positions are lowered to where the two logs diverge.
///
/// A leader epoch in the commit does not prevent that, because librdkafka does not validate it. The
/// epoch stays, so that a client that does can find an earlier divergence (KIP-320). An offset that
/// a link has copied is not lowered, because the link copies the same records again.
@NullMarked
public final class OffsetsBeyondLog {
    /// The default of `max.poll.interval.ms`, within which a consumer notices the new leader.
    private static final long LATE_COMMIT_MS_MAX = 5 * 60_000;

    /// The result of each election, with the offset from which its leader continues.
    private final Map<PartitionId, PossibleLoss> elections;

    private final Set<PartitionId> lowered = new HashSet<>();

    /// @param losses the results of elections that must be corrected in `image`
    public record Result(ClusterImage image, Map<PartitionId, PossibleLoss> losses) {}

    private OffsetsBeyondLog(Map<PartitionId, PossibleLoss> elections) {
        this.elections = elections;
    }

    /// Applies the elections of one command, which has changed the image `before` to `after`.
    /// Returns null if there were none.
    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    public static @Nullable Result lower(
            OffsetTable table, ClusterImage before, ClusterImage after) {
        if (before.parts().topics() == after.parts().topics()) {
            return null;
        }
        var elections = electionsBetween(before, after);
        return elections.isEmpty() ? null : new OffsetsBeyondLog(elections).apply(table, after);
    }

    private static Map<PartitionId, PossibleLoss> electionsBetween(
            ClusterImage before, ClusterImage after) {
        var elections = new LinkedHashMap<PartitionId, PossibleLoss>();
        for (var change : after.topicChangesSince(before)) {
            var earlier = change.before();
            var topic = change.after();
            if (earlier != null && topic != null) {
                for (int i = 0; i < earlier.partitions().size() && topic.hasPartition(i); i++) {
                    var loss = topic.partitions().get(i).possibleLoss();
                    if (loss != null && !loss.equals(earlier.partitions().get(i).possibleLoss())) {
                        // A leader continues after the records in the object store.
                        var tier = after.tieredLogs().log(topic.id(), i);
                        long end =
                                Math.max(loss.endOffset(), tier == null ? 0 : tier.getEndOffset());
                        elections.put(new PartitionId(topic.id(), i), loss.withEndOffset(end));
                    }
                }
            }
        }
        return elections;
    }

    private Result apply(OffsetTable table, ClusterImage image) {
        elections.forEach((id, loss) -> lowerCommitted(table, id, loss, image));
        boolean lowersAll = image.supports(FeatureLevel.MISSING_LOGS);
        var edit = new ImageEdit(image);
        if (lowersAll) {
            lowerPending(image, edit);
            elections.forEach((id, loss) -> lowerShared(id, loss.positionMax(), edit));
        }
        var losses = new LinkedHashMap<PartitionId, PossibleLoss>();
        elections.forEach((id, result) -> {
            var stored = Objects.requireNonNull(image.partition(id)).possibleLoss();
            var loss = lowersAll ? result : Objects.requireNonNull(stored);
            // A consumer may have read records that a disk has lost although it had synced them.
            loss = lowered.contains(id) ? loss.notRuledOut() : loss;
            if (!loss.equals(stored)) {
                losses.put(id, loss);
            }
        });
        return new Result(edit.build(), losses);
    }

    private void lowerCommitted(
            OffsetTable table, PartitionId id, PossibleLoss loss, ClusterImage image) {
        var topic = Objects.requireNonNull(image.topic(id.topicId()));
        if (!table.hasOffsetsFor(topic.name())) {
            return;
        }
        for (var offsets : table.offsetsFor(topic.name())) {
            var committed = offsets.get(id.partition());
            if (committed != null && isBeyond(committed, loss)) {
                table.restore(
                        offsets.group(),
                        topic.name(),
                        topic.id(),
                        CommittedOffsetRows.of(
                                id.partition(), committed.withOffset(loss.positionMax())));
                lowered.add(id);
            }
        }
    }

    private static boolean isBeyond(OffsetAndMetadata committed, PossibleLoss loss) {
        return committed.offset() > loss.positionMax()
                && committed.leaderEpoch() < loss.leaderEpoch()
                && !committed.isCopied();
    }

    private void lowerPending(ClusterImage image, ImageEdit edit) {
        for (var transaction : image.transactions().active()) {
            var before = transaction.open();
            if (before != null) {
                var open = before;
                for (var group : before.offsets().keySet()) {
                    open = open.withChanged(group, this::lowerPending);
                }
                if (!open.equals(before)) {
                    edit.put(transaction.with(open, transaction.changedAtMs()));
                }
            }
        }
    }

    private PendingCommit lowerPending(PendingCommit commit) {
        if (commit.partitions().stream().noneMatch(elections::containsKey)) {
            return commit;
        }
        var block = commit.block();
        var commits = new LinkedHashMap<Uuid, List<PartitionCommit>>();
        block.read((topicId, rows) -> {
            for (int row = 0; row < rows.count(); row++) {
                var id = new PartitionId(topicId, rows.partition(row));
                commits.computeIfAbsent(topicId, _ -> new ArrayList<>())
                        .add(lowerPending(id, rows.get(id.partition())));
            }
        });
        var topics = new ArrayList<TopicCommits>();
        commits.forEach((topicId, each) -> topics.add(new TopicCommits(topicId, "", each)));
        return new PendingCommit(
                // A transactional commit has no expiry time.
                OffsetBlock.of(
                        block.group(),
                        block.commitTimestampMs(),
                        -1,
                        topics,
                        block.coordinatorEpoch()),
                commit.sequence(),
                commit.partitions());
    }

    private PartitionCommit lowerPending(PartitionId id, OffsetAndMetadata pending) {
        var loss = elections.get(id);
        long offset = pending.offset();
        if (loss != null && isBeyond(pending, loss)) {
            offset = loss.positionMax();
            lowered.add(id);
        }
        return new PartitionCommit(
                id.partition(), offset, pending.leaderEpoch(), pending.metadata());
    }

    /// Lowers the positions in a partition of a cluster that has no open transactions.
    static ClusterImage lowerTo(
            long endOffset, PartitionId id, OffsetTable table, ClusterImage image) {
        var name = Objects.requireNonNull(image.topicName(id.topicId()));
        for (var offsets : table.offsetsFor(name)) {
            var committed = offsets.get(id.partition());
            if (committed != null && committed.offset() > endOffset) {
                var rows = CommittedOffsetRows.of(id.partition(), committed.withOffset(endOffset));
                table.restore(offsets.group(), name, id.topicId(), rows);
            }
        }
        var edit = new ImageEdit(image);
        new OffsetsBeyondLog(Map.of()).lowerShared(id, endOffset, edit);
        return edit.build();
    }

    private void lowerShared(PartitionId id, long endOffset, ImageEdit edit) {
        long stateEpoch = edit.shareGroups().lastStateEpoch() + 1;
        for (var group : edit.shareGroups().withTopic(id.topicId())) {
            var state = group.partitions(id.topicId()).get(id.partition());
            var cut = state == null ? null : cutAt(endOffset, state, stateEpoch);
            if (cut != null) {
                edit.shareGroups(
                        edit.shareGroups()
                                .with(group.with(id.topicId(), id.partition(), cut))
                                .withLastStateEpoch(stateEpoch));
                lowered.add(id);
            }
        }
    }

    /// Returns null if the state describes no record from `endOffset` on.
    private static @Nullable SharePartitionImage cutAt(
            long endOffset, SharePartitionImage state, long stateEpoch) {
        var ranges = new ArrayList<Range>();
        long next = state.startOffset();
        for (var range : state.ranges()) {
            long length = Math.min(range.length(), endOffset - next);
            if (length > 0) {
                ranges.add(new Range(length, range.state(), range.deliveryCount()));
            }
            next += range.length();
        }
        return next <= endOffset
                ? null
                : new SharePartitionImage(
                        stateEpoch,
                        state.leaderEpoch(),
                        Math.min(state.startOffset(), endOffset),
                        List.copyOf(ranges));
    }

    /// Lowers the offsets of a commit that arrives after the election, if their leader epochs show
    /// that they follow lost records. Without an epoch, they may as well follow new ones.
    ///
    /// This applies only shortly after a possible loss, because a client may commit an old epoch
    /// with every offset. Sarama repeats the one that it has fetched, or sends 0.
    static void lowerLate(CommittedOffsetRows rows, TopicImage topic, ClusterImage image) {
        for (int row = 0; row < rows.count() && topic.hasPartition(rows.partition(row)); row++) {
            var partition = topic.partitions().get(rows.partition(row));
            var loss = partition.possibleLoss();
            if (loss != null
                    && !loss.isRuledOut()
                    && rows.commitTimestampMs() - loss.timestampMs() < LATE_COMMIT_MS_MAX
                    && rows.leaderEpoch(row) < loss.leaderEpoch()
                    && rows.leaderEpoch(row) >= image.links().copiedEpochEnd(topic.name())
                    && rows.leaderEpoch(row) >= ForeignEpochs.end(partition)
                    && rows.offset(row) > loss.positionMax(rows.leaderEpoch(row))
                    && rows.expireTimestampMs() != OffsetAndMetadata.COPIED
                    && image.supports(FeatureLevel.MISSING_LOGS)) {
                rows.set(
                        row,
                        rows.partition(row),
                        loss.positionMax(rows.leaderEpoch(row)),
                        rows.leaderEpoch(row),
                        rows.metadata(row));
            }
        }
    }
}
