package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.Luck;
import java.util.Optional;

/// A process that is a group member, in either protocol. It polls periodically, may pause, and ends
/// by leaving the group or by crashing. A new instance then replaces it.
abstract class SimProcess implements Contact.User {
    final SimCluster cluster;
    final Luck luck;
    final Contact contact;
    private final Optional<String> instance;
    private final String process;
    private final long everyMs;
    private long pausedUntilMs;
    private boolean gone;

    /// @param process a name that is unique in the simulation
    SimProcess(Surroundings around, Optional<String> instance, String process, Luck luck) {
        this.cluster = around.cluster();
        this.instance = instance;
        this.process = process;
        this.luck = luck;
        this.everyMs = around.pace().heartbeatMs();
        contact = new Contact(around.group(), this, cluster, luck);
        cluster.timeline().in(luck.between(0, 100), this::tick);
    }

    /// Runs one iteration of the poll loop. Called only while connected to a coordinator.
    abstract void act();

    /// Sends a leave request without waiting for the response.
    abstract void sayGoodbye();

    /// Returns the member ID, or an empty string if none has been assigned yet.
    abstract String memberId();

    /// Returns the member's generation or member epoch.
    abstract int generation();

    Optional<String> instance() {
        return instance;
    }

    String process() {
        return process;
    }

    boolean isGone() {
        return gone;
    }

    private void tick() {
        if (!gone) {
            awake(() -> {
                if (contact.isMade()) {
                    act();
                }
            });
            cluster.timeline().in(everyMs + luck.below(10), this::tick);
        }
    }

    void pause(long ms) {
        pausedUntilMs = Math.max(pausedUntilMs, cluster.timeline().nowMs() + ms);
    }

    void resume() {
        pausedUntilMs = 0;
    }

    @Override
    public void awake(Runnable action) {
        long waitMs = pausedUntilMs - cluster.timeline().nowMs();
        if (gone) {
            return;
        }
        if (waitMs > 0) {
            cluster.timeline().in(waitMs, () -> awake(action));
        } else {
            action.run();
        }
    }

    /// Stops the process without leaving the group.
    void crash() {
        note("crashes", 0);
        gone = true;
        contact.close();
    }

    void leave() {
        if (!memberId().isEmpty() && !gone) {
            note("leaves", 0);
            sayGoodbye();
        }
        gone = true;
    }

    void note(String what, long fact) {
        cluster.timeline()
                .note(
                        21,
                        process.hashCode(),
                        what.hashCode(),
                        fact,
                        () -> "member %s %s %s".formatted(process, what, fact));
    }
}
