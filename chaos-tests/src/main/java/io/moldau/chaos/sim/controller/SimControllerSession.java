package io.moldau.chaos.sim.controller;

import io.moldau.chaos.sim.network.SimNetwork;
import io.moldau.chaos.sim.network.SimPipe;
import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.quorum.controller.ControllerEffect.Reason;
import io.moldau.quorum.controller.ControllerEvent;

/// The node's side of one incarnation's session with the controller. The node opens the session,
/// keeps it alive with heartbeats, and reopens it when it ends.
public final class SimControllerSession implements ControllerSession {
    private static final long NONE = -1;

    private final ControlledNode node;
    private final long incarnation;
    private final EventScheduler scheduler;
    private final SimNetwork network;
    private final SimController controller;
    private final SimRandom random;
    private final long heartbeatIntervalMs;
    private long session = NONE;
    private int term;
    private SimPipe toController;
    private SimPipe toNode;

    public SimControllerSession(
            ControlledNode node,
            EventScheduler scheduler,
            SimNetwork network,
            SimController controller,
            SimRandom random) {
        this.node = node;
        this.incarnation = node.incarnation();
        this.scheduler = scheduler;
        this.network = network;
        this.controller = controller;
        this.random = random;
        heartbeatIntervalMs = controller.heartbeatIntervalMs();
    }

    /// Sends heartbeats for as long as the process runs.
    public void start() {
        node.deliverOffShard(incarnation, this::heartbeat);
        if (node.isRunning(incarnation)) {
            scheduler.schedule(heartbeatIntervalMs + random.below(5), this::start);
        }
    }

    private void heartbeat() {
        if (node.nodeEpoch() < 0) {
            return; // Not registered yet.
        }
        if (session == NONE) {
            open();
        }
        if (session != NONE) {
            send(
                    new ControllerEvent.Heartbeat(
                            session,
                            node.image().appliedIndex(),
                            node.image().appliedIndex(),
                            node.isShuttingDown(),
                            node.progress()));
        }
    }

    private void open() {
        var host = controller.host();
        if (host == null || node.isIsolated() || network.isCut(node, host)) {
            return;
        }
        session = controller.newSession(this);
        term = controller.currentTerm();
        toController = new SimPipe(scheduler, network, node, host, true);
        toNode = new SimPipe(scheduler, network, host, node, true);
        send(
                new ControllerEvent.SessionOpened(
                        session, node.id(), node.incarnationId(), node.nodeEpoch()));
    }

    private void send(ControllerEvent event) {
        int sessionTerm = term;
        toController.send(() -> controller.onEvent(sessionTerm, event));
    }

    /// Breaks the session, as the kernel does when it closes the sockets of an exited process.
    public void onProcessExit() {
        if (session != NONE) {
            send(new ControllerEvent.SessionBroken(session));
        }
    }

    /// Ends the session after a random delay, in which the node discovers the new controller.
    @Override
    public void onControllerChanged() {
        long sessionId = session;
        scheduler.schedule(
                random.below(200), () -> node.deliverOffShard(incarnation, () -> end(sessionId)));
    }

    private void end(long sessionId) {
        if (session == sessionId) {
            session = NONE;
        }
    }

    @Override
    public void onClosed(long sessionId, Reason reason) {
        toNode.send(() -> {
            end(sessionId);
            if (reason == Reason.UNKNOWN_NODE) {
                node.register(incarnation);
            }
        });
    }

    @Override
    public void onShutdownProgress(int remainingPartitions) {
        if (remainingPartitions == 0) {
            toNode.send(node::onControlledShutdownComplete);
        }
    }
}
