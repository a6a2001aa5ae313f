package io.moldau.metadata.share.command;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.AlterShareOffsets;
import io.moldau.metadata.MetadataCommand.ChangeShareGroup;
import io.moldau.metadata.MetadataCommand.SaveSharePartitions;
import io.moldau.metadata.MetadataCommand.ShareCommand;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.FeatureDecisions;
import io.moldau.metadata.decision.GroupDecisions;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.metadata.share.SharePartitionUpdate;
import java.util.ArrayList;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies the commands of share groups. The coordinator epoch fences a former coordinator, the
/// leader epoch a former partition leader, and the state epoch a leader that has missed a reset.
public final class ShareGroupDecisions {
    private static final Outcome SAVED = new Outcome.Done();

    private ShareGroupDecisions() {}

    public static Decision decide(ShareCommand command, ClusterImage image) {
        var unsupported = FeatureDecisions.checkSupported(command, image);
        if (unsupported != null) {
            return new Decision(image, unsupported);
        }
        return switch (command) {
            case ChangeShareGroup change -> change(change, image);
            case AlterShareOffsets alter -> alterOffsets(alter, image);
            case SaveSharePartitions save -> save(save, image);
        };
    }

    private static Decision change(ChangeShareGroup command, ClusterImage image) {
        var change = command.change();
        var rejection = GroupDecisions.checkGroupId(change.groupId());
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var existing = image.shareGroups().group(change.groupId());
        if (existing == null && image.hasGroup(change.groupId())) {
            return notAShareGroup(change.groupId(), image);
        }
        var group =
                (existing == null ? ShareGroupImage.empty(change.groupId()) : existing)
                        .withMembers(change);
        long stateEpoch = image.shareGroups().lastStateEpoch() + 1;
        for (var topicId : change.topics()) {
            var topic = image.topic(topicId);
            if (topic != null) {
                group = withAllPartitions(group, topic, stateEpoch);
            }
        }
        return Decision.done(with(group, stateEpoch, image));
    }

    /// A partition that is added to a known topic starts at 0. With `latest`, the group would miss
    /// the records that were produced before its first fetch.
    private static ShareGroupImage withAllPartitions(
            ShareGroupImage group, TopicImage topic, long stateEpoch) {
        var existing = group.partitions(topic.id());
        var initial =
                SharePartitionImage.startingAt(
                        existing.isEmpty() ? SharePartitionImage.NO_START_OFFSET : 0, stateEpoch);
        var result = group;
        for (int partition = 0; partition < topic.partitions().size(); partition++) {
            if (!existing.containsKey(partition)) {
                result = result.with(topic.id(), partition, initial);
            }
        }
        return result;
    }

    private static Decision alterOffsets(AlterShareOffsets command, ClusterImage image) {

        var group = image.shareGroups().group(command.group());
        if (group == null) {
            return notAShareGroup(command.group(), image);
        }
        if (!group.members().isEmpty()) {
            return Decision.rejected(
                    image, Errors.NON_EMPTY_GROUP, Errors.NON_EMPTY_GROUP.message());
        }
        long stateEpoch = image.shareGroups().lastStateEpoch() + 1;
        for (var topicId : command.deletedTopics()) {
            group = group.withoutTopic(topicId);
        }
        for (var start : command.offsets()) {
            var topic = image.topic(start.topicId());
            if (topic != null && topic.hasPartition(start.partition())) {
                group =
                        group.with(
                                topic.id(),
                                start.partition(),
                                SharePartitionImage.startingAt(start.offset(), stateEpoch));
            }
        }
        return Decision.done(with(group, stateEpoch, image));
    }

    private static ClusterImage with(ShareGroupImage group, long stateEpoch, ClusterImage image) {
        return new ImageEdit(image)
                .shareGroups(image.shareGroups().with(group).withLastStateEpoch(stateEpoch))
                .build();
    }

    private static Decision notAShareGroup(String groupId, ClusterImage image) {
        return Decision.rejected(
                image,
                Errors.GROUP_ID_NOT_FOUND,
                "Group %s is not a share group.".formatted(groupId));
    }

    private static Decision save(SaveSharePartitions command, ClusterImage image) {
        var groups = image.shareGroups();
        var outcomes = new ArrayList<Outcome>(command.updates().size());
        for (var update : command.updates()) {
            var rejection = checkEpochs(update, image);
            outcomes.add(rejection == null ? SAVED : rejection);
            if (rejection == null) {
                var key = update.key();
                groups =
                        groups.with(
                                Objects.requireNonNull(groups.group(key.groupId()))
                                        .with(key.topicId(), key.partition(), update.state()));
            }
        }
        return Decision.accepted(
                new ImageEdit(image).shareGroups(groups).build(),
                new Outcome.BatchOutcome(outcomes));
    }

    private static Outcome.@Nullable Rejected checkEpochs(
            SharePartitionUpdate update, ClusterImage image) {
        var saved = image.shareGroups().partition(update.key());
        var topic = image.topic(update.key().topicId());
        if (topic == null || saved == null || saved.stateEpoch() != update.state().stateEpoch()) {
            return new Outcome.Rejected(
                    Errors.FENCED_STATE_EPOCH, "The share partition was reset or deleted.");
        }
        int leaderEpoch = topic.partitions().get(update.key().partition()).leaderEpoch();
        return leaderEpoch == update.state().leaderEpoch()
                ? null
                : new Outcome.Rejected(
                        Errors.FENCED_LEADER_EPOCH,
                        "The leader epoch is %s, not %s."
                                .formatted(leaderEpoch, update.state().leaderEpoch()));
    }
}
