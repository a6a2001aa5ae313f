package io.moldau.quorum;

import io.moldau.quorum.CrashableNode.Incarnation;
import io.moldau.quorum.FaultyNetwork.LinkState;
import io.moldau.quorum.RunReport.Event;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Draws faults, and injects them at once or when a node gets a membership entry.
final class RandomFaults {
    private static final List<LinkState> CUTS =
            List.of(LinkState.RESET, LinkState.RESET, LinkState.SILENT);

    /// All random choices are made before `action` runs, which may be on any thread.
    record Fault(String description, Runnable action) {}

    private final FaultyCluster cluster;
    private final Random random;

    /// The result of the timed fault that may still be injected. Guarded by this object.
    private @Nullable AtomicBoolean pending;

    RandomFaults(FaultyCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    <T> List<T> shuffled(List<T> values) {
        var copy = new ArrayList<>(values);
        Collections.shuffle(copy, random);
        return copy;
    }

    LinkState cut() {
        return oneOf(CUTS);
    }

    /// Separates `side` from all other nodes.
    Fault partition(List<Integer> side) {
        var others = cluster.ids().stream().filter(id -> !side.contains(id)).toList();
        var state = cut();
        return new Fault(
                "partition %s from %s (%s)".formatted(side, others, state),
                () -> cluster.network.set(side, others, state));
    }

    /// Affects only the connections that `from` opens.
    Fault oneWay(int from, List<Integer> targets, LinkState state) {
        var others = targets.stream().filter(to -> to != from).toList();
        return new Fault(
                "set the links from %s to %s to %s".formatted(from, others, state),
                () -> others.forEach(to -> cluster.network.set(from, to, state)));
    }

    Fault crash(int id) {
        boolean losesPower = random.nextBoolean();
        return new Fault(
                (losesPower ? "power off node " : "kill node ") + id,
                () ->
                        cluster.node(id)
                                .running()
                                .ifPresent(node -> {
                                    cluster.report.count(Event.CRASHES);
                                    node.crash(losesPower);
                                }));
    }

    /// Returns a fault that keeps the leader's next entry from some nodes, or its responses from
    /// the leader.
    Fault between(int leader, int other) {
        var rest = cluster.ids().stream().filter(id -> id != other).toList();
        return switch (random.nextInt(8)) {
            case 0, 1 -> partition(List.of(other));
            case 2 -> crash(other);
            case 3 -> partition(List.of(leader));
            case 4 -> crash(leader);
            case 5 -> partition(List.of(leader, other));
            case 6 -> oneWay(leader, rest, cut());
            default -> oneWay(leader, cluster.ids(), LinkState.NO_RESPONSES);
        };
    }

    void inject(Fault fault) {
        cluster.report.count(Event.FAULTS);
        cluster.report.step(fault.description());
        fault.action().run();
    }

    /// Injects `fault` when `watched` uses a new membership that matches, before any further bytes
    /// arrive anywhere. If it is the leader, no other node has the entry then. If it is a follower,
    /// the leader does not have its acknowledgement. Replaces the previous timed fault.
    ///
    /// @return whether the fault has been injected
    synchronized AtomicBoolean injectAt(
            Incarnation watched, Predicate<MembershipEntry> matches, Fault fault) {
        var before = watched.membership();
        var isInjected = new AtomicBoolean();
        pending = isInjected;
        cluster.network.beforeDelivery(() -> {
            var now = watched.membership();
            if (now.equals(before) || !matches.test(now)) {
                return;
            }
            synchronized (this) { // The other connections wait for the fault.
                if (isInjected.equals(pending)) {
                    cluster.report.count(Event.TIMED_FAULTS);
                    cluster.report.step("when node %s has %s:".formatted(watched.id(), now));
                    inject(fault);
                    isInjected.set(true);
                    cancelTimedFault();
                }
            }
        });
        return isInjected;
    }

    synchronized void cancelTimedFault() {
        pending = null;
        cluster.network.beforeDelivery(() -> {});
    }
}
