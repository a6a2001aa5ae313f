package io.moldau.chaos.sim.cluster;

import io.moldau.chaos.sim.world.EventScheduler;
import org.jspecify.annotations.NullMarked;

/// The pause of a node's process. After it, the node may run for a while with its old metadata,
/// because it first has to find the quorum's leader and fetch the entries that it has missed.
@NullMarked
public final class NodePause {
    /// The event at which a pause begins.
    public enum Trigger {
        NOW,
        /// A client's request has arrived, and the node has not read it yet.
        REQUEST,
        /// The node has submitted a command, and has not sent it yet.
        COMMAND
    }

    private final EventScheduler scheduler;
    private long untilMs;
    private long staleUntilMs;
    private Trigger trigger = Trigger.NOW;
    private Runnable triggered = () -> {};

    NodePause(EventScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /// @param staleMs for how long the node applies no metadata after the pause
    void extend(long ms, long staleMs) {
        untilMs = Math.max(untilMs, scheduler.nowMs() + ms);
        staleUntilMs = Math.max(staleUntilMs, untilMs + staleMs);
    }

    /// Runs `begin` at the next event of this kind, instead of any pause that has not begun yet.
    void beginAt(Trigger event, Runnable begin) {
        trigger = event;
        triggered = begin;
        on(Trigger.NOW);
    }

    void on(Trigger event) {
        if (event == trigger) {
            var begin = triggered;
            triggered = () -> {};
            begin.run();
        }
    }

    /// Ends the pause, and cancels one that has not begun.
    void end() {
        untilMs = 0;
        staleUntilMs = 0;
        triggered = () -> {};
    }

    long remainingMs() {
        return Math.max(0, untilMs - scheduler.nowMs());
    }

    /// Returns how long the node will apply no metadata.
    long staleForMs() {
        return Math.max(0, staleUntilMs - scheduler.nowMs());
    }
}
