package io.moldau.metadata.link.command;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.link.command.LinkEdits.invalid;
import static io.moldau.metadata.link.command.LinkEdits.put;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.TopicDecisions;
import io.moldau.metadata.decision.TopicEdit;
import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.CreateLinkedTopic;
import io.moldau.proto.link.FailTopic;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.OpenedCopy;
import io.moldau.proto.link.RaiseLeaderEpoch;
import io.moldau.proto.link.ReportProgress;
import io.moldau.proto.link.ReportUnwritten;
import io.moldau.proto.link.SetFenced;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Applies the commands for the topics of a cluster link. A command from a partition's leader is
/// valid only in its leader epoch, which a promotion ends.
final class LinkedTopicDecisions {
    /// Leaves enough epochs for the leader changes of a partition's lifetime.
    private static final int LEADER_EPOCH_MAX = Integer.MAX_VALUE / 2;

    private LinkedTopicDecisions() {}

    /// Creates the topic and links it in one step, so that no client can write to it in between.
    static Decision create(Link link, CreateLinkedTopic command, ClusterImage image) {
        var id = parseId(command.getTopicId());
        if (id == null || link.getPaused() || link.getPromoted()) {
            return invalid(image, "The link does not accept new topics.");
        }
        if (image.topic(command.getName()) != null) {
            return invalid(image, "The topic already exists in this cluster.");
        }
        var created =
                TopicDecisions.create(
                        new CreateTopic(
                                command.getName(),
                                id,
                                command.getPartitionCount(),
                                (short) command.getReplicationFactor(),
                                command.getAssignmentList().stream()
                                        .map(replicas -> List.copyOf(replicas.getNodeIdsList()))
                                        .toList(),
                                Map.copyOf(command.getConfigsMap()),
                                command.getSeed()),
                        image);
        if (created.outcome() instanceof Outcome.Rejected) {
            return created;
        }
        var topic =
                LinkedTopic.newBuilder()
                        .setName(command.getName())
                        .setLink(link.getName())
                        .setTopicId(id.toString())
                        .setSourceTopicId(command.getSourceTopicId());
        return put(image.links().with(topic.build()), created.image());
    }

    static Decision setFenced(Link link, SetFenced command, ClusterImage image) {
        var links = image.links();
        for (var name : command.getTopicsList()) {
            var topic = links.topic(name);
            if (topic != null && topic.getLink().equals(link.getName())) {
                links = links.with(topic.toBuilder().setFenced(command.getFenced()).build());
            }
        }
        return put(links, image);
    }

    static Decision fail(FailTopic command, ClusterImage image) {
        var topic = find(command.getTopicId(), image);
        if (topic == null || topic.getState() != command.getState() || !Links.isActive(topic)) {
            return invalid(image, "The state of the topic has changed.");
        }
        var failed =
                topic.toBuilder()
                        .setState(Links.isCopy(topic) ? State.FAILED : State.REVERSE_FAILED)
                        .setFailure(command.getFailure());
        return put(image.links().with(failed.build()), image);
    }

    static Decision raiseEpoch(RaiseLeaderEpoch command, ClusterImage image) {
        var topic = find(command.getTopicId(), image);
        int partition = command.getPartition();
        if (topic == null
                || topic.getState() != State.COPYING
                || !isCurrent(topic, partition, command.getLeaderEpoch(), image)) {
            return invalid(image, "The leader epoch is stale.");
        }
        int epoch = command.getNewLeaderEpoch();
        if (epoch <= command.getLeaderEpoch() || epoch > LEADER_EPOCH_MAX) {
            return invalid(image, "The leader epoch %s is out of range.".formatted(epoch));
        }
        var local = new TopicEdit(localOf(topic, image));
        var edit = new ImageEdit(image);
        edit.put(local.set(partition, inEpoch(local.get(partition), epoch)).build());
        if (Cuts.isAtLogEnd(topic, partition)) {
            topic = CutDecisions.withLogEnd(topic, partition, command.getLogEndOffset());
            edit.links(image.links().with(topic));
        }
        long lost = command.getLostTo() - command.getLostFrom();
        if (lost > 0) {
            var loss =
                    "the source deleted offsets %s to %s of partition %s before they were copied"
                            .formatted(command.getLostFrom(), command.getLostTo() - 1, partition);
            var noted =
                    topic.toBuilder().setLoss(loss).setLostRecords(topic.getLostRecords() + lost);
            edit.links(Cuts.giveUp(image.links().with(noted.build())));
        }
        return done(edit.build());
    }

    static Decision reportUnwritten(ReportUnwritten command, ClusterImage image) {
        var topic = find(command.getTopicId(), image);
        if (topic == null || !Links.isReversed(topic)) {
            return invalid(image, "The state of the topic has changed.");
        }
        int partition = command.getPartition();
        long from =
                Math.max(command.getFromOffset(), topic.getUnwrittenEndsOrDefault(partition, 0));
        long to = command.getToOffset();
        if (from >= to) {
            return done(image);
        }
        var loss =
                "this cluster deleted offsets %s to %s of partition %s before they were written back"
                        .formatted(from, to - 1, partition);
        var noted =
                topic.toBuilder()
                        .setLoss(loss)
                        .setLostRecords(topic.getLostRecords() + to - from)
                        .putUnwrittenEnds(partition, to);
        return put(image.links().with(noted.build()), image);
    }

    static Decision report(Link link, ReportProgress command, ClusterImage image) {
        if (command.getValidUntilMsCount() > 0 && image.supports(FeatureLevel.STANDBY_PAIRS)) {
            var renewed = link.toBuilder().putAllReportsValidUntilMs(command.getValidUntilMsMap());
            link.getReportsValidUntilMsMap().keySet().stream()
                    .filter(id -> image.node(id) == null)
                    .forEach(renewed::removeReportsValidUntilMs);
            return put(image.links().with(renewed.build()), image);
        }
        var changed = new HashMap<String, LinkedTopic.Builder>();
        boolean needsSpace = false;
        for (var entry : command.getEntriesList()) {
            var topic = find(entry.getTopicId(), image);
            if (topic != null
                    && acceptsReports(topic, image)
                    && isCurrent(topic, entry.getPartition(), entry.getLeaderEpoch(), image)) {
                var builder = changed.computeIfAbsent(topic.getName(), _ -> topic.toBuilder());
                while (builder.getProgressCount() <= entry.getPartition()) {
                    builder.addProgress(Links.progressOf(topic, builder.getProgressCount()));
                }
                builder.setProgress(entry.getPartition(), entry.getProgress());
                needsSpace |= entry.getProgress().getNeedsSpace();
            }
        }
        // The next cut needs more records, for which only the end of this one makes room.
        var links = needsSpace ? Cuts.giveUp(image.links()) : image.links();
        for (var topic : changed.values()) {
            links = links.with(topic.build());
        }
        return changed.isEmpty() ? done(image) : put(links, image);
    }

    private static boolean acceptsReports(LinkedTopic topic, ClusterImage image) {
        return Links.isActive(topic)
                || (topic.getState() == State.PROMOTED
                        && image.supports(FeatureLevel.PROMOTED_ENDS));
    }

    /// Starts the same new leader epoch in all partitions. That fences the copying, and separates
    /// the copied records from later ones.
    static LinkedTopic promote(LinkedTopic topic, ClusterImage image, ImageEdit edit) {
        var promoted =
                topic.toBuilder()
                        .setState(State.PROMOTED)
                        .setPromotedEpoch(startEpoch(topic, image, edit))
                        .clearFailure()
                        .clearCuts();
        if (image.links().pairLink() != null) {
            promoted.setOpened(
                    OpenedCopy.newBuilder()
                            .setLeaderEpoch(promoted.getPromotedEpoch())
                            .setPartitionCount(localOf(topic, image).partitions().size()));
        }
        return promoted.build();
    }

    /// Returns the new leader epoch of all partitions.
    static int startEpoch(LinkedTopic topic, ClusterImage image, ImageEdit edit) {
        return startEpoch(localOf(topic, image), edit);
    }

    static int startEpoch(TopicImage before, ImageEdit edit) {
        return startEpoch(before, 1, edit);
    }

    static int startEpoch(TopicImage before, int distance, ImageEdit edit) {
        int epoch =
                before.partitions().stream().mapToInt(PartitionImage::leaderEpoch).max().orElse(0)
                        + distance;
        var local = new TopicEdit(before);
        for (int i = 0; i < before.partitions().size(); i++) {
            local.set(i, inEpoch(local.get(i), epoch));
        }
        edit.put(local.build());
        return epoch;
    }

    private static PartitionImage inEpoch(PartitionImage partition, int leaderEpoch) {
        return partition.withEpochs(leaderEpoch, partition.partitionEpoch() + 1);
    }

    static boolean isCurrent(
            LinkedTopic topic, int partition, int leaderEpoch, ClusterImage image) {
        var local = image.partition(topic.getName(), partition);
        return local != null && local.leaderEpoch() == leaderEpoch;
    }

    /// Returns the topic of an entry whose state is not `DELETED`.
    static TopicImage localOf(LinkedTopic topic, ClusterImage image) {
        return Objects.requireNonNull(image.topic(topic.getName()));
    }

    static @Nullable LinkedTopic find(String topicId, ClusterImage image) {
        var id = parseId(topicId);
        var name = id == null ? null : image.topicName(id);
        return name == null ? null : image.links().topic(name);
    }

    static @Nullable Uuid parseId(String topicId) {
        try {
            return Uuid.fromString(topicId);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    static Decision promoteAll(
            Link.Builder link, List<LinkedTopic> topics, boolean isAll, ClusterImage image) {
        if (isAll) {
            link.setPromoted(true).clearReport();
        }
        var edit = new ImageEdit(image);
        var links = image.links().with(link.build());
        for (var topic : topics) {
            links = links.with(promote(topic, image, edit));
        }
        return done(edit.links(links).build());
    }
}
