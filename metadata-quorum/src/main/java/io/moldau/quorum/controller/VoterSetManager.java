package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.quorum.controller.ControllerEffect.Promote;
import io.moldau.quorum.controller.ControllerEffect.Remove;
import io.moldau.quorum.controller.ControllerEvent.Member;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// Keeps the quorum at three voters, or five if the cluster has at least five nodes. It promotes
/// observers as needed and replaces a voter that has been offline for too long.
///
/// A two-node cluster has one voter, because a quorum of two needs both to commit. Changes are made
/// one at a time, and only if the live voters are a majority afterwards. A node that an operator
/// has demoted is not promoted again.
final class VoterSetManager {
    private static final int VOTERS = 3;
    private static final int VOTERS_LARGE_CLUSTER = 5;
    private static final long RETRY_MS = 5_000;

    private final int self;
    private final ControllerSettings settings;
    private final Map<Member, Long> offlineSinceMs = new HashMap<>();
    private final Set<Member> registered = new HashSet<>();
    private Membership membership = Membership.NONE;
    private long busyUntilMs = Long.MIN_VALUE;

    VoterSetManager(int self, ControllerSettings settings) {
        this.self = self;
        this.settings = settings;
    }

    void onMembershipChanged(Membership now, ClusterImage image) {
        if (!now.equals(membership)) {
            // A failed change leaves the membership unchanged and is retried later.
            busyUntilMs = Long.MIN_VALUE;
        }
        membership = now;
        updateRegistered(image);
    }

    private void updateRegistered(ClusterImage image) {
        registered.retainAll(membership.voters());
        membership.voters().stream()
                .filter(voter -> isRegistered(voter, image))
                .forEach(registered::add);
    }

    private static boolean isRegistered(Member member, ClusterImage image) {
        var node = image.node(member.nodeId());
        return node != null && node.directoryId().equals(member.directoryId());
    }

    void tick(
            ClusterImage image,
            IntPredicate hasSession,
            long nowMs,
            List<ControllerEffect> effects) {
        updateOffline(image, hasSession, nowMs);
        boolean allAreLiveVoters = membership.observers().isEmpty() && offlineSinceMs.isEmpty();
        if (allAreLiveVoters || nowMs < busyUntilMs) {
            return;
        }
        var change = nextChange(image, hasSession, nowMs);
        if (change.isPresent()) {
            effects.add(change.get());
            busyUntilMs = nowMs + RETRY_MS;
        }
    }

    private void updateOffline(ClusterImage image, IntPredicate hasSession, long nowMs) {
        offlineSinceMs.keySet().retainAll(membership.voters());
        updateRegistered(image);
        for (var voter : membership.voters()) {
            if (isAlive(voter, image, hasSession)) {
                offlineSinceMs.remove(voter);
            } else {
                offlineSinceMs.putIfAbsent(voter, nowMs);
            }
        }
    }

    private boolean isAlive(Member member, ClusterImage image, IntPredicate hasSession) {
        return member.nodeId() == self
                || (isRegistered(member, image) && hasSession.test(member.nodeId()));
    }

    private Optional<ControllerEffect> nextChange(
            ClusterImage image, IntPredicate hasSession, long nowMs) {
        var ready =
                sorted(membership.observers(), member -> isPromotable(member, image, hasSession));
        var replaceable = sorted(membership.voters(), voter -> isReplaceable(voter, image, nowMs));
        int voters = membership.voters().size();
        int alive = voters - offlineSinceMs.size();
        int remaining = voters - replaceable.size();

        if (remaining < targetVoterCount(image, remaining + ready.size())
                && isMajority(alive + 1, voters + 1)) {
            return Optional.of(new Promote(ready.getFirst()));
        }
        // Removing an offline voter helps only if an odd number of voters remains.
        var removable =
                remaining >= VOTERS && remaining % 2 == 1
                        ? replaceable
                        : sorted(replaceable, voter -> isDeregistered(voter, image));
        return !removable.isEmpty() && isMajority(alive, voters - 1)
                ? Optional.of(new Remove(removable.getFirst()))
                : Optional.empty();
    }

    private static List<Member> sorted(List<Member> members, Predicate<Member> filter) {
        return members.stream()
                .filter(filter)
                .sorted(Comparator.comparingInt(Member::nodeId))
                .toList();
    }

    /// Returns the target number of voters: the highest odd number that the cluster's size allows.
    private static int targetVoterCount(ClusterImage image, int possible) {
        long eligible = image.nodes().values().stream().filter(NodeImage::eligible).count();
        int most =
                Math.min(
                        possible, eligible >= VOTERS_LARGE_CLUSTER ? VOTERS_LARGE_CLUSTER : VOTERS);
        return most % 2 == 0 ? most - 1 : most;
    }

    private boolean isPromotable(Member observer, ClusterImage image, IntPredicate hasSession) {
        var node = image.node(observer.nodeId());
        return isAlive(observer, image, hasSession)
                && node != null
                && node.eligible()
                && !node.observerOnly();
    }

    private boolean isReplaceable(Member voter, ClusterImage image, long nowMs) {
        var since = offlineSinceMs.get(voter);
        return since != null
                && (nowMs - since >= settings.replaceVoterAfterMs()
                        || isDeregistered(voter, image));
    }

    /// Returns true if the voter cannot return, because its node was unregistered or has registered
    /// with another directory id. A voter that has not registered yet, such as an initial voter or
    /// the replacement for a lost disk, gets the normal timeout instead.
    private boolean isDeregistered(Member voter, ClusterImage image) {
        return registered.contains(voter) && !isRegistered(voter, image);
    }

    private static boolean isMajority(int alive, int of) {
        return alive > of / 2;
    }
}
