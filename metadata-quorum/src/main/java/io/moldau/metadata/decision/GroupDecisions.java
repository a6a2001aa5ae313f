package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.done;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.ExpireOffsets;
import io.moldau.metadata.MetadataCommand.RecordRebalance;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.OffsetBlock;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.Rejected;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies the commands of group coordinators, after `RoleFence` has rejected those of a former
/// one.
public final class GroupDecisions {
    private static final Outcome ALL_COMMITTED = new Outcome.OffsetsCommitted(List.of());

    private GroupDecisions() {}

    public static Decision commit(OffsetBlock block, ClusterImage image) {
        return new Decision(PendingOffsets.afterCommit(block, image), commitOutcome(block, image));
    }

    /// Returns the outcome of a commit, which lists the topics that were deleted while the commit
    /// was in flight.
    static Outcome commitOutcome(OffsetBlock block, ClusterImage image) {
        List<Uuid> unknown = null;
        for (int i = 0; i < block.topicCount(); i++) {
            var topicId = block.topicId(i);
            if (image.topic(topicId) == null) {
                unknown = unknown == null ? new ArrayList<>() : unknown;
                unknown.add(topicId);
            }
        }
        return unknown == null ? ALL_COMMITTED : new Outcome.OffsetsCommitted(List.copyOf(unknown));
    }

    public static Decision delete(DeleteOffsets command, ClusterImage image) {
        return done(PendingOffsets.afterOffsetDeletion(command, image));
    }

    public static Decision save(SaveGroup command, ClusterImage image) {
        var group = command.group();
        var rejection = checkGroupId(group.groupId());
        return rejection == null
                ? done(new ImageEdit(image).put(group).build())
                : new Decision(image, rejection);
    }

    public static Decision change(ChangeConsumerGroup command, ClusterImage image) {
        var rejection = checkGroupId(command.group());
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var existing = image.consumerGroup(command.group());
        var before = existing == null ? ConsumerGroupImage.empty(command.group()) : existing;
        return done(new ImageEdit(image).put(command.applyTo(before)).build());
    }

    /// Accepts a group that is not in the image, because it may have committed offsets without ever
    /// having had members.
    public static Decision delete(DeleteGroup command, ClusterImage image) {
        return remove(command.group(), PendingOffsets.afterGroupDeletion(command.group(), image));
    }

    /// Keeps the offsets of open transactions, which their commit renews.
    public static Decision expire(ExpireOffsets command, ClusterImage image) {
        return command.removesGroup() ? remove(command.group(), image) : done(image);
    }

    private static Decision remove(String group, ClusterImage image) {
        return done(
                image.hasGroup(group) || !image.rebalances().of(group).isEmpty()
                        ? new ImageEdit(image)
                                .removeGroup(group)
                                .rebalances(log -> log.with(group, List.of()))
                                .build()
                        : image);
    }

    public static Decision record(RecordRebalance command, ClusterImage image) {
        return done(
                new ImageEdit(image)
                        .rebalances(log -> log.plus(command.group(), command.rebalance()))
                        .build());
    }

    /// Checks a command that may create the group.
    public static @Nullable Rejected checkGroupId(String group) {
        return group.isEmpty()
                ? new Rejected(Errors.INVALID_GROUP_ID, "The group id is empty.")
                : null;
    }
}
