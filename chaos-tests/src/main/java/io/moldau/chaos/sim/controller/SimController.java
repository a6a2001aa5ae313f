package io.moldau.chaos.sim.controller;

import io.moldau.chaos.sim.metadata.SimMetadataQuorum;
import io.moldau.chaos.sim.network.SimNetwork;
import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.quorum.controller.ControllerCore;
import io.moldau.quorum.controller.ControllerEffect;
import io.moldau.quorum.controller.ControllerEvent;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import io.moldau.quorum.controller.ControllerEvent.Reachability;
import io.moldau.quorum.controller.ControllerSettings;
import io.moldau.quorum.controller.HealthSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tracks the quorum leader and runs the production [ControllerCore] on it. If the leader fails,
/// another node is elected after the election timeout. A deposed controller receives no further
/// events, and so submits no further commands.
public final class SimController {
    private static final long PROBE_TIMEOUT_MS = 250;

    private final SimContext context;
    private final EventScheduler scheduler;
    private final MutationHooks hooks;
    private final SimNetwork network;
    private final SimMetadataQuorum metadata;
    private final List<ControlledNode> nodes = new ArrayList<>();
    private final SimRandom random;
    private final ControllerSettings settings;
    private final long electionTimeoutMs;
    private final long heartbeatIntervalMs;
    private final Map<Long, ControllerSession> sessions = new HashMap<>();
    private final Scenario scenario;
    private @Nullable SimBalancer balancer;
    private @Nullable ControllerCore core;
    private @Nullable ControlledNode host;
    private long hostIncarnation;
    private long hostHealthyAtMs;
    private long lastSession;
    private int currentTerm;
    private int lastElected;
    private Role role = Role.NONE;

    public SimController(SimContext context, SimNetwork network, SimMetadataQuorum metadata) {
        this.context = context;
        scheduler = context.scheduler();
        hooks = context.hooks();
        scenario = context.scenario();
        this.network = network;
        this.metadata = metadata;
        random = new SimRandom(context.scenario().seed(), 5);
        boolean isScaled = scenario.hasPartialFailures();
        long sessionTimeoutMs = isScaled ? random.between(400, 600) : random.between(100, 800);
        settings =
                new ControllerSettings(
                        sessionTimeoutMs,
                        random.between(30, 200),
                        Long.MAX_VALUE / 2,
                        random.chance(0.5),
                        random.between(300, 2000),
                        1,
                        1,
                        random.between(0, 5000),
                        new SimRandom(scenario.seed(), 10_801).between(200, 1500),
                        hooks.healthSettings(
                                isScaled ? scaledTo(sessionTimeoutMs) : HealthSettings.DEFAULTS));
        electionTimeoutMs = isScaled ? random.between(150, 450) : random.between(50, 300);
        heartbeatIntervalMs = Math.max(20, sessionTimeoutMs / (isScaled ? 8 : 6));
    }

    /// Returns deadlines that have the default ratios to the session timeout. Recovery takes half
    /// as long, to keep the run short.
    private static HealthSettings scaledTo(long sessionTimeoutMs) {
        var defaults = HealthSettings.DEFAULTS;
        long defaultMs = ControllerSettings.DEFAULTS.sessionTimeoutMs();
        return new HealthSettings(
                defaults.stallTimeoutMs() * sessionTimeoutMs / defaultMs,
                defaults.slowThresholdMs() * sessionTimeoutMs / defaultMs,
                defaults.recoveryMs() * sessionTimeoutMs / defaultMs / 2,
                defaults.slowSyncMs());
    }

    public void addNode(ControlledNode node) {
        nodes.add(node);
    }

    public void start() {
        elect(nodes.getFirst());
        tick();
    }

    long heartbeatIntervalMs() {
        return heartbeatIntervalMs;
    }

    public HealthSettings healthSettings() {
        return settings.health();
    }

    public long electionTimeoutMs() {
        return electionTimeoutMs;
    }

    public long sessionTimeoutMs() {
        return settings.sessionTimeoutMs();
    }

    /// Returns the node that runs the active controller, or null if there is none.
    public @Nullable ControlledNode host() {
        return host;
    }

    /// Returns the quorum's term, which increases with each new controller.
    int currentTerm() {
        return currentTerm;
    }

    /// Returns the ID of the node that was elected in the current term, even if it has failed
    /// since.
    public int lastElected() {
        return lastElected;
    }

    long newSession(ControllerSession session) {
        sessions.put(++lastSession, session);
        return lastSession;
    }

    private void tick() {
        long nowMs = scheduler.nowMs();
        if (isHealthy(host)) {
            hostHealthyAtMs = nowMs;
            step(new ControllerEvent.Tick());
            if (balancer != null) {
                balancer.tick();
            }
        } else if (nowMs - hostHealthyAtMs > electionTimeoutMs) {
            failOver();
        }
        scheduler.schedule(nextTickMs(), this::tick);
    }

    /// A slow node may run only between two regular ticks. Its overdue timers then expire at once.
    private long nextTickMs() {
        long ms = random.between(20, 50);
        long pausedMs = host != null && scenario.hasPartialFailures() ? host.pausedForMs() : 0;
        return pausedMs > 0 ? Math.min(ms, pausedMs) : ms;
    }

    private boolean isHealthy(@Nullable ControlledNode node) {
        return node != null
                && node.isAlive()
                && node.pausedForMs() == 0
                && !node.isIsolated()
                && !node.hasHungMetadataDisk()
                && (core == null || !node.equals(host) || node.isRunning(hostIncarnation));
    }

    /// Deposes the controller and elects another node, if one is eligible.
    public void failOver() {
        int first = random.below(nodes.size());
        var former = host;
        core = null;
        host = null;
        if (balancer != null) {
            balancer.depose();
            balancer = null;
        }
        for (int i = 0; i < nodes.size() && host == null; i++) {
            var candidate = nodes.get((first + i) % nodes.size());
            if (!candidate.equals(former) && isHealthy(candidate) && candidate.isQuorumMember()) {
                elect(candidate);
            }
        }
    }

    private void elect(ControlledNode node) {
        host = node;
        hostIncarnation = node.incarnation();
        hostHealthyAtMs = scheduler.nowMs();
        currentTerm++;
        lastElected = node.id();
        role = metadata.startTerm();
        sessions.values().forEach(ControllerSession::onControllerChanged);
        sessions.clear();
        core = new ControllerCore(node.id(), settings);
        scheduler.recordEvent(
                12,
                node.id(),
                currentTerm,
                0,
                () -> "node %s is the controller".formatted(node.id()));
        node.apply(metadata.latestIndex()); // A new leader applies all earlier terms.
        step(new ControllerEvent.Elected(node.image(), Membership.NONE));
        if (scenario.hasBalancer()) {
            balancer = new SimBalancer(context, network, metadata, nodes, node, role);
        }
    }

    /// Returns the active balancer, or null if there is none.
    public @Nullable SimBalancer balancer() {
        return balancer;
    }

    /// Called when a node has applied a new metadata image.
    public void onApplied(ControlledNode node) {
        if (node.equals(host) && core != null) {
            step(new ControllerEvent.ImageChanged(node.image()));
        }
    }

    /// Delivers a session event, unless the controller with which the session was opened has been
    /// replaced.
    void onEvent(int term, ControllerEvent event) {
        if (term == currentTerm && core != null && host.isRunning(hostIncarnation)) {
            step(event);
        }
    }

    private void step(ControllerEvent event) {
        var sourceCore = core;
        if (sourceCore != null) {
            for (var effect : sourceCore.step(event, host.nowMs())) {
                perform(sourceCore, effect);
            }
        }
    }

    private void stepIfActive(ControllerCore sourceCore, ControllerEvent event) {
        if (sourceCore.equals(core)) {
            step(event);
        }
    }

    private void perform(ControllerCore sourceCore, ControllerEffect effect) {
        switch (effect) {
            case ControllerEffect.Submit(var id, var command) ->
                    metadata.submit(
                            host,
                            SubmittedCommand.at(
                                    host.image(), role, hooks.controllerCommand(command)),
                            outcome -> onCommandCompleted(sourceCore, id, outcome));
            case ControllerEffect.Probe(var id, var nodeId, _, var afterMs) ->
                    scheduler.schedule(afterMs, () -> probe(sourceCore, id, nodeId));
            case ControllerEffect.CloseSession(var session, var reason) -> {
                var closed = sessions.remove(session);
                if (closed != null) {
                    closed.onClosed(session, reason);
                }
            }
            case ControllerEffect.ShutdownProgress(var session, var remainingPartitions) -> {
                var stopping = sessions.get(session);
                if (stopping != null) {
                    stopping.onShutdownProgress(remainingPartitions);
                }
            }
            case ControllerEffect.Promote _,
                    ControllerEffect.Demote _,
                    ControllerEffect.Remove _ -> {} // All are voters.
            case ControllerEffect.TransferLeadership() ->
                    scheduler.schedule(
                            network.delayMs(),
                            () -> {
                                if (sourceCore.equals(core)) {
                                    failOver();
                                }
                            });
        }
    }

    private void onCommandCompleted(ControllerCore sourceCore, long id, Outcome outcome) {
        if (outcome != null || !hooks.waitsForLostResponses()) {
            stepIfActive(sourceCore, new ControllerEvent.CommandCompleted(id, outcome));
        }
    }

    /// Probes a node. The result reflects the node's state at connection time, and may be stale
    /// when it arrives.
    private void probe(ControllerCore sourceCore, long id, int nodeId) {
        if (!sourceCore.equals(core)) {
            return;
        }
        var node = nodes.get(nodeId - 1);
        boolean silent =
                network.isCut(host, node)
                        || network.isCut(node, host)
                        || node.isIsolated()
                        || (node.isAlive() ? node.pausedForMs() > 0 : node.isMachineDown());
        var reachability =
                silent
                        ? Reachability.TIMED_OUT
                        : node.isAlive() ? Reachability.CONNECTED : Reachability.REFUSED;
        long ms = silent ? PROBE_TIMEOUT_MS : network.delayMs();
        var event = new ControllerEvent.ProbeCompleted(id, reachability);
        scheduler.schedule(ms, () -> stepIfActive(sourceCore, event));
    }
}
