package io.moldau.metadata;

import static io.moldau.metadata.Decision.done;
import static io.moldau.metadata.Decision.refused;

import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome.Refused;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Applies the commands of group coordinators. A command from a former coordinator is rejected,
/// because it carries a stale leader epoch of the group's `__consumer_offsets` partition.
final class GroupDecisions {
    private static final Outcome ALL_COMMITTED = new Outcome.OffsetsCommitted(List.of());

    private GroupDecisions() {}

    static Decision commit(OffsetBlock block, ClusterImage image) {
        var refusal = coordinatorRefusal(block.group(), block.coordinatorEpoch(), image);
        return refusal == null
                ? new Decision(PendingOffsets.afterCommit(block, image), committed(block, image))
                : new Decision(image, refusal);
    }

    /// Returns the outcome of a commit, which lists the topics that were deleted while the commit
    /// was in flight.
    static Outcome committed(OffsetBlock block, ClusterImage image) {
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

    static Decision delete(DeleteOffsets command, ClusterImage image) {
        var refusal = coordinatorRefusal(command.group(), command.coordinatorEpoch(), image);
        return refusal == null
                ? done(PendingOffsets.afterOffsetDeletion(command, image))
                : new Decision(image, refusal);
    }

    static Decision save(SaveGroup command, ClusterImage image) {
        var group = command.group();
        if (group.groupId().isEmpty()) {
            return refused(image, Errors.INVALID_GROUP_ID, "The group id is empty.");
        }
        var refusal = coordinatorRefusal(group.groupId(), command.coordinatorEpoch(), image);
        return refusal == null
                ? done(new ImageEdit(image).put(group).done())
                : new Decision(image, refusal);
    }

    static Decision change(ChangeConsumerGroup command, ClusterImage image) {
        if (command.group().isEmpty()) {
            return refused(image, Errors.INVALID_GROUP_ID, "The group id is empty.");
        }
        var refusal = coordinatorRefusal(command.group(), command.coordinatorEpoch(), image);
        if (refusal != null) {
            return new Decision(image, refusal);
        }
        var known = image.consumerGroup(command.group());
        var before = known == null ? ConsumerGroupImage.empty(command.group()) : known;
        return done(new ImageEdit(image).put(before.with(command)).done());
    }

    /// Accepts a group that is not in the image, because it may have committed offsets without ever
    /// having had members.
    static Decision delete(DeleteGroup command, ClusterImage image) {
        var refusal = coordinatorRefusal(command.group(), command.coordinatorEpoch(), image);
        if (refusal != null) {
            return new Decision(image, refusal);
        }
        var after = PendingOffsets.afterGroupDeletion(command.group(), image);
        return done(
                image.group(command.group()) == null && image.consumerGroup(command.group()) == null
                        ? after
                        : new ImageEdit(after).removeGroup(command.group()).done());
    }

    static @Nullable Refused coordinatorRefusal(
            String group, int coordinatorEpoch, ClusterImage image) {
        if (coordinatorEpoch == MetadataCommand.ANY_COORDINATOR) {
            return null;
        }
        var topic = image.topic(Topic.GROUP_METADATA_TOPIC_NAME);
        if (topic == null) {
            return new Refused(
                    Errors.NOT_COORDINATOR,
                    "No coordinator is available because the topic %s does not exist."
                            .formatted(Topic.GROUP_METADATA_TOPIC_NAME));
        }
        int number = Utils.abs(group.hashCode()) % topic.partitions().size();
        int current = topic.partitions().get(number).leaderEpoch();
        return current == coordinatorEpoch
                ? null
                : new Refused(
                        Errors.NOT_COORDINATOR,
                        "The coordinator epoch of group %s is %s (the leader epoch of %s-%s), not %s."
                                .formatted(group, current, topic.name(), number, coordinatorEpoch));
    }
}
