package io.moldau.chaos.sim.group;

import io.moldau.broker.coordinator.CoordinatorSeat;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.Luck;
import org.jspecify.annotations.Nullable;

/// A member's way to its coordinator. One connection at a time; whoever waits too long for an
/// answer gives it up.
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

    /// Whether there is a connection, be it a new one: then any node was asked for the coordinator,
    /// and is believed.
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

    /// An answer that waits for the process to wake up is lost when the connection is given up
    /// first.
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

    @SuppressWarnings("ReferenceEquality") // This very connection.
    private void giveUp(Line over, Pending pending) {
        if (!pending.isDone && over == line) {
            close();
        }
    }

    /// Whose way it is.
    interface User {
        /// Runs the action once the process is awake; never, if it is gone.
        void awake(Runnable action);

        /// The connection is gone: what was asked there is not answered any more.
        void onDisconnected();
    }

    /// A request that is not answered yet.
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
