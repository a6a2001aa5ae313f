package io.moldau.broker.group.share;

import io.moldau.broker.group.common.GroupView;
import io.moldau.broker.group.common.HeartbeatGroup;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Adapts a [ShareGroup] to the [Group] interface. A share group has no committed offsets, so it
/// rejects the requests for them as Kafka does.
final class ShareGroupAdapter extends HeartbeatGroup {
    private final ShareGroup group;

    ShareGroupAdapter(ShareGroup group) {
        this.group = group;
    }

    @Override
    public String groupId() {
        return group.groupId();
    }

    @Override
    public int generation() {
        return group.epoch();
    }

    @Override
    public boolean isEmpty() {
        return group.size() == 0;
    }

    /// An empty share group is a queue without consumers, and its position must be kept.
    @Override
    public boolean expires() {
        return false;
    }

    @Override
    public long stateSinceMs() {
        return 0; // Only the expiry of offsets uses it.
    }

    @Override
    public long wakeAtMs() {
        return group.wakeAtMs();
    }

    @Override
    public Optional<String> protocolType() {
        return Optional.of(ShareGroupType.NAME);
    }

    @Override
    public Optional<Set<String>> subscribedTopics() {
        return Optional.of(group.subscribedTopics());
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        return group.subscribedTopics().contains(topic);
    }

    @Override
    public Errors validateCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs) {
        return Errors.GROUP_ID_NOT_FOUND;
    }

    @Override
    public Errors validateOffsetDelete() {
        return Errors.GROUP_ID_NOT_FOUND;
    }

    @Override
    public boolean usesMemberEpochs(String memberId) {
        return false;
    }

    @Override
    public Errors validateOffsetFetch(@Nullable String memberId, int memberEpoch) {
        return Errors.NONE;
    }

    @Override
    public GroupView view() {
        var view = group.view();
        var members =
                view.members().stream()
                        .map(ShareGroupView.Member::image)
                        .map(member ->
                                GroupView.memberIdentity(
                                        member.memberId(),
                                        null,
                                        member.clientId(),
                                        member.clientHost(),
                                        0))
                        .toList();
        return new GroupView(
                groupId(),
                ShareGroupType.NAME,
                view.state(),
                ShareGroupType.NAME,
                "",
                false,
                members);
    }
}
