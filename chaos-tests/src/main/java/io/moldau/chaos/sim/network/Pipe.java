package io.moldau.chaos.sim.network;

import io.moldau.chaos.sim.world.Timeline;
import java.util.ArrayDeque;

/// One direction of a connection. Messages are delayed, but arrive in order.
public final class Pipe {
    private record Message(long atMs, Runnable arrival) {}

    private final Timeline timeline;
    private final SimNetwork network;
    private final SimProcess source;
    private final SimProcess target;
    private final long targetLife;
    private final ArrayDeque<Message> messages = new ArrayDeque<>();
    private final boolean inQuorum;
    private boolean scheduled;

    /// @param inQuorum whether this is quorum traffic, which also stops while either node is
    ///     isolated from the quorum
    public Pipe(
            Timeline timeline,
            SimNetwork network,
            SimProcess source,
            SimProcess target,
            boolean inQuorum) {
        this.inQuorum = inQuorum;
        this.timeline = timeline;
        this.network = network;
        this.source = source;
        this.target = target;
        this.targetLife = target.life();
    }

    public void send(Runnable arrival) {
        long atMs = timeline.nowMs() + network.delayMs();
        messages.add(new Message(atMs, arrival));
        schedule();
    }

    private void schedule() {
        if (!scheduled && !messages.isEmpty()) {
            scheduled = true;
            timeline.in(messages.peek().atMs() - timeline.nowMs(), this::pump);
        }
    }

    private boolean isCut() {
        return network.isCut(source, target)
                || (inQuorum
                        && !source.equals(target)
                        && (source.isIsolated() || target.isIsolated()));
    }

    private void pump() {
        scheduled = false;
        if (!target.lives(targetLife)) {
            messages.clear();
            return;
        }
        long waitMs = isCut() ? 20 : target.pausedForMs();
        if (waitMs > 0) {
            scheduled = true;
            timeline.in(waitMs, this::pump);
            return;
        }
        while (!messages.isEmpty() && messages.peek().atMs() <= timeline.nowMs()) {
            messages.poll().arrival().run();
        }
        schedule();
    }
}
