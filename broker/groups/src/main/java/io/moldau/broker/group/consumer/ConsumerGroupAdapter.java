package io.moldau.broker.group.consumer;

import io.moldau.broker.group.classic.ClassicSubscriptions;
import io.moldau.broker.group.common.GroupView;
import io.moldau.broker.group.common.HeartbeatGroup;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Adapts a [ConsumerGroup] to the [Group] interface.
final class ConsumerGroupAdapter extends HeartbeatGroup {
    static final String TYPE = "consumer";

    private final ConsumerGroup group;

    ConsumerGroupAdapter(ConsumerGroup group) {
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
        return group.isEmpty();
    }

    @Override
    public long stateSinceMs() {
        return group.stateSinceMs();
    }

    @Override
    public long wakeAtMs() {
        return group.wakeAtMs();
    }

    @Override
    public Optional<String> protocolType() {
        return Optional.of(ClassicSubscriptions.CONSUMER);
    }

    @Override
    public Optional<Set<String>> subscribedTopics() {
        return group.subscribedTopics();
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        return !group.isEmpty()
                && subscribedTopics().map(topics -> topics.contains(topic)).orElse(true);
    }

    @Override
    public Errors validateCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs) {
        if (isDead()) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        var partitions = new ArrayList<PartitionId>();
        for (var topic : commit.topics()) {
            topic.partitions()
                    .forEach(p -> partitions.add(new PartitionId(topic.topicId(), p.partition())));
        }
        return group.offsetFencing().validateCommit(memberId, generation, partitions);
    }

    @Override
    public boolean usesMemberEpochs(String memberId) {
        return group.offsetFencing().usesMemberEpochs(memberId);
    }

    @Override
    public Errors validateOffsetFetch(@Nullable String memberId, int memberEpoch) {
        return group.offsetFencing().validateFetch(memberId, memberEpoch);
    }

    @Override
    public GroupView view() {
        return new GroupView(
                groupId(),
                TYPE,
                group.stateName(),
                ClassicSubscriptions.CONSUMER,
                "",
                false,
                group.view().members().stream().map(ConsumerGroupAdapter::identityOf).toList());
    }

    private static GroupImage.Member identityOf(ConsumerGroupView.Member member) {
        var image = member.image();
        return GroupView.memberIdentity(
                image.memberId(),
                image.instanceId(),
                image.clientId(),
                image.clientHost(),
                image.rebalanceTimeoutMs());
    }
}
