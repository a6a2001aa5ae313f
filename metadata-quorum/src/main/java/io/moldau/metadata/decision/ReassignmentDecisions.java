package io.moldau.metadata.decision;

import static io.moldau.metadata.decision.Decision.accepted;

import io.moldau.metadata.BalancerImage;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.PartitionOutcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Starts and cancels partition reassignments (KIP-455).
///
/// A reassignment adds the target replicas, waits until they are in the ISR, and then removes the
/// other replicas. A cancellation removes the replicas that were added.
///
/// Unlike in Kafka, neither operation immediately removes in-sync replicas if fewer than
/// `min.insync.replicas` would remain, because acknowledged records may exist on no other replica.
public final class ReassignmentDecisions {
    private final ClusterImage image;
    private final Map<String, TopicEdit> topics = new HashMap<>();

    private final boolean pins;
    private BalancerImage balancer;

    private ReassignmentDecisions(ClusterImage image, boolean manual) {
        this.image = image;
        this.pins = manual && image.supports(FeatureLevel.BALANCER);
        this.balancer = image.balancer();
    }

    public static Decision alter(AlterReassignments command, ClusterImage image) {
        var decisions = new ReassignmentDecisions(image, command.manual());
        var results = new ArrayList<PartitionOutcome>(command.reassignments().size());
        for (var reassignment : command.reassignments()) {
            results.add(decisions.alter(reassignment));
        }
        boolean altered = results.stream().anyMatch(result -> result.error() == Errors.NONE);
        return accepted(
                altered ? decisions.build() : image,
                new Outcome.PartitionOutcomes(List.copyOf(results)));
    }

    private PartitionOutcome alter(Reassignment requested) {
        var topic = image.topic(requested.topic());
        if (topic == null || !topic.hasPartition(requested.partition())) {
            return LeaderDecisions.unknownPartition(requested.topic(), requested.partition());
        }
        var edit = topics.computeIfAbsent(topic.name(), _ -> new TopicEdit(topic));
        var before = edit.get(requested.partition());
        var rules = PartitionRules.of(topic.name(), image);
        var change = new PartitionChange(topic, requested.partition(), before, rules);
        var target = requested.target();
        var rejection =
                target == null
                        ? cancel(before, rules.minIsr(before), change)
                        : startIfValid(before, target, rules.minIsr(before), change);
        if (rejection != null) {
            return LeaderDecisions.outcomeOf(requested.topic(), requested.partition(), rejection);
        }
        edit.set(requested.partition(), change.build());
        balancer =
                balancer.withMoves(
                        balancer.moves().minus(new PartitionId(topic.id(), requested.partition())));
        if (pins && target != null) {
            balancer = balancer.withPinned(topic.id(), List.of(requested.partition()), true);
        }
        return new PartitionOutcome(requested.topic(), requested.partition(), Errors.NONE, null);
    }

    private ClusterImage build() {
        var edit = new ImageEdit(image).balancer(balancer);
        for (var topic : topics.values()) {
            if (topic.isChanged()) {
                edit.put(topic.build());
            }
        }
        return edit.build();
    }

    public static Outcome.@Nullable Rejected cancel(
            PartitionImage before, int minIsr, PartitionChange change) {
        if (!before.reassigning()) {
            return new Outcome.Rejected(
                    Errors.NO_REASSIGNMENT_IN_PROGRESS, "The partition is not being reassigned.");
        }
        var original = before.originalReplicas();
        if (before.isr().isEmpty()) {
            return new Outcome.Rejected(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "The reassignment cannot be cancelled while the partition has no leader: start one of the nodes %s."
                            .formatted(original));
        }
        if (Collections.disjoint(before.isr(), original)) {
            return new Outcome.Rejected(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "The reassignment cannot be cancelled because only replicas that it added are"
                            + " in"
                            + " the ISR: %s.".formatted(before.isr()));
        }
        if (!canShrinkTo(before, original, Math.min(minIsr, original.size()))) {
            return new Outcome.Rejected(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "The reassignment cannot be cancelled now because too few of the original"
                            + " replicas"
                            + " are in sync: the ISR is %s and min.insync.replicas is %s."
                                    .formatted(before.isr(), minIsr));
        }
        change.reassign(original, List.of(), List.of());
        return null;
    }

    private Outcome.@Nullable Rejected startIfValid(
            PartitionImage before, List<Integer> target, int minIsr, PartitionChange change) {
        var error = targetError(target, before);
        if (error != null) {
            return new Outcome.Rejected(Errors.INVALID_REPLICA_ASSIGNMENT, error);
        }
        start(before, target, minIsr, change);
        return null;
    }

    public static void start(
            PartitionImage before, List<Integer> target, int minIsr, PartitionChange change) {
        var original = before.originalReplicas();
        // Replicas that an earlier reassignment added and that are not in the new target are
        // removed immediately, unless too few in-sync replicas would remain.
        var remaining = new ArrayList<>(original);
        remaining.addAll(target);
        var base =
                canShrinkTo(before, remaining, Math.min(minIsr, target.size()))
                        ? original
                        : before.replicas();
        var adding = new ArrayList<>(target);
        adding.removeAll(original);
        var removing = new ArrayList<>(base);
        removing.removeAll(target);
        var all = new ArrayList<>(target);
        all.addAll(removing);
        change.reassign(List.copyOf(all), List.copyOf(adding), List.copyOf(removing));
    }

    private @Nullable String targetError(List<Integer> target, PartitionImage before) {
        if (target.isEmpty()) {
            return "The target replica list must not be empty.";
        }
        if (new HashSet<>(target).size() != target.size()) {
            return "The target replica list includes a node more than once: %s.".formatted(target);
        }
        for (int id : target) {
            if (image.node(id) == null) {
                return "The target replica list includes node %s, but no such node is registered."
                        .formatted(id);
            }
        }
        var added = target.stream().filter(id -> !before.replicas().contains(id)).toList();
        var excluded = ExcludedNodes.describeFirst(added, image);
        return excluded == null ? null : "The target replica list adds %s.".formatted(excluded);
    }

    /// Returns true if it is safe to reduce the replicas to `remaining`. If the ISR is empty, the
    /// ELR, the last known leader and the members of a comparison must remain, because no other
    /// replica has the acknowledged records.
    private static boolean canShrinkTo(PartitionImage before, List<Integer> remaining, int needed) {
        if (before.isr().isEmpty()) {
            return remaining.containsAll(before.elr())
                    && remaining.containsAll(before.lastKnownElr())
                    && (before.comparison() == null
                            || remaining.containsAll(before.comparison().lastInSync()));
        }
        long remainingInSync = before.isr().stream().filter(remaining::contains).count();
        return remainingInSync >= needed || remainingInSync == before.isr().size();
    }
}
