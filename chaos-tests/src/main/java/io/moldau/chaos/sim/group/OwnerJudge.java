package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.group.SimCoordinator.Term;
import io.moldau.chaos.sim.metadata.SimMetadata;
import io.moldau.chaos.sim.world.Violation;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.PartitionId;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Knows who may read what in one group of KIP-848, or in one that moves to it and back, and
/// objects when somebody else does.
///
/// - Whoever begins to read a partition is its only reader: all others have let go of it, or were
///   put out and do not know it yet. Nobody counts whom the metadata does not know.
/// - A partition has one owner in the metadata, and the group's epoch never falls.
/// - Offsets are committed by the partition's owner: never by one that was put out.
/// - Nobody is put out by a coordinator that took over less than a session ago, and no coordinator
///   misses a group that is there.
final class OwnerJudge {
    private final String group;
    private final SimMetadata metadata;
    private final Pace pace;

    /// The last epoch of members who were rightly sent away, or have left.
    private final Map<String, Integer> putOut = new HashMap<>();

    OwnerJudge(String group, SimMetadata metadata, Pace pace) {
        this.group = group;
        this.metadata = metadata;
        this.pace = pace;
    }

    private SavedGroup saved() {
        return SavedGroup.of(metadata.newest(), group);
    }

    private boolean isMember(String memberId) {
        return saved().hasMember(memberId);
    }

    /// Somebody begins to read what somebody else reads.
    void onSecondOwner(SimReader taker, SimReader other, PartitionId partition) {
        if (counts(taker) && counts(other)) {
            throw violation(
                    "%s takes %s, and %s reads it"
                            .formatted(taker.memberId(), partition, other.memberId()));
        }
    }

    private boolean counts(SimReader member) {
        return isMember(member.memberId()) && !isLeftBehind(member);
    }

    /// A classic group does not put a static member out that has not joined its next generation in
    /// time, and gives to others what it reads or is about to be told (KIP-345).
    private boolean isLeftBehind(SimReader member) {
        return member instanceof SimVeteran
                && member.instance().isPresent()
                && member.generation() != saved().epochs().get(member.memberId());
    }

    /// The group is saved, as one of either protocol.
    void onSaved(ClusterImage before) {
        var saved = saved();
        int former = SavedGroup.of(before, group).epoch();
        if (saved.epoch() < former) {
            throw violation("epoch %s follows %s".formatted(saved.epoch(), former));
        }
        var owners = new HashMap<PartitionId, String>();
        saved.owned()
                .forEach((memberId, partitions) -> {
                    for (var partition : partitions) {
                        var other = owners.put(partition, memberId);
                        if (other != null) {
                            throw violation(
                                    "%s is of %s and of %s".formatted(partition, other, memberId));
                        }
                    }
                });
    }

    void onCommit(CommitOffsets command, ClusterImage image) {
        var known = SavedGroup.of(image, group);
        for (var topic : command.topics()) {
            for (var committed : topic.partitions()) {
                var memberId = Commit.of(committed.metadata()).memberId();
                var partition = new PartitionId(topic.topicId(), committed.partition());
                if (!known.admits(memberId, partition)) {
                    throw violation(
                            "%s commits for %s, and the group is %s"
                                    .formatted(memberId, partition, known));
                }
            }
        }
    }

    /// A member says goodbye. What it asked before may come after that at a node that stood still.
    void onLeaving(String memberId) {
        putOut.put(memberId, Integer.MAX_VALUE);
    }

    /// A member that reports or commits is told whether it may go on.
    ///
    /// @param term in which its coordinator answers; null when it says that it is none
    void onTold(@Nullable Term term, long nowMs, String memberId, int epoch, Errors error) {
        boolean isSentAway =
                error == Errors.UNKNOWN_MEMBER_ID || error == Errors.FENCED_MEMBER_EPOCH;
        int patienceMs = Math.min(pace.sessionTimeoutMs(), pace.rebalanceTimeoutMs());
        boolean isTooSoon = term != null && nowMs - term.sinceMs < patienceMs;
        boolean isMissed = error == Errors.GROUP_ID_NOT_FOUND;
        if (isSentAway && !isMember(memberId)) {
            putOut.merge(memberId, epoch, Math::max);
        }
        // One that came back under its name may hear late of a report from before.
        boolean isOld =
                epoch <= putOut.getOrDefault(memberId, -1) || hasJoinedSince(memberId, epoch);
        if (((isSentAway && isTooSoon) || isMissed) && isMember(memberId) && !isOld) {
            throw violation(
                    "the coordinator of epoch %s sends %s of epoch %s away with %s"
                            .formatted(term == null ? -1 : term.epoch, memberId, epoch, error));
        }
    }

    /// Whether it is in the first epoch of a new membership, which is later than `epoch`.
    private boolean hasJoinedSince(String memberId, int epoch) {
        var known = metadata.newest().consumerGroup(group);
        var member = known == null ? null : known.members().get(memberId);
        return member != null && member.previousEpoch() == 0 && member.epoch() > epoch;
    }

    private Violation violation(String what) {
        return new Violation("group %s: %s".formatted(group, what));
    }
}
