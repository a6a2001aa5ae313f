package io.moldau.broker.group.consumer;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.classic.ClassicAssignments;
import io.moldau.broker.group.classic.ClassicGroup;
import io.moldau.broker.group.classic.ClassicGroupMember;
import io.moldau.broker.group.classic.ClassicSubscriptions;
import io.moldau.broker.group.classic.GroupEvent;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.ConsumerGroupImage.Classic;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.PartitionId;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.pcollections.HashTreePMap;

/// Converts between classic groups and consumer groups, preserving the members and their
/// partitions.
///
/// See KIP-848, "Online Upgrade" and "Downgrade".
final class GroupMigration {
    private GroupMigration() {}

    /// Returns true if consumer protocol members may join a classic group that is not empty.
    static boolean mayUpgrade(ClassicGroup group, ConsumerGroupSettings settings) {
        return settings.migration().allowsUpgrade()
                && group.protocolType().equals(Optional.of(ClassicSubscriptions.CONSUMER))
                && group.currentMembers().size() <= settings.maxSize();
    }

    /// The reason why a classic group cannot be converted; empty if it can.
    static Optional<String> upgradeObstacle(ClassicGroup group, ConsumerGroupSettings settings) {
        if (group.isEmpty()) {
            return Optional.empty();
        }
        if (!settings.migration().allowsUpgrade()) {
            return Optional.of("group.consumer.migration.policy does not allow it");
        }
        if (!group.protocolType().equals(Optional.of(ClassicSubscriptions.CONSUMER))) {
            return Optional.of("its members are not consumers");
        }
        if (group.currentMembers().size() > settings.maxSize()) {
            return Optional.of("it has more members than group.consumer.max.size");
        }
        return group.currentMembers().stream()
                .flatMap(member -> upgradeObstacle(group, member).stream())
                .findFirst();
    }

    private static Optional<String> upgradeObstacle(ClassicGroup group, ClassicGroupMember member) {
        var assignment = ClassicAssignments.parse(member.assignment());
        if (ClassicSubscriptions.read(metadata(group, member)).isEmpty()
                || (assignment.isEmpty() && !member.assignment().isEmpty())) {
            return Optional.of("a member's subscription or assignment is malformed");
        }
        return assignment
                .map(ConsumerProtocolAssignment::userData)
                .filter(ByteBuffer::hasRemaining)
                .map(_ -> "its assignor keeps user data in the assignments, which would be lost");
    }

    /// Converts a classic group to a consumer group.
    ///
    /// During a rebalance the owner of a partition is not certain. Each partition is therefore
    /// assigned to a member that may be consuming it. The members then rejoin and report the
    /// partitions that they own.
    ///
    /// @param group has no [#upgradeObstacle]
    static ConsumerGroupImage upgraded(ClassicGroup group, TopicsSnapshot topics, long nowMs) {
        var subscriptions = new LinkedHashMap<ClassicGroupMember, ConsumerProtocolSubscription>();
        for (var member : group.currentMembers()) {
            subscriptions.put(
                    member, ClassicSubscriptions.read(metadata(group, member)).orElseThrow());
        }
        var owners = owners(group, subscriptions, topics);
        int previousEpoch = group.isStable() ? group.generation() : ConsumerMember.REJOIN_PENDING;
        var members = HashTreePMap.<String, ConsumerGroupImage.Member>empty();
        for (var member : group.currentMembers()) {
            var subscription = subscriptions.get(member);
            members =
                    members.plus(
                            member.id(),
                            new ConsumerGroupImage.Member(
                                    member.id(),
                                    member.instanceId().orElse(null),
                                    subscription.rackId(),
                                    member.clientId(),
                                    member.clientHost(),
                                    member.rebalanceTimeoutMs(),
                                    List.copyOf(subscription.topics()),
                                    null,
                                    null,
                                    group.generation(),
                                    previousEpoch,
                                    PartitionId.copyOf(owners.get(member)),
                                    classic(member.sessionTimeoutMs(), member.protocols()),
                                    Map.of()));
        }
        return new ConsumerGroupImage(group.groupId(), group.generation(), nowMs, members);
    }

    static Classic classic(int sessionTimeoutMs, List<GroupEvent.Protocol> protocols) {
        return new Classic(
                sessionTimeoutMs,
                protocols.stream()
                        .map(p -> new ConsumerGroupImage.Protocol(p.name(), p.metadata()))
                        .toList());
    }

    private static ByteString metadata(ClassicGroup group, ClassicGroupMember member) {
        var chosen = member.metadata(group.protocolName().orElse(""));
        return chosen.isEmpty() ? member.protocols().getFirst().metadata() : chosen;
    }

    /// Determines the owner of each partition. In a stable group the assignments take precedence
    /// over the partitions that members owned when they joined, which they may not have revoked
    /// yet. During a rebalance the owned partitions take precedence.
    private static Map<ClassicGroupMember, Set<PartitionId>> owners(
            ClassicGroup group,
            Map<ClassicGroupMember, ConsumerProtocolSubscription> subscriptions,
            TopicsSnapshot topics) {
        var owners = new LinkedHashMap<ClassicGroupMember, Set<PartitionId>>();
        subscriptions.keySet().forEach(member -> owners.put(member, new HashSet<>()));
        var taken = new HashSet<PartitionId>();
        for (boolean assigned : List.of(group.isStable(), !group.isStable())) {
            subscriptions.forEach((member, subscription) -> {
                var candidates = assigned ? assigned(member, topics) : owned(subscription, topics);
                candidates.stream().filter(taken::add).forEach(owners.get(member)::add);
            });
        }
        return owners;
    }

    private static Set<PartitionId> assigned(ClassicGroupMember member, TopicsSnapshot topics) {
        var partitions = new HashSet<PartitionId>();
        for (ConsumerProtocolAssignment.TopicPartition topic :
                ClassicAssignments.read(member.assignment())) {
            add(topic.topic(), topic.partitions(), topics, partitions);
        }
        return partitions;
    }

    /// Returns the owned partitions that a member reported in its JoinGroup request.
    static Set<PartitionId> owned(
            ConsumerProtocolSubscription subscription, TopicsSnapshot topics) {
        var partitions = new HashSet<PartitionId>();
        for (var topic : subscription.ownedPartitions()) {
            add(topic.topic(), topic.partitions(), topics, partitions);
        }
        return partitions;
    }

    private static void add(
            String topic,
            List<Integer> numbers,
            TopicsSnapshot topics,
            Set<PartitionId> partitions) {
        var topicId = topics.idOf(topic);
        if (topicId != null) {
            numbers.forEach(number -> partitions.add(new PartitionId(topicId, number)));
        }
    }

    /// Converts a consumer group to a classic group. The result has no leader, because no member
    /// has received a leader's join response.
    ///
    /// As in Kafka, a member's assignment is its target assignment, except that a partition that is
    /// pending revocation stays with its owner.
    ///
    /// @param group has only classic protocol members
    static GroupImage downgraded(ConsumerGroupView group, TopicsSnapshot topics, long nowMs) {
        var protocol = commonProtocol(group);
        var owned = new HashSet<PartitionId>();
        group.members().forEach(member -> owned.addAll(member.image().partitions()));
        return new GroupImage(
                group.groupId(),
                group.epoch(),
                ClassicSubscriptions.CONSUMER,
                protocol,
                null,
                nowMs,
                group.members().stream()
                        .map(member -> downgraded(member, owned, protocol, topics))
                        .toList());
    }

    private static String commonProtocol(ConsumerGroupView group) {
        var classics = group.members().stream().map(member -> member.image().classic()).toList();
        return classics.getFirst().protocols().stream()
                .map(ConsumerGroupImage.Protocol::name)
                .filter(name -> classics.stream().allMatch(each -> !metadata(each, name).isEmpty()))
                .findFirst()
                .orElseThrow();
    }

    private static ByteString metadata(Classic classic, String protocol) {
        return classic.protocols().stream()
                .filter(supported -> supported.name().equals(protocol))
                .map(ConsumerGroupImage.Protocol::metadata)
                .findFirst()
                .orElse(ByteString.EMPTY);
    }

    private static GroupImage.Member downgraded(
            ConsumerGroupView.Member member,
            Set<PartitionId> owned,
            String protocol,
            TopicsSnapshot topics) {
        var image = member.image();
        var partitions = new HashSet<>(member.target());
        partitions.removeAll(owned);
        partitions.addAll(image.partitions());
        var metadata = metadata(image.classic(), protocol);
        return new GroupImage.Member(
                image.memberId(),
                image.instanceId(),
                image.clientId(),
                image.clientHost(),
                image.classic().sessionTimeoutMs(),
                image.rebalanceTimeoutMs(),
                metadata,
                ClassicAssignments.write(partitions, metadata, topics::nameOf));
    }
}
