package io.moldau.metadata.link.command;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.link.command.LinkEdits.invalid;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.TopicEdit;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.link.RewindTable;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.link.BeginRewinds;
import io.moldau.proto.link.DropSaved;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.ReportRewinds;
import io.moldau.proto.link.Rewind;
import io.moldau.proto.link.Rewind.Stage;
import io.moldau.proto.link.RewindOrBuilder;
import io.moldau.proto.link.RewindTarget;
import io.moldau.proto.link.RewindTask;
import io.moldau.proto.link.SavedDrop;
import io.moldau.proto.link.TierCut;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Applies one command for rewinds; see `rewind.proto`.
@NullMarked
public final class RewindDecisions {
    private final ClusterImage image;
    private final Map<Uuid, TopicEdit> topics = new HashMap<>();
    private RewindTable table;
    private TieredLogs tiers;

    RewindDecisions(ClusterImage image) {
        this.image = image;
        this.table = image.links().rewinds();
        this.tiers = image.tieredLogs();
    }

    Decision begin(Link link, PairChange change) {
        if (!Pairs.is(link, PairRole.REJOINING) && !Pairs.is(link, PairRole.PROMOTING)) {
            return invalid(image, "The role of the cluster has changed.");
        }
        table = table.without(rewind -> isObsolete(rewind, change.getEpoch()));
        for (var entry : change.getBeginRewinds().getEntriesList()) {
            var target = entry.getTarget();
            if (partitionOf(entry.getTopicId(), entry.getPartition()) == null) {
                return invalid(image, "The partition does not exist.");
            }
            if (target.getSaveFrom() < 0
                    || target.getTruncateTo() < 0
                    || (truncates(target) && target.getTruncateTo() > target.getSaveFrom())) {
                return invalid(image, "The offsets of the rewind are invalid.");
            }
            begin(entry, change, Pairs.is(link, PairRole.REJOINING));
        }
        return result();
    }

    private boolean isObsolete(Rewind rewind, long pairEpoch) {
        if (rewind.getDropsList().stream()
                .flatMap(drop -> drop.getNodesList().stream())
                .anyMatch(image.nodes()::containsKey)) {
            return false;
        }
        var id = Uuid.fromString(rewind.getTopicId());
        return (image.topic(id) == null && !image.trash().contains(id))
                || (rewind.getPairEpoch() != pairEpoch
                        && !RewindTable.isSaving(rewind)
                        && rewind.getUntruncatedCount() == 0);
    }

    /// A rewind that is still saving keeps its target. The controller repeats its request.
    private void begin(BeginRewinds.Entry entry, PairChange change, boolean copiesAgain) {
        var previous =
                Objects.requireNonNullElse(
                        table.get(Uuid.fromString(entry.getTopicId()), entry.getPartition()),
                        Rewind.newBuilder().setPairEpoch(-1).setStage(Stage.CANCELLED).build());
        boolean isSameEpoch = previous.getPairEpoch() == change.getEpoch();
        if (RewindTable.isSaving(previous)
                || (isSameEpoch && previous.getTask().getTarget().equals(entry.getTarget()))) {
            return;
        }
        long id = Math.max(change.getTimeMs(), previous.getTask().getId() + 1);
        advance(
                Rewind.newBuilder()
                        .setTopicId(entry.getTopicId())
                        .setPartition(entry.getPartition())
                        .setTopic(
                                Objects.requireNonNull(
                                                image.topic(Uuid.fromString(entry.getTopicId())))
                                        .name())
                        .addAllDrops(previous.getDropsList())
                        .setPairEpoch(change.getEpoch())
                        .setTask(
                                RewindTask.newBuilder()
                                        .setId(id)
                                        .setTarget(entry.getTarget())
                                        .setCopiesAgain(copiesAgain))
                        .setEarlierSavedRecords(
                                isSameEpoch
                                        ? previous.getEarlierSavedRecords()
                                                + previous.getSavedRecords()
                                        : 0)
                        .setUnsavedEnd(isSameEpoch ? previous.getUnsavedEnd() : 0)
                        .putAllUntruncated(previous.getUntruncatedMap()));
    }

    Decision drop(DropSaved command) {
        for (var entry : command.getEntriesList()) {
            var id = LinkedTopicDecisions.parseId(entry.getTopicId());
            var rewind = id == null ? null : table.get(id, entry.getPartition());
            var drop = entry.getDrop();
            if (rewind == null
                    || rewind.getTask().getId() != drop.getRewindId()
                    || drop.getRangesCount() % 2 != 0) {
                return invalid(image, "The saved records have changed.");
            }
            table = table.with(withDrop(rewind.toBuilder(), drop, image).build());
        }
        return result();
    }

    /// Ends a rewind whose records stay in the topic, and which an export must therefore not print.
    static Rewind.Builder cancel(Rewind.Builder rewind, ClusterImage image) {
        var all =
                SavedDrop.newBuilder()
                        .setRewindId(rewind.getTask().getId())
                        .addRanges(0)
                        .addRanges(Long.MAX_VALUE);
        return withDrop(rewind, all.build(), image).setStage(Stage.CANCELLED).clearProblems();
    }

    /// Saved records stay on a node when its replica moves, so all nodes are listed.
    private static Rewind.Builder withDrop(
            Rewind.Builder rewind, SavedDrop drop, ClusterImage image) {
        return rewind.getDropsList().stream().anyMatch(each -> isSame(each, drop))
                ? rewind
                : rewind.addDrops(
                        drop.toBuilder()
                                .clearNodes()
                                .addAllNodes(new TreeSet<>(image.nodes().keySet())));
    }

    private static boolean isSame(SavedDrop one, SavedDrop other) {
        return one.getRewindId() == other.getRewindId()
                && one.getRangesList().equals(other.getRangesList());
    }

    private static void onDropped(Rewind.Builder rewind, int nodeId, SavedDrop dropped) {
        var drops = List.copyOf(rewind.getDropsList());
        rewind.clearDrops();
        for (var drop : drops) {
            var nodes =
                    drop.getNodesList().stream()
                            .filter(node -> node != nodeId || !isSame(drop, dropped))
                            .toList();
            if (!nodes.isEmpty()) {
                rewind.addDrops(drop.toBuilder().clearNodes().addAllNodes(nodes));
            }
        }
    }

    Decision report(ReportRewinds command) {
        for (var entry : command.getEntriesList()) {
            var id = LinkedTopicDecisions.parseId(entry.getTopicId());
            var rewind = id == null ? null : table.get(id, entry.getPartition());
            if (rewind != null) {
                advance(withReport(rewind, command.getNodeId(), entry));
            }
        }
        return result();
    }

    private static Rewind.Builder withReport(Rewind rewind, int nodeId, ReportRewinds.Entry entry) {
        var changed = rewind.toBuilder();
        var task = entry.getTask();
        boolean saves = RewindTable.isSaving(rewind) && task.equals(rewind.getTask());
        boolean truncates = task.equals(rewind.getUntruncatedMap().get(nodeId));
        if (entry.hasDropped()) {
            onDropped(changed, nodeId, entry.getDropped());
        } else if (entry.hasProblem() && (saves || truncates)) {
            changed.putProblems(nodeId, entry.getProblem());
        } else if (entry.hasSaved() && saves) {
            var savedBy = new TreeSet<>(rewind.getSavedByList());
            savedBy.add(nodeId);
            var cut = entry.getSaved().getTierCut();
            if (entry.getSaved().hasTierCut()
                    && (!rewind.hasTierCut() || endOf(cut) < endOf(rewind.getTierCut()))) {
                changed.setTierCut(cut);
            }
            changed.clearSavedBy()
                    .addAllSavedBy(savedBy)
                    .setSavedRecords(
                            Math.max(rewind.getSavedRecords(), entry.getSaved().getRecords()))
                    .setCompacted(rewind.getCompacted() || entry.getSaved().getCompacted())
                    .removeProblems(nodeId);
        } else if (entry.hasTruncated() && truncates) {
            changed.removeUntruncated(nodeId).removeProblems(nodeId);
            if (task.getId() == rewind.getTask().getId()) {
                changed.setSavedRecords(Math.max(rewind.getSavedRecords(), entry.getTruncated()));
            }
        }
        return changed;
    }

    /// Stores the rewind, and ends its first stage if the in-sync replicas have saved their
    /// records. Every other replica saves its own before it truncates them.
    private void advance(Rewind.Builder rewind) {
        if (mayAdvance(rewind, image)) {
            var partition = partitionOf(rewind.getTopicId(), rewind.getPartition());
            if (partition == null) {
                rewind.setStage(Stage.CANCELLED).clearProblems();
            } else {
                beginTruncation(rewind, partition);
            }
        }
        table = table.with(rewind.build());
    }

    /// Returns true if the first stage can end. That can become so without a report, when a replica
    /// leaves the ISR or the topic is deleted.
    public static boolean mayAdvance(RewindOrBuilder rewind, ClusterImage image) {
        if (rewind.getStage() != Stage.SAVING) {
            return false;
        }
        var id = Uuid.fromString(rewind.getTopicId());
        var topic = image.topic(id);
        if (topic == null) {
            return true;
        }
        // In the second stage, a replica saves only local records, and only those that it removes.
        boolean needsCopy =
                image.tieredLogs().log(id, rewind.getPartition()) != null
                        || !truncates(rewind.getTask().getTarget());
        return rewind.getSavedByList()
                        .containsAll(topic.partitions().get(rewind.getPartition()).isr())
                && (rewind.getSavedByCount() > 0 || !needsCopy);
    }

    private void beginTruncation(Rewind.Builder rewind, PartitionImage partition) {
        var target = rewind.getTask().getTarget();
        var id = Uuid.fromString(rewind.getTopicId());
        var tier = tiers.log(id, rewind.getPartition());

        rewind.clearProblems();
        long offset = truncationOffset(rewind);
        if (offset < target.getSaveFrom() && !copiesAgain()) {
            cancel(rewind, image);
            return;
        }
        rewind.setStage(Stage.TRUNCATING).setTruncatedTo(offset);
        if (offset < target.getSaveFrom()) {
            rewind.setUnsavedEnd(Math.max(rewind.getUnsavedEnd(), target.getSaveFrom()));
        }
        if (!truncates(target)) {
            return;
        }
        for (int nodeId : partition.replicas()) {
            rewind.putUntruncated(nodeId, taskOf(nodeId, rewind));
        }
        if (tier != null && offset < tier.getEndOffset()) {
            var newest = offset == 0 ? null : rewind.getTierCut().getNewest();
            tiers =
                    tiers.with(
                            Objects.requireNonNull(tiers.topics().get(id))
                                    .with(
                                            TieredLogs.rewind(
                                                    tier, newest, partition.leaderEpoch() + 1)));
        }
        topics.computeIfAbsent(id, _ -> new TopicEdit(Objects.requireNonNull(image.topic(id))))
                .set(
                        rewind.getPartition(),
                        partition.withEpochs(
                                partition.leaderEpoch() + 1, partition.partitionEpoch() + 1));
    }

    /// An object cannot be shortened, so the local logs end where the last one that stays ends.
    private long truncationOffset(Rewind.Builder rewind) {
        var target = rewind.getTask().getTarget();
        if (!truncates(target)) {
            return target.getTruncateTo();
        }
        if (rewind.getCompacted()) {
            return 0;
        }
        var tier = tiers.log(Uuid.fromString(rewind.getTopicId()), rewind.getPartition());
        return rewind.hasTierCut() || (tier != null && target.getTruncateTo() < tier.getEndOffset())
                ? Math.min(target.getTruncateTo(), endOf(rewind.getTierCut()))
                : target.getTruncateTo();
    }

    private static long endOf(TierCut cut) {
        return cut.getNewest().getEndOffset();
    }

    private static RewindTask taskOf(int nodeId, Rewind.Builder rewind) {
        var latest = rewind.getTask();
        var task = rewind.getUntruncatedOrDefault(nodeId, latest).toBuilder();
        var target = task.getTargetBuilder();
        target.setSaveFrom(Math.min(target.getSaveFrom(), latest.getTarget().getSaveFrom()))
                .setTruncateTo(Math.min(target.getTruncateTo(), rewind.getTruncatedTo()));
        return task.setCopiesAgain(task.getCopiesAgain() || latest.getCopiesAgain()).build();
    }

    /// Records that are removed without being saved must come back from the peer.
    private boolean copiesAgain() {
        var link = image.links().pairLink();
        return link != null && Pairs.is(link, PairRole.REJOINING);
    }

    private static boolean truncates(RewindTarget target) {
        return target.getTruncateTo() != RewindTable.NO_TRUNCATION;
    }

    private @Nullable PartitionImage partitionOf(String topicId, int partition) {
        var id = LinkedTopicDecisions.parseId(topicId);
        var topic = id == null ? null : image.topic(id);
        return topic == null || !topic.hasPartition(partition)
                ? null
                : topic.partitions().get(partition);
    }

    private Decision result() {
        var edit = new ImageEdit(image).links(image.links().with(table)).tieredLogs(tiers);
        topics.values().forEach(topic -> edit.put(topic.build()));
        return done(edit.build());
    }
}
