package io.moldau.chaos.sim.group;

import io.moldau.broker.coordinator.CoordinatorSeat;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.Luck;
import org.jspecify.annotations.Nullable;

/// Manages a member's single connection to its coordinator. A request timeout closes the
/// connection.
final class Contact {
    static final long TIMEOUT_MS = 300;

    private final String group;
    private final User member;
    private final SimCluster cluster;
    private final Luck luck;
    private @Nullable Line line;

    Contact(String group, User member, SimCluster cluster, Luck luck) {
        this.group = group;
        this.member = member;
        this.cluster = cluster;
        this.luck = luck;
    }

    @Nullable Line line() {
        return line;
    }

    /// Returns true if the member is connected. If it is not, first connects to the coordinator
    /// that a random node reports, which may be stale.
    boolean isMade() {
        return (line != null && line.isOpen()) || connect();
    }

    private boolean connect() {
        close();
        var asked = cluster.node(1 + luck.below(cluster.mix().nodes()));
        if (!asked.isAlive()) {
            return false;
        }
        var seat = CoordinatorSeat.of(group, asked.image()).orElseThrow();
        if (seat.node() < 1 || !cluster.node(seat.node()).isAlive()) {
            return false;
        }
        line = new Line(cluster, cluster.node(seat.node()));
        return true;
    }

    void close() {
        if (line != null) {
            line.close();
            line = null;
            member.onDisconnected();
        }
    }

    /// Delivers a response to the member. If the member is paused and the connection closes before
    /// it resumes, the response is lost.
    void tell(Line over, Pending pending, Runnable action) {
        over.answer(() ->
                member.awake(() -> {
                    if (over.isOpen()) {
                        pending.done(action);
                    }
                }));
    }

    Pending expect(Line over, long timeoutMs) {
        var pending = new Pending();
        cluster.timeline().in(timeoutMs, () -> member.awake(() -> giveUp(over, pending)));
        return pending;
    }

    @SuppressWarnings("ReferenceEquality") // Compares connection identity.
    private void giveUp(Line over, Pending pending) {
        if (!pending.isDone && over == line) {
            close();
        }
    }

    /// The member that owns the connection.
    interface User {
        /// Runs the action as soon as the process is not paused. The action is dropped if the
        /// process has stopped.
        void awake(Runnable action);

        /// Called when the connection has closed. In-flight requests receive no response.
        void onDisconnected();
    }

    /// An in-flight request.
    static final class Pending {
        private boolean isDone;

        private void done(Runnable action) {
            if (!isDone) {
                isDone = true;
                action.run();
            }
        }
    }
}
