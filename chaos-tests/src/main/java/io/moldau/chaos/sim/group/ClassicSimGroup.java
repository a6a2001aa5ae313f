package io.moldau.chaos.sim.group;

import io.moldau.broker.group.GroupAnswer;
import io.moldau.broker.group.GroupAnswer.Alive;
import io.moldau.broker.group.GroupAnswer.Joined;
import io.moldau.broker.group.GroupAnswer.Left;
import io.moldau.broker.group.GroupAnswer.Synced;
import io.moldau.chaos.sim.group.SimCoordinator.Term;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Rules.Committer;
import io.moldau.metadata.GroupImage;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A simulated group in which all members use the classic protocol.
final class ClassicSimGroup extends SimGroup<SimMember> {
    ClassicSimGroup(
            String name,
            int number,
            Luck luck,
            GroupJudge judge,
            List<SimCoordinator> coordinators) {
        super(name, number, Pace.of(luck), luck, judge, coordinators);
    }

    @Override
    SimMember member(Optional<String> instance, String process, Luck ofProcess) {
        return new SimMember(this, instance, process, ofProcess);
    }

    @Override
    Committer committer(SimCoordinator coordinator, String memberId, int generation) {
        var saved = coordinator.state().image().group(name());
        return cluster().rules().committer(memberId, generation, saved);
    }

    // ---- checker callbacks ----

    @Override
    void onRequest(SimCoordinator coordinator, Class<? extends GroupAnswer> type) {
        var term = coordinator.term(name());
        if (term != null && (type == Joined.class || type == Left.class)) {
            term.quiet = false;
        }
    }

    @Override
    void onAnswer(
            SimCoordinator coordinator,
            @Nullable Term term,
            SimProcess member,
            Asking<?> asking,
            GroupAnswer given) {
        if (given instanceof Synced synced && synced.error() == Errors.NONE && term != null) {
            judge().onAssigned(
                            coordinator.node(),
                            term.epoch,
                            name(),
                            asking.generation(),
                            member.instance().orElse(asking.memberId()),
                            synced.assignment().toByteArray());
        }
        if (given instanceof Alive(var error)) {
            onTold(coordinator, term, asking.memberId(), asking.generation(), error);
        }
    }

    @Override
    void onTold(
            SimCoordinator coordinator,
            @Nullable Term term,
            String memberId,
            int generation,
            Errors error) {
        if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.ILLEGAL_GENERATION) {
            judge().onSentAway(
                            term,
                            coordinator.node().nowMs(),
                            pace().sessionTimeoutMs(),
                            name(),
                            memberId,
                            generation);
        }
    }

    // ---- liveness ----

    @Override
    @Nullable String unfinished(long sinceMs) {
        var saved = cluster().metadata().newest().group(name());
        if (saved == null) {
            return "group %s does not exist".formatted(name());
        }
        var owners = new int[cluster().mix().partitions()];
        var ids = new TreeSet<String>();
        for (var member : members) {
            if (member.generation() != saved.generation() || !member.isSettledSince(sinceMs)) {
                return "member %s of group %s is not stable: %s"
                        .formatted(member.process(), name(), views());
            }
            ids.add(member.memberId());
            for (byte partition : member.owned()) {
                owners[partition]++;
            }
        }
        var known =
                new TreeSet<>(saved.members().stream().map(GroupImage.Member::memberId).toList());
        if (!known.equals(ids)) {
            return "group %s has members %s in the metadata, but the running members are %s".formatted(name(), known, ids);
        }
        for (int partition = 0; partition < owners.length; partition++) {
            if (owners[partition] != 1) {
                return "%s members of group %s own partition %s"
                        .formatted(owners[partition], name(), partition);
            }
        }
        return null;
    }
}
