package io.moldau.quorum;

import io.moldau.env.FailureCauses;
import io.moldau.quorum.CrashableNode.Incarnation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Draws changes of the members and requests them, often with a fault at one of their entries. A
/// change that fails may or may not take effect.
final class RandomMemberChanges {
    private static final int VOTERS_MAX = 5;
    private static final int MEMBERS_MAX = 6;
    private static final Duration CHANGE_WAIT = Duration.ofSeconds(1);
    private static final Duration WAIT_AFTER_FAULT = Duration.ofMillis(150);

    private enum Kind {
        ADD_OBSERVER,
        ADD_VOTER,
        PROMOTE,
        DEMOTE,
        REMOVE,
        REPLACE
    }

    /// @param subject the node whose role changes
    private record Change(
            String description,
            int subject,
            boolean changesVoters,
            Supplier<CompletableFuture<Void>> request) {}

    private final FaultyCluster cluster;
    private final Random random;
    private final RandomFaults faults;
    private final Map<Incarnation, CompletableFuture<?>> lastChanges = new HashMap<>();

    RandomMemberChanges(FaultyCluster cluster, Random random, RandomFaults faults) {
        this.cluster = cluster;
        this.random = random;
        this.faults = faults;
    }

    void addObserver(Incarnation leader) {
        request(leader, draw(Kind.ADD_OBSERVER, leader, leader.membership()), new AtomicBoolean());
    }

    /// Does nothing while the leader is changing the members.
    void change(Incarnation leader) {
        var before = leader.membership();
        if (isChanging(leader, before)) {
            return;
        }
        var change = draw(faults.oneOf(possibleKinds(before)), leader, before);
        var isInjected =
                random.nextInt(3) > 0 ? timeFault(leader, before, change) : new AtomicBoolean();
        request(leader, change, isInjected);
    }

    /// Brings in a new voter, without a fault.
    void addOrReplaceVoter(Incarnation leader) {
        var before = leader.membership();
        if (!isChanging(leader, before) && before.members().size() < MEMBERS_MAX) {
            boolean adds = before.voters().size() < VOTERS_MAX && random.nextInt(3) == 0;
            var change = draw(adds ? Kind.ADD_VOTER : Kind.REPLACE, leader, before);
            request(leader, change, new AtomicBoolean());
        }
    }

    private boolean isChanging(Incarnation leader, MembershipEntry membership) {
        var last = lastChanges.get(leader);
        return membership.isJoint() || (last != null && !last.isDone());
    }

    /// A kind is listed twice to make it more likely.
    private static List<Kind> possibleKinds(MembershipEntry membership) {
        var kinds = new ArrayList<Kind>();
        boolean hasRoomForVoter = membership.voters().size() < VOTERS_MAX;
        if (membership.members().size() < MEMBERS_MAX) {
            kinds.addAll(List.of(Kind.ADD_OBSERVER, Kind.REPLACE, Kind.REPLACE));
            if (hasRoomForVoter) {
                kinds.add(Kind.ADD_VOTER);
            }
        }
        if (hasRoomForVoter && !membership.observers().isEmpty()) {
            kinds.addAll(List.of(Kind.PROMOTE, Kind.PROMOTE, Kind.PROMOTE));
        }
        if (membership.voters().size() > 1) {
            kinds.addAll(List.of(Kind.DEMOTE, Kind.DEMOTE));
        }
        if (membership.members().size() > 1) {
            kinds.add(Kind.REMOVE);
        }
        return kinds;
    }

    private Change draw(Kind kind, Incarnation leader, MembershipEntry before) {
        var api = leader.quorum().membership();
        var voters = before.voters();
        int id =
                switch (kind) {
                    case ADD_OBSERVER, ADD_VOTER, REPLACE -> newNode(before);
                    case PROMOTE -> faults.oneOf(before.observers());
                    case DEMOTE -> faults.oneOf(voters);
                    case REMOVE ->
                            faults.oneOf(voters.size() > 1 ? before.members() : before.observers());
                };
        var member = cluster.node(id).member;
        return switch (kind) {
            case ADD_OBSERVER ->
                    new Change("add observer " + id, id, false, () -> api.add(member, false));
            case ADD_VOTER -> new Change("add voter " + id, id, true, () -> api.add(member, true));
            case PROMOTE -> new Change("promote " + id, id, true, () -> api.promote(member));
            case DEMOTE -> new Change("demote " + id, id, true, () -> api.demote(member));
            case REMOVE ->
                    new Change("remove " + id, id, voters.contains(id), () -> api.remove(member));
            case REPLACE -> {
                var replaced = cluster.node(faults.oneOf(voters)).member;
                yield new Change(
                        "replace %s with %s".formatted(replaced.nodeId(), id),
                        id,
                        true,
                        () -> api.replace(replaced, member));
            }
        };
    }

    /// Returns a node whose addition has failed, or a new one.
    private int newNode(MembershipEntry membership) {
        cluster.checkInvariants();
        var committed = cluster.invariants.membership();
        for (int id : cluster.ids()) {
            if (!membership.contains(id)
                    && !committed.contains(id)
                    && !cluster.invariants.wasRemoved(id)) {
                cluster.restart(id);
                return id;
            }
        }
        return cluster.join();
    }

    private AtomicBoolean timeFault(Incarnation leader, MembershipEntry before, Change change) {
        int other = random.nextBoolean() ? change.subject() : faults.oneOf(before.members());
        boolean isAtJoint = random.nextInt(3) > 0;
        boolean isBeforeSending = random.nextInt(3) > 0;
        return faults.injectAt(
                isBeforeSending ? leader : cluster.node(other).running().orElse(leader),
                entry ->
                        entry.index() > before.index()
                                && entry.isJoint() == isAtJoint
                                && !(change.changesVoters()
                                        && entry.voters().equals(before.voters())),
                faults.between(leader.id(), other));
    }

    private void request(Incarnation leader, Change change, AtomicBoolean isFaultInjected) {
        cluster.report.step("on node %s: %s".formatted(leader.id(), change.description()));
        var done =
                change.request()
                        .get()
                        .exceptionally(failure -> {
                            var reason = FailureCauses.unwrap(failure).getMessage();
                            cluster.report.step(
                                    "  failed to %s: %s".formatted(change.description(), reason));
                            return null;
                        });
        lastChanges.put(leader, done);
        cluster.waitFor(CHANGE_WAIT, () -> done.isDone() || isFaultInjected.get());
        cluster.waitFor(WAIT_AFTER_FAULT, done::isDone);
    }
}
