package io.moldau.broker.group.consumer;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.classic.ClassicSubscriptions;
import io.moldau.broker.group.common.Group;
import io.moldau.broker.group.common.GroupView;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Adapts a [ConsumerGroup] to the [Group] interface.
final class ConsumerGroupAdapter implements Group {
    static final String TYPE = "consumer";

    private final ConsumerGroup group;
    private boolean isDead;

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
    public boolean isIdle() {
        return group.isEmpty();
    }

    @Override
    public boolean isEmpty() {
        return group.isEmpty();
    }

    /// A consumer group has no join phase in which its subscriptions are unknown.
    @Override
    public boolean isStable() {
        return !group.isEmpty();
    }

    @Override
    public boolean isDead() {
        return isDead;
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
        if (isDead) {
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
    public Errors validateTransactionalCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs) {
        return validateCommit(commit, memberId, instanceId, generation, nowMs);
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
    public Errors delete() {
        if (isDead) {
            return Errors.GROUP_ID_NOT_FOUND;
        }
        isDead = group.isEmpty();
        return isDead ? Errors.NONE : Errors.NON_EMPTY_GROUP;
    }

    @Override
    public Errors validateOffsetDelete() {
        return isDead ? Errors.GROUP_ID_NOT_FOUND : Errors.NONE;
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
                group.view().members().stream().map(ConsumerGroupAdapter::asClassic).toList());
    }

    /// Converts only the member's identity. ConsumerGroupDescribe returns its subscription and
    /// assignment.
    private static GroupImage.Member asClassic(ConsumerGroupView.Member member) {
        var image = member.image();
        return new GroupImage.Member(
                image.memberId(),
                image.instanceId(),
                image.clientId(),
                image.clientHost(),
                0,
                image.rebalanceTimeoutMs(),
                ByteString.EMPTY,
                ByteString.EMPTY);
    }
}
