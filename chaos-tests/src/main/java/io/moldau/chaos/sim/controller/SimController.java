package io.moldau.chaos.sim.controller;

import io.moldau.chaos.sim.metadata.SimMetadata;
import io.moldau.chaos.sim.network.SimNetwork;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Rules;
import io.moldau.chaos.sim.world.Timeline;
import io.moldau.chaos.sim.world.World;
import io.moldau.metadata.Outcome;
import io.moldau.quorum.controller.ControllerCore;
import io.moldau.quorum.controller.ControllerEffect;
import io.moldau.quorum.controller.ControllerEvent;
import io.moldau.quorum.controller.ControllerEvent.Answer;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import io.moldau.quorum.controller.ControllerSettings;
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

    private final Timeline timeline;
    private final Rules rules;
    private final SimNetwork network;
    private final SimMetadata metadata;
    private final List<ControlledNode> nodes = new ArrayList<>();
    private final Luck luck;
    private final ControllerSettings settings;
    private final long electionTimeoutMs;
    private final Map<Long, ControllerSession> sessions = new HashMap<>();
    private @Nullable ControllerCore core;
    private @Nullable ControlledNode host;
    private long hostLife;
    private long hostWellMs;
    private long lastSession;
    private int terms;

    public SimController(World world, SimNetwork network, SimMetadata metadata) {
        timeline = world.timeline();
        rules = world.rules();
        this.network = network;
        this.metadata = metadata;
        luck = new Luck(world.mix().seed(), 5);
        settings =
                new ControllerSettings(
                        luck.between(100, 800),
                        luck.between(30, 200),
                        Long.MAX_VALUE / 2,
                        luck.chance(0.5),
                        luck.between(300, 2000),
                        1,
                        1,
                        luck.between(0, 5000));
        electionTimeoutMs = luck.between(50, 300);
    }

    public void join(ControlledNode node) {
        nodes.add(node);
    }

    public void start() {
        elect(nodes.getFirst());
        tick();
    }

    long sessionTimeoutMs() {
        return settings.sessionTimeoutMs();
    }

    /// Returns the node that runs the active controller, or null if there is none.
    @Nullable ControlledNode host() {
        return host;
    }

    /// Returns the quorum's term, which increases with each new controller.
    int terms() {
        return terms;
    }

    long newSession(ControllerSession session) {
        sessions.put(++lastSession, session);
        return lastSession;
    }

    private void tick() {
        long nowMs = timeline.nowMs();
        if (isWell(host)) {
            hostWellMs = nowMs;
            step(new ControllerEvent.Tick());
        } else if (nowMs - hostWellMs > electionTimeoutMs) {
            replace();
        }
        timeline.in(luck.between(20, 50), this::tick);
    }

    private boolean isWell(@Nullable ControlledNode node) {
        return node != null
                && node.isAlive()
                && node.pausedForMs() == 0
                && !node.isIsolated()
                && (core == null || !node.equals(host) || node.lives(hostLife));
    }

    /// Deposes the controller and elects another node, if one is eligible.
    public void replace() {
        int first = luck.below(nodes.size());
        var former = host;
        core = null;
        host = null;
        for (int i = 0; i < nodes.size() && host == null; i++) {
            var candidate = nodes.get((first + i) % nodes.size());
            if (!candidate.equals(former) && isWell(candidate) && candidate.isMember()) {
                elect(candidate);
            }
        }
    }

    private void elect(ControlledNode node) {
        host = node;
        hostLife = node.life();
        hostWellMs = timeline.nowMs();
        terms++;
        sessions.values().forEach(ControllerSession::onControllerGone);
        sessions.clear();
        core = new ControllerCore(node.id(), settings);
        timeline.note(
                12, node.id(), terms, 0, () -> "node %s is the controller".formatted(node.id()));
        node.apply(metadata.newestIndex()); // A new leader applies all earlier terms.
        step(new ControllerEvent.Elected(node.image(), Membership.NONE));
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
        if (term == terms && core != null && host.lives(hostLife)) {
            step(event);
        }
    }

    private void step(ControllerEvent event) {
        var asked = core;
        if (asked != null) {
            for (var effect : asked.step(event, host.nowMs())) {
                carryOut(asked, effect);
            }
        }
    }

    private void back(ControllerCore asked, ControllerEvent event) {
        if (asked.equals(core)) {
            step(event);
        }
    }

    private void carryOut(ControllerCore asked, ControllerEffect effect) {
        switch (effect) {
            case ControllerEffect.Submit(var id, var command) ->
                    metadata.submit(host, command, outcome -> decided(asked, id, outcome));
            case ControllerEffect.Probe(var id, var nodeId, _, var afterMs) ->
                    timeline.in(afterMs, () -> probe(asked, id, nodeId));
            case ControllerEffect.CloseSession(var session, var reason) -> {
                var closed = sessions.remove(session);
                if (closed != null) {
                    closed.onClosed(session, reason);
                }
            }
            case ControllerEffect.ShutdownProgress(var session, var waiting) -> {
                var stopping = sessions.get(session);
                if (stopping != null) {
                    stopping.onProgress(waiting);
                }
            }
            case ControllerEffect.Promote _, ControllerEffect.Remove _ -> {} // All are voters.
        }
    }

    private void decided(ControllerCore asked, long id, Outcome outcome) {
        if (outcome != null || !rules.waitsForLostAnswers()) {
            back(asked, new ControllerEvent.Decided(id, outcome));
        }
    }

    /// Probes a node. The result reflects the node's state at connection time, and may be stale
    /// when it arrives.
    private void probe(ControllerCore asked, long id, int nodeId) {
        if (!asked.equals(core)) {
            return;
        }
        var node = nodes.get(nodeId - 1);
        boolean silent =
                network.isCut(host, node)
                        || network.isCut(node, host)
                        || node.isIsolated()
                        || (node.isAlive() ? node.pausedForMs() > 0 : node.hasNoMachine());
        var answer = silent ? Answer.SILENT : node.isAlive() ? Answer.ANSWERED : Answer.REFUSED;
        long ms = silent ? PROBE_TIMEOUT_MS : network.delayMs();
        timeline.in(ms, () -> back(asked, new ControllerEvent.Probed(id, answer)));
    }
}
