package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.link.RewindLimit;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.CommitSegment;
import io.moldau.proto.tiering.LogChange;
import io.moldau.proto.tiering.MoveStart;
import io.moldau.proto.tiering.SetMarker;
import io.moldau.proto.tiering.TieredLog;
import io.moldau.proto.tiering.TieringChange;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies the commands of tiered storage; see `tiering.proto`.
public final class TieringDecisions {
    private TieringDecisions() {}

    public static Decision decide(TieringChange change, ClusterImage image) {
        return switch (change.getKindCase()) {
            case LOG -> changeLog(change.getLog(), image);
            case SET_MARKER -> setMarker(change.getSetMarker(), image);
            case FORGET_PREFIX ->
                    done(with(image.tieredLogs().withoutPrefix(change.getForgetPrefix()), image));
            case STORE -> StoreDecisions.decide(change.getStore(), image);
            case KIND_NOT_SET -> invalid("The command has no change.", image);
        };
    }

    private static Decision setMarker(SetMarker command, ClusterImage image) {
        var state = image.tieredLogs().state();
        if (!state.getMarker().isEmpty()
                || state.getMarkerPrefix().isEmpty()
                || !command.getKey().startsWith(state.getMarkerPrefix())) {
            return done(image);
        }
        return done(
                with(
                        image.tieredLogs()
                                .with(state.toBuilder().setMarker(command.getKey()).build()),
                        image));
    }

    private static Decision changeLog(LogChange change, ClusterImage image) {
        var topicId = parse(change.getTopicId());
        var topic = topicId == null ? null : image.topic(topicId);
        var log =
                topic == null || !topic.hasPartition(change.getPartition())
                        ? null
                        : image.tieredLogs().log(topicId, change.getPartition());
        if (log == null || log.getGeneration() != change.getGeneration()) {
            return rejected(
                    image,
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "The topic was deleted, or its tiered storage was disabled.");
        }
        int leaderEpoch = topic.partitions().get(change.getPartition()).leaderEpoch();
        if (change.getLeaderEpoch() != leaderEpoch) {
            return rejected(
                    image,
                    Errors.FENCED_LEADER_EPOCH,
                    "The leader epoch is %s, not %s."
                            .formatted(leaderEpoch, change.getLeaderEpoch()));
        }
        if (log.getAdopting() != change.hasAdopt()) {
            return invalid(
                    log.getAdopting()
                            ? "The partition has not been compared with the object store since the recovery."
                            : "The partition has already been compared with the object store.",
                    image);
        }
        if ((change.hasCommit() || change.hasMoveStart()) && RewindLimit.holdsAll(image.links())) {
            return rejected(
                    image,
                    Errors.FENCED_LEADER_EPOCH,
                    "The remote log cannot change until the cluster is a primary or a standby again.");
        }
        return switch (change.getKindCase()) {
            case COMMIT -> commit(change.getCommit(), log, image);
            case MOVE_START -> moveStart(change.getMoveStart(), log, image);
            case DELETED_OFFSET ->
                    done(
                            with(
                                    log.toBuilder()
                                            .setDeletedOffset(
                                                    Math.min(
                                                            log.getStartOffset(),
                                                            Math.max(
                                                                    log.getDeletedOffset(),
                                                                    change.getDeletedOffset()))),
                                    image));
            case ADOPT -> adopt(change.getAdopt(), log, image);
            case KIND_NOT_SET -> invalid("The command has no change.", image);
        };
    }

    private static Decision commit(CommitSegment command, TieredLog log, ClusterImage image) {
        var segment = command.getSegment();
        if (log.hasNewest() && log.getNewest().equals(segment)) {
            return done(image);
        }
        var first = command.hasFirst() ? command.getFirst() : segment;
        boolean continues =
                log.hasNewest()
                        ? first.getStartOffset() == log.getEndOffset()
                        : first.getStartOffset() >= log.getEndOffset();
        if (!continues
                || first.getNumber() != log.getNextNumber()
                || segment.getEndOffset() <= segment.getStartOffset()) {
            return invalid(
                    "Segment %s from offset %s does not continue the remote log, which ends before segment %s at offset %s."
                            .formatted(
                                    first.getNumber(),
                                    first.getStartOffset(),
                                    log.getNextNumber(),
                                    log.getEndOffset()),
                    image);
        }
        return done(with(TieredLogs.append(log, command).toBuilder(), image));
    }

    private static Decision moveStart(MoveStart command, TieredLog log, ClusterImage image) {
        long offset = command.getOffset();
        if (offset <= log.getStartOffset()) {
            return done(image);
        }
        var changed = log.toBuilder().setStartOffset(offset);
        if (offset >= log.getSkipped().getEndOffset()) {
            changed.clearSkipped();
        }
        if (offset >= log.getEndOffset()) {
            return done(
                    with(
                            changed.setEndOffset(offset)
                                    .clearOldest()
                                    .clearNewest()
                                    .clearStartEpoch()
                                    .clearMaxTimestampMs(),
                            image));
        }
        var oldest = command.getOldest();
        if (offset < oldest.getStartOffset() || offset >= oldest.getEndOffset()) {
            return rejected(
                    image,
                    Errors.INVALID_UPDATE_VERSION,
                    "A segment that contains offset %s was committed meanwhile.".formatted(offset));
        }
        return done(with(changed.setOldest(oldest).setStartEpoch(command.getEpoch()), image));
    }

    /// The new leader epoch makes the leader compare its log with the adopted segments.
    private static Decision adopt(TieredLog adopted, TieredLog log, ClusterImage image) {
        if (adopted.getStartOffset() < log.getStartOffset()
                || adopted.getEndOffset() < log.getEndOffset()) {
            return invalid("The adopted segments are older than the metadata.", image);
        }
        var changed =
                with(
                        adopted.toBuilder()
                                .setTopicId(log.getTopicId())
                                .setGeneration(log.getGeneration())
                                .setPartition(log.getPartition())
                                .clearAdopting(),
                        image);
        var topic = changed.topic(Uuid.fromString(log.getTopicId()));
        var partition = topic.partitions().get(log.getPartition());
        var edit = new TopicEdit(topic);
        edit.set(
                log.getPartition(),
                new PartitionChange(
                                topic,
                                log.getPartition(),
                                partition,
                                PartitionRules.of(topic.name(), changed))
                        .withNewLeaderEpoch()
                        .build());
        return done(new ImageEdit(changed).put(edit.build()).build());
    }

    private static ClusterImage with(TieredLog.Builder log, ClusterImage image) {
        var logs = image.tieredLogs();
        return with(
                logs.with(logs.topics().get(Uuid.fromString(log.getTopicId())).with(log.build())),
                image);
    }

    private static ClusterImage with(TieredLogs logs, ClusterImage image) {
        return new ImageEdit(image).tieredLogs(logs).build();
    }

    private static @Nullable Uuid parse(String topicId) {
        try {
            return Uuid.fromString(topicId);
        } catch (RuntimeException _) {
            return null;
        }
    }

    private static Decision invalid(String message, ClusterImage image) {
        return rejected(image, Errors.INVALID_REQUEST, message);
    }
}
