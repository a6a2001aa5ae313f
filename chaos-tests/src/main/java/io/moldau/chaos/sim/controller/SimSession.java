package io.moldau.chaos.sim.controller;

import io.moldau.chaos.sim.network.Pipe;
import io.moldau.chaos.sim.network.SimNetwork;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Timeline;
import io.moldau.quorum.controller.ControllerEffect.Reason;
import io.moldau.quorum.controller.ControllerEvent;

/// The node's side of one incarnation's session with the controller. The node opens the session,
/// keeps it alive with heartbeats, and reopens it when it ends.
public final class SimSession implements ControllerSession {
    private static final long NONE = -1;

    private final ControlledNode node;
    private final long life;
    private final Timeline timeline;
    private final SimNetwork network;
    private final SimController controller;
    private final Luck luck;
    private final long beatMs;
    private long session = NONE;
    private int term;
    private Pipe toController;
    private Pipe toNode;

    public SimSession(
            ControlledNode node,
            Timeline timeline,
            SimNetwork network,
            SimController controller,
            Luck luck) {
        this.node = node;
        this.life = node.life();
        this.timeline = timeline;
        this.network = network;
        this.controller = controller;
        this.luck = luck;
        beatMs = Math.max(20, controller.sessionTimeoutMs() / 6);
    }

    /// Sends heartbeats for as long as the process runs.
    public void start() {
        node.deliver(life, this::beat);
        if (node.lives(life)) {
            timeline.in(beatMs + luck.below(5), this::start);
        }
    }

    private void beat() {
        if (node.nodeEpoch() < 0) {
            return; // Not registered yet.
        }
        if (session == NONE) {
            open();
        }
        if (session != NONE) {
            send(
                    new ControllerEvent.Beat(
                            session,
                            node.image().appliedIndex(),
                            node.image().appliedIndex(),
                            node.isShuttingDown()));
        }
    }

    private void open() {
        var host = controller.host();
        if (host == null || node.isIsolated() || network.isCut(node, host)) {
            return;
        }
        session = controller.newSession(this);
        term = controller.terms();
        toController = new Pipe(timeline, network, node, host, true);
        toNode = new Pipe(timeline, network, host, node, true);
        send(
                new ControllerEvent.SessionOpened(
                        session, node.id(), node.incarnation(), node.nodeEpoch()));
    }

    private void send(ControllerEvent event) {
        int to = term;
        toController.send(() -> controller.onEvent(to, event));
    }

    /// Breaks the session, as the kernel does when it closes the sockets of an exited process.
    public void onProcessGone() {
        if (session != NONE) {
            send(new ControllerEvent.SessionBroken(session));
        }
    }

    /// Ends the session after a random delay, in which the node discovers the new controller.
    @Override
    public void onControllerGone() {
        long ended = session;
        timeline.in(luck.below(200), () -> node.deliver(life, () -> end(ended)));
    }

    private void end(long ended) {
        if (session == ended) {
            session = NONE;
        }
    }

    @Override
    public void onClosed(long ended, Reason reason) {
        toNode.send(() -> {
            end(ended);
            if (reason == Reason.UNKNOWN_NODE) {
                node.registerAgain(life);
            }
        });
    }

    @Override
    public void onProgress(int waiting) {
        if (waiting == 0) {
            toNode.send(node::mayStop);
        }
    }
}
