package io.moldau.chaos.sim.group;

import io.moldau.broker.group.GroupAnswer;
import io.moldau.broker.group.GroupAnswer.Alive;
import io.moldau.chaos.sim.group.SimCoordinator.Term;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Rules.Committer;
import io.moldau.metadata.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A simulated consumer group (KIP-848). In a migrating group, new members alternate between
/// periods of mostly the classic protocol and mostly the consumer protocol.
final class ConsumerSimGroup extends SimGroup<SimReader> {
    /// The length of a period in which new members prefer one protocol.
    private static final long FASHION_MS = 1_000;

    private final OwnerJudge owners;
    private final boolean moves;

    /// Whether classic protocol members revoke all partitions before they rejoin.
    private final boolean isEager;

    ConsumerSimGroup(
            String name,
            int number,
            Pace pace,
            boolean moves,
            Luck luck,
            GroupJudge judge,
            List<SimCoordinator> coordinators) {
        super(name, number, pace, luck, judge, coordinators);
        owners = new OwnerJudge(name, judge.cluster().metadata(), pace);
        this.moves = moves;
        isEager = new Luck(judge.cluster().mix().seed(), 70_000 + number).chance(0.5);
    }

    OwnerJudge owners() {
        return owners;
    }

    @Override
    SimReader member(Optional<String> instance, String process, Luck ofProcess) {
        boolean isClassicTime = cluster().timeline().nowMs() / FASHION_MS % 2 == 0;
        return moves && ofProcess.chance(isClassicTime ? 0.9 : 0.1)
                ? new SimVeteran(this, this::onTaken, isEager, instance, process, ofProcess)
                : new SimConsumer(this, this::onTaken, instance, process, ofProcess);
    }

    @Override
    Committer committer(SimCoordinator coordinator, String memberId, int generation) {
        var saved = coordinator.state().image().consumerGroup(name());
        return cluster().rules().committer(memberId, generation, saved);
    }

    @Override
    void onTold(
            SimCoordinator coordinator,
            @Nullable Term term,
            String memberId,
            int generation,
            Errors error) {
        owners.onTold(term, coordinator.node().nowMs(), memberId, generation, error);
    }

    @Override
    void onAnswer(
            SimCoordinator coordinator,
            @Nullable Term term,
            SimProcess member,
            Asking<?> asking,
            GroupAnswer given) {
        if (given instanceof Alive(var error)) {
            onTold(coordinator, term, asking.memberId(), asking.generation(), error);
        }
    }

    @Override
    void onLeaving(String memberId) {
        owners.onLeaving(memberId);
    }

    /// Checks for other owners when a member starts to consume a newly assigned partition.
    private void onTaken(SimReader taker, PartitionId partition) {
        for (var other : members) {
            if (!other.equals(taker) && !other.isGone() && other.owned().contains(partition)) {
                owners.onSecondOwner(taker, other, partition);
            }
        }
    }

    // ---- liveness ----

    /// Returns the expected member epoch. A classic protocol member rejoins only if its assignment
    /// changes, so its epoch may lag the group epoch.
    private static int epoch(SimReader member, SavedGroup saved) {
        return member instanceof SimVeteran
                ? saved.epochs().getOrDefault(member.memberId(), saved.epoch())
                : saved.epoch();
    }

    @Override
    @Nullable String unfinished(long sinceMs) {
        var image = cluster().metadata().newest();
        var saved = SavedGroup.of(image, name());
        var ids = new TreeSet<String>();
        Map<PartitionId, Integer> counts = new HashMap<>();
        for (var member : members) {
            if (member.generation() != epoch(member, saved) || !member.isSettledSince(sinceMs)) {
                return "member %s of group %s is not stable: %s; %s"
                        .formatted(member.process(), name(), saved, views());
            }
            ids.add(member.memberId());
            member.owned().forEach(partition -> counts.merge(partition, 1, Integer::sum));
        }
        if (!saved.owned().keySet().equals(ids)) {
            return "group %s has members %s in the metadata, but the running members are %s"
                    .formatted(name(), saved.owned().keySet(), ids);
        }
        Map<PartitionId, Integer> expected = new HashMap<>();
        for (var topic : Shares.TOPICS) {
            var known = image.topic(topic);
            for (int number = 0; number < known.partitions().size(); number++) {
                expected.put(new PartitionId(known.id(), number), 1);
            }
        }
        return counts.equals(expected)
                ? null
                : "the owner counts of group %s are %s, expected %s".formatted(name(), counts, expected);
    }
}
