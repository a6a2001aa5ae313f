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

/// Checks partition ownership in one consumer group (KIP-848), which may migrate to and from the
/// classic protocol.
///
/// - A member that starts to consume a partition is its only consumer. Every other member has
///   revoked it, or has been fenced without knowing it yet. Members that are not in the metadata
///   are ignored.
/// - A partition has one owner in the metadata, and the group epoch never decreases.
/// - Only a partition's owner commits its offsets, and a fenced member never does.
/// - A coordinator fences no member within one session timeout of its election, and never reports
///   an existing group as missing.
final class OwnerJudge {
    private final String group;
    private final SimMetadata metadata;
    private final Pace pace;

    /// The last epoch of each member that was legitimately fenced or has left.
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

    /// Called when a member starts to consume a partition that another member still consumes.
    void onSecondOwner(SimReader taker, SimReader other, PartitionId partition) {
        if (counts(taker) && counts(other)) {
            throw violation(
                    "member %s acquired %s, which member %s still consumes"
                            .formatted(taker.memberId(), partition, other.memberId()));
        }
    }

    private boolean counts(SimReader member) {
        return isMember(member.memberId()) && !isLeftBehind(member);
    }

    /// Returns true for a static member that did not join the current generation in time. A classic
    /// group keeps such a member, but reassigns the partitions that it consumes or is about to
    /// receive (KIP-345).
    private boolean isLeftBehind(SimReader member) {
        return member instanceof SimVeteran
                && member.instance().isPresent()
                && member.generation() != saved().epochs().get(member.memberId());
    }

    /// Called when the group has been saved, as either a classic or a consumer group.
    void onSaved(ClusterImage before) {
        var saved = saved();
        int former = SavedGroup.of(before, group).epoch();
        if (saved.epoch() < former) {
            throw violation("the group epoch decreased to %s from %s".formatted(saved.epoch(), former));
        }
        var owners = new HashMap<PartitionId, String>();
        saved.owned()
                .forEach((memberId, partitions) -> {
                    for (var partition : partitions) {
                        var other = owners.put(partition, memberId);
                        if (other != null) {
                            throw violation(
                                    "%s is assigned to both %s and %s".formatted(partition, other, memberId));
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
                            "member %s committed an offset for %s, which it does not own in %s"
                                    .formatted(memberId, partition, known));
                }
            }
        }
    }

    /// Called when a member leaves. A paused node may process the member's earlier requests after
    /// the leave request.
    void onLeaving(String memberId) {
        putOut.put(memberId, Integer.MAX_VALUE);
    }

    /// Checks the error code of a heartbeat or commit response.
    ///
    /// @param term the state of the responding coordinator, or null if the node is not the
    ///     coordinator
    void onTold(@Nullable Term term, long nowMs, String memberId, int epoch, Errors error) {
        boolean isSentAway =
                error == Errors.UNKNOWN_MEMBER_ID || error == Errors.FENCED_MEMBER_EPOCH;
        int patienceMs = Math.min(pace.sessionTimeoutMs(), pace.rebalanceTimeoutMs());
        boolean isTooSoon = term != null && nowMs - term.sinceMs < patienceMs;
        boolean isMissed = error == Errors.GROUP_ID_NOT_FOUND;
        if (isSentAway && !isMember(memberId)) {
            putOut.merge(memberId, epoch, Math::max);
        }
        // A member that rejoined with the same ID may receive a late response to an earlier
        // heartbeat.
        boolean isOld =
                epoch <= putOut.getOrDefault(memberId, -1) || hasJoinedSince(memberId, epoch);
        if (((isSentAway && isTooSoon) || isMissed) && isMember(memberId) && !isOld) {
            throw violation(
                    "the coordinator of epoch %s wrongly rejected member %s of epoch %s with %s"
                            .formatted(term == null ? -1 : term.epoch, memberId, epoch, error));
        }
    }

    /// Returns whether the member has rejoined, and is in its first epoch since then, which is
    /// later than `epoch`.
    private boolean hasJoinedSince(String memberId, int epoch) {
        var known = metadata.newest().consumerGroup(group);
        var member = known == null ? null : known.members().get(memberId);
        return member != null && member.previousEpoch() == 0 && member.epoch() > epoch;
    }

    private Violation violation(String what) {
        return new Violation("group %s: %s".formatted(group, what));
    }
}
