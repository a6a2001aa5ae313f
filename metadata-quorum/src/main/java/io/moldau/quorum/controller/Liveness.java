package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Leaderships;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.BeginShutdown;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.Outcome;
import io.moldau.quorum.controller.ControllerEffect.CloseSession;
import io.moldau.quorum.controller.ControllerEffect.Probe;
import io.moldau.quorum.controller.ControllerEffect.Reason;
import io.moldau.quorum.controller.ControllerEffect.ShutdownProgress;
import io.moldau.quorum.controller.ControllerEvent.Answer;
import io.moldau.quorum.controller.ControllerEvent.Beat;
import io.moldau.quorum.controller.ControllerEvent.SessionOpened;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks node sessions and fences and unfences nodes, like Kafka's `BrokerHeartbeatManager`. Every
/// unfenced node except the controller has either a session or a deadline, and is fenced when the
/// deadline passes.
///
/// A deadline is set as soon as a node has no session, and a probe of the node's port may shorten
/// it. The deadline remains until the image shows the node as fenced or the node has a session, so
/// a lost command is submitted again.
final class Liveness {
    private static final long REDIAL_MS = 25;

    /// One node's session.
    private static final class LiveSession {
        private final SessionOpened opened;
        private long heardMs;
        private long appliedIndex = -1;
        private long visibleIndex = -1;
        private boolean wantsShutdown;

        /// The index that the node must apply to be caught up; -1 until the image has its
        /// registration.
        private long targetIndex = -1;

        private LiveSession(SessionOpened opened, long nowMs) {
            this.opened = opened;
            this.heardMs = nowMs;
        }

        private int nodeId() {
            return opened.nodeId();
        }

        private boolean caughtUp() {
            return targetIndex >= 0 && appliedIndex >= targetIndex;
        }
    }

    /// @param nodeEpoch the incarnation to fence; the deadline does not apply to a later one
    private record Deadline(long nodeEpoch, long atMs) {}

    /// @param sessionFailed true if a session failed, false if the node has not opened one yet
    private record Dialled(int nodeId, long nodeEpoch, boolean sessionFailed) {}

    /// The key for commands about one node.
    private record AboutNode(int nodeId) {}

    private final int self;
    private final ControllerSettings settings;
    private final Requests requests;
    private final Map<Long, LiveSession> bySession = new HashMap<>();
    private final Map<Integer, LiveSession> byNode = new TreeMap<>();
    private final Map<Integer, Deadline> deadlines = new TreeMap<>();
    private final Map<Long, Dialled> dialled = new HashMap<>();
    private ClusterImage image = ClusterImage.empty();
    private long lastTickMs = Long.MIN_VALUE;

    Liveness(int self, ControllerSettings settings, Requests requests) {
        this.self = self;
        this.settings = settings;
        this.requests = requests;
    }

    /// Probes all other unfenced nodes, because they may have failed together with the previous
    /// controller.
    void elected(ClusterImage first, long nowMs, List<ControllerEffect> effects) {
        image = first;
        missNodes(nowMs);
        for (var missing : deadlines.entrySet()) {
            dial(new Dialled(missing.getKey(), missing.getValue().nodeEpoch(), false), 0, effects);
        }
    }

    void imageChanged(ClusterImage newer, long nowMs, List<ControllerEffect> effects) {
        image = newer;
        judgeAll(effects);
        missNodes(nowMs);
    }

    void opened(SessionOpened opened, long nowMs, List<ControllerEffect> effects) {
        var node = image.node(opened.nodeId());
        if (node != null && isPast(opened, node)) {
            effects.add(new CloseSession(opened.session(), Reason.UNKNOWN_NODE));
            return;
        }
        var present = byNode.get(opened.nodeId());
        if (present != null && present.opened.nodeEpoch() > opened.nodeEpoch()) {
            effects.add(new CloseSession(opened.session(), Reason.REPLACED));
            return;
        }
        if (present != null) {
            close(present, Reason.REPLACED, effects);
        }
        var live = new LiveSession(opened, nowMs);
        bySession.put(opened.session(), live);
        byNode.put(opened.nodeId(), live);
        judge(live, effects);
    }

    private static boolean isPast(SessionOpened opened, NodeImage node) {
        return node.nodeEpoch() > opened.nodeEpoch()
                || (node.nodeEpoch() == opened.nodeEpoch()
                        && !node.incarnation().equals(opened.incarnation()));
    }

    private void close(LiveSession live, Reason reason, List<ControllerEffect> effects) {
        effects.add(new CloseSession(live.opened.session(), reason));
        forget(live);
    }

    private void forget(LiveSession live) {
        bySession.remove(live.opened.session());
        byNode.remove(live.nodeId(), live);
    }

    void broken(long session, long nowMs, List<ControllerEffect> effects) {
        var live = bySession.get(session);
        if (live == null) {
            return; // The session was already replaced or closed.
        }
        forget(live);
        var node = unfencedLifeOf(live);
        if (node == null) {
            return;
        }
        long silentAtMs = live.heardMs + settings.sessionTimeoutMs();
        deadlines.put(node.id(), new Deadline(node.nodeEpoch(), silentAtMs));
        if (node.shuttingDown()) {
            fence(node, nowMs, effects); // This completes its controlled shutdown.
        } else {
            dial(new Dialled(node.id(), node.nodeEpoch(), true), 0, effects);
        }
    }

    /// Returns the session's node if it may be fenced and the session belongs to its registered
    /// incarnation.
    private @Nullable NodeImage unfencedLifeOf(LiveSession live) {
        var node = image.node(live.nodeId());
        boolean fits =
                node != null
                        && node.id() != self
                        && !node.fenced()
                        && node.nodeEpoch() == live.opened.nodeEpoch();
        return fits ? node : null;
    }

    private void dial(Dialled subject, long afterMs, List<ControllerEffect> effects) {
        var node = image.node(subject.nodeId());
        if (node != null && node.clusterAddress() != null) {
            long id = requests.begin(subject);
            dialled.put(id, subject);
            effects.add(new Probe(id, subject.nodeId(), node.clusterAddress(), afterMs));
        }
    }

    void probed(long id, Answer answer, long nowMs, List<ControllerEffect> effects) {
        requests.ended(id);
        var asked = dialled.remove(id);
        var deadline = asked == null ? null : deadlines.get(asked.nodeId());
        if (deadline == null || deadline.nodeEpoch() != asked.nodeEpoch()) {
            return; // The node has reconnected or is already fenced.
        }
        long atMs =
                switch (answer) {
                    case REFUSED -> nowMs;
                    case ANSWERED ->
                            asked.sessionFailed()
                                    ? Math.min(deadline.atMs(), nowMs + settings.breakGraceMs())
                                    : deadline.atMs();
                    case SILENT -> deadline.atMs();
                };
        deadlines.put(asked.nodeId(), new Deadline(deadline.nodeEpoch(), atMs));
        meetDeadlines(nowMs, effects);
        // The port of a killed process keeps accepting connections, or ignores them, until the
        // operating system has cleaned the process up.
        boolean mayBeDying = asked.sessionFailed() || answer == Answer.SILENT;
        if (answer != Answer.REFUSED && mayBeDying && nowMs + REDIAL_MS < atMs) {
            dial(asked, REDIAL_MS, effects);
        }
    }

    void beat(Beat beat, long nowMs, List<ControllerEffect> effects) {
        var live = bySession.get(beat.session());
        if (live == null) {
            return;
        }
        live.heardMs = nowMs;
        live.appliedIndex = beat.appliedIndex();
        live.visibleIndex = beat.visibleIndex();
        live.wantsShutdown |= beat.wantsShutdown();
        judge(live, effects);
    }

    void decided(long id, @Nullable Outcome outcome, List<ControllerEffect> effects) {
        requests.ended(id);
        if (outcome != null) {
            judgeAll(effects); // A command about this node may have been waiting for the one that completed.
        }
    }

    void tick(long nowMs, List<ControllerEffect> effects) {
        forgiveOwnPause(nowMs);
        for (var live : List.copyOf(byNode.values())) {
            if (live.nodeId() != self && nowMs - live.heardMs > settings.sessionTimeoutMs()) {
                close(live, Reason.SILENT, effects);
                var node = unfencedLifeOf(live);
                if (node != null) {
                    deadlines.put(node.id(), new Deadline(node.nodeEpoch(), nowMs));
                }
            }
        }
        judgeAll(effects);
        missNodes(nowMs);
        meetDeadlines(nowMs, effects);
    }

    /// Extends all timeouts after a pause of the controller itself, during which it could not
    /// receive heartbeats.
    private void forgiveOwnPause(long nowMs) {
        long pauseMs = lastTickMs == Long.MIN_VALUE ? 0 : nowMs - lastTickMs;
        lastTickMs = nowMs;
        if (pauseMs > settings.sessionTimeoutMs() / 2) {
            byNode.values().forEach(live -> live.heardMs += pauseMs);
            deadlines.replaceAll(
                    (_, deadline) -> new Deadline(deadline.nodeEpoch(), deadline.atMs() + pauseMs));
        }
    }

    private void judgeAll(List<ControllerEffect> effects) {
        for (var live : new ArrayList<>(byNode.values())) {
            judge(live, effects);
        }
    }

    /// Compares a session with the node's registration and emits the effects that follow.
    private void judge(LiveSession live, List<ControllerEffect> effects) {
        var node = image.node(live.nodeId());
        if (node == null || node.nodeEpoch() < live.opened.nodeEpoch()) {
            // A node registers before it opens a session, so an image that is not behind the node
            // must contain the registration.
            if (live.appliedIndex >= 0 && image.appliedIndex() >= live.appliedIndex) {
                close(live, Reason.UNKNOWN_NODE, effects);
            }
            return;
        }
        if (isPast(live.opened, node)) {
            close(live, Reason.REPLACED, effects);
            return;
        }
        deadlines.remove(node.id());
        if (live.targetIndex < 0) {
            live.targetIndex = image.appliedIndex();
        }
        if (live.wantsShutdown) {
            stop(live, node, effects);
        } else if (node.fenced() && live.caughtUp()) {
            submit(node, new UnfenceNode(node.id(), node.nodeEpoch()), effects);
        }
    }

    private void stop(LiveSession live, NodeImage node, List<ControllerEffect> effects) {
        if (node.eligible()) {
            submit(node, new BeginShutdown(node.id(), node.nodeEpoch()), effects);
        } else {
            int waiting = node.fenced() ? 0 : Leaderships.waiting(node.id(), image);
            effects.add(new ShutdownProgress(live.opened.session(), waiting));
        }
    }

    private void submit(NodeImage node, MetadataCommand command, List<ControllerEffect> effects) {
        requests.submit(new AboutNode(node.id()), command, effects);
    }

    /// Sets a deadline for every unfenced node without a session, and removes obsolete deadlines.
    private void missNodes(long nowMs) {
        for (var node : image.nodes().values()) {
            var known = deadlines.get(node.id());
            boolean missed = known != null && known.nodeEpoch() == node.nodeEpoch();
            if (!node.fenced() && node.id() != self && !missed && !lives(node.id())) {
                long atMs = nowMs + settings.sessionTimeoutMs();
                deadlines.put(node.id(), new Deadline(node.nodeEpoch(), atMs));
            }
        }
        deadlines.entrySet().removeIf(entry -> isMet(entry.getKey(), entry.getValue()));
    }

    private boolean isMet(int nodeId, Deadline deadline) {
        var node = image.node(nodeId);
        return node == null || node.fenced() || node.nodeEpoch() != deadline.nodeEpoch();
    }

    private void meetDeadlines(long nowMs, List<ControllerEffect> effects) {
        deadlines.forEach((nodeId, deadline) -> {
            if (deadline.atMs() <= nowMs && !isMet(nodeId, deadline)) {
                submit(image.nodes().get(nodeId), fenceOf(nodeId, deadline), effects);
            }
        });
    }

    private static FenceNode fenceOf(int nodeId, Deadline deadline) {
        return new FenceNode(nodeId, deadline.nodeEpoch());
    }

    private void fence(NodeImage node, long nowMs, List<ControllerEffect> effects) {
        deadlines.put(node.id(), new Deadline(node.nodeEpoch(), nowMs));
        meetDeadlines(nowMs, effects);
    }

    boolean lives(int nodeId) {
        var live = byNode.get(nodeId);
        var node = image.node(nodeId);
        return live != null && node != null && node.nodeEpoch() == live.opened.nodeEpoch();
    }

    long visibleIndex() {
        long visible = Long.MAX_VALUE;
        for (var live : byNode.values()) {
            var node = image.node(live.nodeId());
            if (node != null && !node.fenced() && lives(node.id())) {
                visible = Math.min(visible, live.visibleIndex);
            }
        }
        return visible;
    }
}
