package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.accepted;
import static io.moldau.metadata.decision.Decision.rejected;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.AlterPartitionBatch;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.ElectionType;
import io.moldau.metadata.MetadataCommand.IsrMember;
import io.moldau.metadata.MetadataCommand.LeaveIsr;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.PartitionOutcome;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies ISR changes and requested leader elections.
public final class LeaderDecisions {
    private LeaderDecisions() {}

    public static Decision alterPartition(AlterPartition command, ClusterImage image) {
        var edit = new PartitionsEdit(image);
        var outcome = alterPartition(command, image, edit);
        return new Decision(edit.build(), outcome);
    }

    /// Applies the changes in order, copying the partition list of each affected topic only once.
    public static Decision alterPartitions(AlterPartitionBatch batch, ClusterImage image) {
        var edit = new PartitionsEdit(image);
        var outcomes = new ArrayList<Outcome>(batch.changes().size());
        for (var command : batch.changes()) {
            outcomes.add(alterPartition(command, image, edit));
        }
        return accepted(edit.build(), new Outcome.BatchOutcome(List.copyOf(outcomes)));
    }

    private static Outcome alterPartition(
            AlterPartition command, ClusterImage image, PartitionsEdit edit) {
        var topic = image.topic(command.topicId());
        if (topic == null || !topic.hasPartition(command.partition())) {
            return rejectUnknownPartition(command.topicId(), command.partition(), image).outcome();
        }
        var partition = edit.get(topic, command.partition());
        var rejection = checkIsr(command, partition, image);
        if (rejection != null) {
            return rejection;
        }
        var changed =
                new PartitionChange(topic, command.partition(), partition, edit.rules(topic))
                        .isr(orderedIsr(command.isr(), partition))
                        .build();
        edit.set(topic, command.partition(), changed);
        return new Outcome.IsrChanged(changed);
    }

    private static Decision rejectUnknownPartition(
            Uuid topicId, int partition, ClusterImage image) {
        var topic = image.topic(topicId);
        return topic == null
                ? Decision.unknownTopic(topicId, image)
                : rejected(
                        image,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        "The topic %s has no partition %s.".formatted(topic.name(), partition));
    }

    public static Decision leaveIsr(LeaveIsr command, ClusterImage image) {
        var rejection = NodeDecisions.checkNodeEpoch(command.nodeId(), command.nodeEpoch(), image);
        if (rejection != null) {
            return new Decision(image, rejection);
        }
        var topic = image.topic(command.topicId());
        if (topic == null || !topic.hasPartition(command.partition())) {
            return rejectUnknownPartition(command.topicId(), command.partition(), image);
        }
        var partition = topic.partitions().get(command.partition());
        if (command.leaderEpoch() != partition.leaderEpoch()) {
            return new Decision(image, fencedLeaderEpoch(partition, command.leaderEpoch()));
        }
        if (command.logLost()) {
            return replaceLastKnownLeader(command, topic, image);
        }
        boolean inIsrOrElr =
                partition.isr().contains(command.nodeId())
                        || (command.recordsLost() && partition.elr().contains(command.nodeId()));
        boolean leaderMayAddToIsr =
                command.recordsLost()
                        && partition.replicas().contains(command.nodeId())
                        && partition.leader() != PartitionImage.NO_LEADER;
        boolean isNoLongerSynced =
                command.recordsLost() && partition.syncedReplicas().contains(command.nodeId());
        if (!inIsrOrElr && !leaderMayAddToIsr && !isNoLongerSynced) {
            return accepted(image, new Outcome.IsrChanged(partition));
        }
        var rules = PartitionRules.of(topic.name(), image);
        var change = new PartitionChange(topic, command.partition(), partition, rules);
        if (isNoLongerSynced) {
            change.withoutUnclean(command.nodeId());
        }
        var changed =
                (inIsrOrElr
                                ? change.withoutFailed(command.nodeId(), command.recordsLost())
                                : change.withNewLeaderEpoch())
                        .build();
        var after = new TopicEdit(topic).set(command.partition(), changed).build();
        return accepted(new ImageEdit(image).put(after).build(), new Outcome.IsrChanged(changed));
    }

    private static Decision replaceLastKnownLeader(
            LeaveIsr command, TopicImage topic, ClusterImage image) {
        var unsupported = FeatureDecisions.checkSupported(command, image);
        if (unsupported != null) {
            return new Decision(image, unsupported);
        }
        var edit = new PartitionsEdit(image);
        int index = command.partition();
        var changed =
                new PartitionChange(topic, index, edit.get(topic, index), edit.rules(topic))
                        .withoutLastKnownLeader(command.nodeId())
                        .build();
        edit.set(topic, index, changed);
        return accepted(edit.build(), new Outcome.IsrChanged(changed));
    }

    private static Rejected fencedLeaderEpoch(PartitionImage partition, int requested) {
        return new Rejected(
                Errors.FENCED_LEADER_EPOCH,
                "The leader epoch is %s, not %s.".formatted(partition.leaderEpoch(), requested));
    }

    /// Keeps the existing order if the ISR only shrinks. If a replica joins, the ISR is sorted by
    /// node ID.
    private static List<Integer> orderedIsr(List<IsrMember> members, PartitionImage partition) {
        var ids = members.stream().map(IsrMember::nodeId).sorted().toList();
        return partition.isr().containsAll(ids)
                ? partition.isr().stream().filter(ids::contains).toList()
                : ids;
    }

    private static @Nullable Rejected checkIsr(
            AlterPartition command, PartitionImage partition, ClusterImage image) {
        if (command.leaderEpoch() != partition.leaderEpoch()) {
            return fencedLeaderEpoch(partition, command.leaderEpoch());
        }
        if (command.partitionEpoch() != partition.partitionEpoch()) {
            return new Rejected(
                    Errors.INVALID_UPDATE_VERSION,
                    "The partition epoch is %s, not %s."
                            .formatted(partition.partitionEpoch(), command.partitionEpoch()));
        }
        var isr = command.isr().stream().map(IsrMember::nodeId).toList();
        if (!isr.contains(partition.leader())
                || !partition.replicas().containsAll(isr)
                || new HashSet<>(isr).size() != isr.size()) {
            return new Rejected(
                    Errors.INVALID_REQUEST,
                    "ISR %s is invalid for leader %s and replicas %s."
                            .formatted(isr, partition.leader(), partition.replicas()));
        }
        for (var member : command.isr()) {
            var rejection = checkIsrMember(member, partition.leader(), image);
            if (rejection != null) {
                return rejection;
            }
        }
        return null;
    }

    /// Checks that a node may be in the ISR. A leader in controlled shutdown may stay in it, so
    /// that it can add the replica that will take over.
    private static @Nullable Rejected checkIsrMember(
            IsrMember member, int leader, ClusterImage image) {
        var node = image.node(member.nodeId());
        if (node == null || node.fenced()) {
            return new Rejected(
                    Errors.INELIGIBLE_REPLICA,
                    "Node %s is fenced or not registered.".formatted(member.nodeId()));
        }
        if (node.nodeEpoch() != member.nodeEpoch()) {
            return new Rejected(
                    Errors.INELIGIBLE_REPLICA,
                    "Node %s has epoch %s, but the proposed ISR has it in epoch %s."
                            .formatted(node.id(), node.nodeEpoch(), member.nodeEpoch()));
        }
        return node.shuttingDown() && node.id() != leader
                ? new Rejected(
                        Errors.INELIGIBLE_REPLICA,
                        "Node %s is in controlled shutdown.".formatted(node.id()))
                : null;
    }

    public static Decision elect(ElectLeaders command, ClusterImage image) {
        var results = new ArrayList<PartitionOutcome>();
        var edit = new ImageEdit(image);
        if (command.topics() == null) {
            for (var topic : image.topics()) {
                elect(command.type(), topic, allPartitions(topic), image, edit, results);
            }
            results.removeIf(result -> result.error() == Errors.ELECTION_NOT_NEEDED);
            results.sort(Comparator.comparing(PartitionOutcome::topic));
        } else {
            for (var requested : command.topics()) {
                // A request may list a topic more than once, so read it from the edit.
                var topic = edit.topic(requested.topic());
                if (topic == null) {
                    for (int partition : requested.partitions()) {
                        results.add(unknownPartition(requested.topic(), partition));
                    }
                } else {
                    elect(command.type(), topic, requested.partitions(), image, edit, results);
                }
            }
        }
        boolean elected = results.stream().anyMatch(result -> result.error() == Errors.NONE);
        return accepted(
                elected ? edit.build() : image,
                new Outcome.PartitionOutcomes(List.copyOf(results)));
    }

    private static List<Integer> allPartitions(TopicImage topic) {
        return IntStream.range(0, topic.partitions().size()).boxed().toList();
    }

    private static void elect(
            ElectionType type,
            TopicImage topic,
            List<Integer> partitions,
            ClusterImage image,
            ImageEdit edit,
            List<PartitionOutcome> results) {
        var rules = PartitionRules.of(topic.name(), image);
        var changed = new TopicEdit(topic);
        for (int partitionIndex : partitions) {
            if (!topic.hasPartition(partitionIndex)) {
                results.add(unknownPartition(topic.name(), partitionIndex));
                continue;
            }
            var before = changed.get(partitionIndex);
            boolean isPreferred = type == ElectionType.PREFERRED;
            var rejection =
                    isPreferred
                            ? checkPreferredElection(before, rules)
                            : checkUncleanElection(before, rules);
            if (rejection == null) {
                var change = new PartitionChange(topic, partitionIndex, before, rules);
                var after =
                        isPreferred
                                ? change.withPreferredLeader(before.replicas().getFirst()).build()
                                : change.allowUncleanElection().build();
                changed.set(partitionIndex, after);
                rejection = isPreferred ? checkPreferredLeads(after) : null;
            }
            results.add(outcomeOf(topic.name(), partitionIndex, rejection));
        }
        if (changed.isChanged()) {
            edit.put(changed.build());
        }
    }

    static PartitionOutcome outcomeOf(String topic, int partition, @Nullable Rejected rejection) {
        return rejection == null
                ? new PartitionOutcome(topic, partition, Errors.NONE, null)
                : new PartitionOutcome(topic, partition, rejection.error(), rejection.message());
    }

    private static @Nullable Rejected checkPreferredLeads(PartitionImage after) {
        int preferred = after.replicas().getFirst();
        return after.leader() == preferred
                ? null
                : new Rejected(
                        Errors.PREFERRED_LEADER_NOT_AVAILABLE,
                        "The preferred replica, node %s, cannot lead while it or another in-sync replica is impaired."
                                .formatted(preferred));
    }

    private static @Nullable Rejected checkPreferredElection(
            PartitionImage partition, PartitionRules rules) {
        int preferred = partition.replicas().getFirst();
        if (partition.leader() == preferred) {
            return new Rejected(
                    Errors.ELECTION_NOT_NEEDED,
                    "The preferred replica, node %s, is already the leader.".formatted(preferred));
        }
        return partition.isr().contains(preferred) && rules.eligible(preferred)
                ? null
                : new Rejected(
                        Errors.PREFERRED_LEADER_NOT_AVAILABLE,
                        "The preferred replica, node %s, is not available or not in the ISR."
                                .formatted(preferred));
    }

    private static @Nullable Rejected checkUncleanElection(
            PartitionImage partition, PartitionRules rules) {
        if (partition.leader() != PartitionImage.NO_LEADER) {
            return new Rejected(
                    Errors.ELECTION_NOT_NEEDED,
                    "Node %s is already the leader.".formatted(partition.leader()));
        }
        return partition.replicas().stream().anyMatch(rules::eligible)
                ? null
                : new Rejected(
                        Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                        "None of the replicas %s is available.".formatted(partition.replicas()));
    }

    static PartitionOutcome unknownPartition(String topic, int partition) {
        return new PartitionOutcome(
                topic,
                partition,
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                "The topic %s has no partition %s.".formatted(topic, partition));
    }
}
