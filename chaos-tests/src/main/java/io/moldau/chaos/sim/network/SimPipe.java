package io.moldau.chaos.sim.network;

import io.moldau.chaos.sim.world.EventScheduler;
import java.util.ArrayDeque;

/// One direction of a connection. Messages are delayed, but arrive in order.
public final class SimPipe {
    private record Message(long atMs, Runnable arrival) {}

    private final EventScheduler scheduler;
    private final SimNetwork network;
    private final SimProcess source;
    private final SimProcess target;
    private final long targetIncarnation;
    private final ArrayDeque<Message> messages = new ArrayDeque<>();
    private final boolean isQuorumTraffic;
    private boolean scheduled;

    /// @param isQuorumTraffic whether this is quorum traffic, which also stops while either node is
    ///   isolated from the quorum, and does not need the shards
    public SimPipe(
            EventScheduler scheduler,
            SimNetwork network,
            SimProcess source,
            SimProcess target,
            boolean isQuorumTraffic) {
        this.isQuorumTraffic = isQuorumTraffic;
        this.scheduler = scheduler;
        this.network = network;
        this.source = source;
        this.target = target;
        this.targetIncarnation = target.incarnation();
    }

    public void send(Runnable arrival) {
        long atMs = scheduler.nowMs() + network.delayMs();
        messages.add(new Message(atMs, arrival));
        schedule();
    }

    private void schedule() {
        if (!scheduled && !messages.isEmpty()) {
            scheduled = true;
            scheduler.schedule(messages.peek().atMs() - scheduler.nowMs(), this::deliverDue);
        }
    }

    private boolean isCut() {
        return network.isCut(source, target)
                || (isQuorumTraffic
                        && !source.equals(target)
                        && (source.isIsolated() || target.isIsolated()));
    }

    private void deliverDue() {
        scheduled = false;
        if (!target.isRunning(targetIncarnation)) {
            messages.clear();
            return;
        }
        long blockedMs = isQuorumTraffic ? target.pausedForMs() : target.shardsBlockedForMs();
        long waitMs = isCut() ? 20 : blockedMs;
        if (waitMs > 0) {
            scheduled = true;
            scheduler.schedule(waitMs, this::deliverDue);
            return;
        }
        while (!messages.isEmpty() && messages.peek().atMs() <= scheduler.nowMs()) {
            messages.poll().arrival().run();
        }
        schedule();
    }
}
