package io.moldau.broker.group;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.consumer.ConsumerGroup;
import io.moldau.broker.group.consumer.ConsumerGroupView;
import io.moldau.broker.group.consumer.ConsumerHeartbeatResult;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/// Adapts a [ConsumerGroup] to the [Group] interface, and holds its responses until the changes
/// that they report are saved.
final class ConsumerGroupAdapter implements Group {
    static final String TYPE = "consumer";

    final ConsumerGroup group;

    private final DeferredResponses deferredResponses = new DeferredResponses();
    private boolean isDead;

    ConsumerGroupAdapter(ConsumerGroup group) {
        this.group = group;
    }

    /// The retriable response to heartbeats while the group's deletion is in flight. A member that
    /// joined now would be deleted with the group.
    static ConsumerHeartbeatResult deletionInProgress(String groupId) {
        return rejected(
                Errors.COORDINATOR_NOT_AVAILABLE, "Group %s is being deleted.".formatted(groupId));
    }

    /// The response to a member that joins a classic group that cannot be converted.
    static ConsumerHeartbeatResult cannotUpgrade(String groupId, String reason) {
        return rejected(
                Errors.GROUP_ID_NOT_FOUND,
                "The classic group %s cannot be converted to a consumer group: %s."
                        .formatted(groupId, reason));
    }

    /// The response to a heartbeat from a member of a consumer group that is now a classic group or
    /// no longer exists.
    ///
    /// @param exists if false, the error is `GROUP_ID_NOT_FOUND`, which clients treat as fatal
    static ConsumerHeartbeatResult unknownMemberOrGroup(String groupId, boolean exists) {
        return exists
                ? rejected(
                        Errors.UNKNOWN_MEMBER_ID, "The member is not in the group and must rejoin.")
                : rejected(
                        Errors.GROUP_ID_NOT_FOUND, "Group %s does not exist.".formatted(groupId));
    }

    private static ConsumerHeartbeatResult rejected(Errors error, String message) {
        return new ConsumerHeartbeatResult(error, message, "", 0, 0, Optional.empty());
    }

    /// Completes with the response once it would remain valid after a coordinator failover.
    ///
    /// @param memberIds the members whose addition, change or removal must be saved first
    <T> CompletableFuture<T> whenSaved(Collection<String> memberIds, T response) {
        return memberIds.stream().allMatch(group::isSaved)
                ? CompletableFuture.completedFuture(response)
                : deferredResponses.add(memberIds, response);
    }

    DeferredResponses deferredResponses() {
        return deferredResponses;
    }

    // ---- Group ----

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
    public void reconfigure(GroupCoordinatorSettings changed) {
        // The current settings are passed with each heartbeat.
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
