package io.moldau.quorum.controller;

import io.moldau.env.ExponentialBackoff;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Impairment;
import io.moldau.metadata.Impairment.Cause;
import io.moldau.metadata.MetadataCommand.SetImpairments;
import io.moldau.metadata.NodeImage;
import io.moldau.quorum.controller.ControllerEvent.Heartbeat;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides which running nodes and data directories are impaired, and when they have recovered.
///
/// A delay leads to an impairment only if at most half of the unfenced nodes have been suspect for
/// a whole stall timeout. Otherwise the cause is probably common to all, and moving leaders would
/// only add load. An impairment ends after a period without delays that doubles with each
/// repetition. The impairments are in the image, so the next controller continues with them.
///
/// Syncs that are too short to be delays are compared between the nodes; see [SyncComparison].
final class NodeHealthTracker {
    private static final int DOUBLINGS_MAX = 5;

    /// Repetitions are forgotten after this many recovery times without an impairment.
    private static final int FORGET_AFTER_RECOVERIES = 60;

    /// Identifies an impairment regardless of its partitions.
    private static final Comparator<Impairment> BY_SUBJECT =
            Comparator.comparing(Impairment::cause)
                    .thenComparing(
                            Impairment::directory,
                            Comparator.nullsFirst(Comparator.naturalOrder()));

    /// The key for commands about one node.
    private record NodeKey(int nodeId) {}

    /// One incarnation of a node.
    private static final class TrackedNode {
        private final long nodeEpoch;
        private final NodeProgress progress;
        private long lastSilentMs = Long.MIN_VALUE;
        private long lastImpairedMs;
        private boolean wasImpaired;
        private int episodes;

        private TrackedNode(long nodeEpoch, NodeProgress progress) {
            this.nodeEpoch = nodeEpoch;
            this.progress = progress;
        }
    }

    private final int self;
    private final HealthSettings settings;
    private final ControllerRequestTracker requests;
    private final Map<Integer, TrackedNode> nodes = new TreeMap<>();
    private Membership membership = Membership.NONE;
    private long highestIndex = -1;
    private long lastEventMs;
    private long resumedMs = Long.MIN_VALUE;
    private long noImpairmentUntilMs;
    private long noTransferUntilMs;

    NodeHealthTracker(int self, HealthSettings settings, ControllerRequestTracker requests) {
        this.self = self;
        this.settings = settings;
        this.requests = requests;
    }

    /// A new controller waits less than a stall timeout, because the stall of its predecessor has
    /// already delayed the clients for an election.
    void onElected(ClusterImage image, long nowMs) {
        highestIndex = image.appliedIndex();
        lastEventMs = nowMs;
        noImpairmentUntilMs = nowMs + settings.stallTimeoutMs() / 3;
        noTransferUntilMs = nowMs;
    }

    void onMembershipChanged(Membership changed) {
        membership = changed;
    }

    /// @param node the registration to which the heartbeat's session belongs
    void onHeartbeat(NodeImage node, Heartbeat heartbeat, long nowMs) {
        if (settings.isEnabled()) {
            detectOwnPause(nowMs);
            highestIndex = Math.max(highestIndex, heartbeat.appliedIndex());
            tracked(node, nowMs).progress.onHeartbeat(heartbeat, highestIndex, resumedMs, nowMs);
        }
    }

    private void detectOwnPause(long nowMs) {
        if (nowMs - lastEventMs >= settings.slowThresholdMs()) {
            resumedMs = nowMs;
        }
        lastEventMs = nowMs;
    }

    private TrackedNode tracked(NodeImage node, long nowMs) {
        var known = nodes.get(node.id());
        if (known == null || known.nodeEpoch != node.nodeEpoch()) {
            known = new TrackedNode(node.nodeEpoch(), new NodeProgress(settings, nowMs));
            nodes.put(node.id(), known);
        }
        return known;
    }

    void tick(ClusterImage image, long nowMs, List<ControllerEffect> effects) {
        if (!settings.isEnabled()) {
            image.nodes().values().forEach(node -> submit(node, List.of(), effects));
            return;
        }
        detectOwnPause(nowMs);
        nodes.keySet().retainAll(image.nodes().keySet());
        image.nodes().values().forEach(node -> observe(node, nowMs));
        compareSyncs(image, nowMs);
        if (areMostNodesSuspect(image, nowMs)) {
            noImpairmentUntilMs = nowMs + settings.stallTimeoutMs();
        }
        if (image.supports(FeatureLevel.IMPAIRMENTS)) {
            for (var node : image.nodes().values()) {
                submit(node, impairmentsOf(node, image, nowMs), effects);
            }
        }
        maybeTransferLeadership(image, nowMs, effects);
    }

    private void observe(NodeImage node, long nowMs) {
        var tracked = tracked(node, nowMs);
        long heardMs = Math.max(tracked.progress.lastHeartbeatMs(), resumedMs);
        if (nowMs - heardMs >= settings.longDelayMs()) {
            tracked.lastSilentMs = nowMs;
        }
        boolean isImpaired =
                node.impairments().stream().anyMatch(known -> known.cause() != Cause.DISK_LOW);
        if (isImpaired) {
            tracked.episodes += tracked.wasImpaired ? 0 : 1;
            tracked.lastImpairedMs = nowMs;
        } else if ((nowMs - tracked.lastImpairedMs) / FORGET_AFTER_RECOVERIES
                > settings.recoveryMs()) {
            tracked.episodes = 0;
        }
        tracked.wasImpaired = isImpaired;
    }

    /// Leaves out the nodes whose last report may be outdated.
    private void compareSyncs(ClusterImage image, long nowMs) {
        var running =
                image.nodes().values().stream()
                        .map(node -> tracked(node, nowMs))
                        .filter(tracked -> tracked.lastSilentMs != nowMs)
                        .map(tracked -> tracked.progress)
                        .toList();
        var comparison =
                new SyncComparison(
                        settings, running.stream().map(NodeProgress::syncTimes).toList());
        running.forEach(progress -> progress.compareSyncs(comparison, nowMs));
    }

    /// Leaves out nodes whose delays are known already, because a disk can stay hung for days.
    private boolean areMostNodesSuspect(ClusterImage image, long nowMs) {
        int healthy = 0;
        int suspect = 0;
        for (var node : image.nodes().values()) {
            if (!node.fenced()) {
                var tracked = tracked(node, nowMs);
                if (tracked.lastSilentMs != nowMs && !tracked.progress.isSuspect(nowMs)) {
                    healthy++;
                } else if (!tracked.wasImpaired) {
                    suspect++;
                }
            }
        }
        return suspect > healthy;
    }

    /// Returns the impairments that the node should have.
    private List<Impairment> impairmentsOf(NodeImage node, ClusterImage image, long nowMs) {
        var tracked = tracked(node, nowMs);
        if (!tracked.progress.hasHeartbeat() || tracked.lastSilentMs == nowMs) {
            return node.impairments();
        }
        var impairments = new TreeSet<>(BY_SUBJECT);
        impairments.addAll(newImpairments(node, image, nowMs));
        if (image.nodes().size() > 1) {
            // The space level has its own hysteresis, and the rules for leaders compare replicas.
            impairments.addAll(tracked.progress.lowDisks());
        }
        for (var known : node.impairments()) {
            if (known.cause() != Cause.DISK_LOW && !hasRecovered(tracked, known, nowMs)) {
                impairments.add(tracked.progress.withCurrentPartitions(known));
            }
        }
        return List.copyOf(impairments);
    }

    private List<Impairment> newImpairments(NodeImage node, ClusterImage image, long nowMs) {
        if (nowMs < noImpairmentUntilMs) {
            return List.of();
        }
        var progress = tracked(node, nowMs).progress;
        var found = new ArrayList<>(progress.delayImpairments(node.fenced(), nowMs));
        if (!node.fenced()
                && !node.hasImpairment(Cause.METADATA_STALLED)
                && !progress.isMetadataStalled()
                && progress.isMetadataSlow(nowMs)) {
            found.add(Impairment.ofNode(Cause.NODE_SLOW));
        }
        if (image.supports(FeatureLevel.SLOW_DISKS)) {
            found.addAll(progress.slowDisks());
        }
        return found;
    }

    private boolean hasRecovered(TrackedNode tracked, Impairment impairment, long nowMs) {
        long healthySinceMs =
                Math.max(tracked.lastSilentMs, tracked.progress.lastSuspectMs(impairment));
        int doublings = Math.clamp(tracked.episodes - 1, 0, DOUBLINGS_MAX);
        return nowMs - healthySinceMs
                >= ExponentialBackoff.doubled(settings.recoveryMs(), doublings);
    }

    private void submit(
            NodeImage node, List<Impairment> impairments, List<ControllerEffect> effects) {
        if (!impairments.equals(node.impairments())) {
            requests.submit(
                    new NodeKey(node.id()),
                    new SetImpairments(node.id(), node.nodeEpoch(), impairments),
                    effects);
        }
    }

    /// A slow controller delays every commit. It first records its impairment, which its successor
    /// would need a whole window to find again.
    private void maybeTransferLeadership(
            ClusterImage image, long nowMs, List<ControllerEffect> effects) {
        var node = image.node(self);
        if (node == null || nowMs < noTransferUntilMs || nowMs < noImpairmentUntilMs) {
            return;
        }
        var progress = tracked(node, nowMs).progress;
        boolean isSlow =
                image.supports(FeatureLevel.IMPAIRMENTS)
                        ? node.hasImpairment(Cause.NODE_SLOW) && progress.isProcessSuspect(nowMs)
                        : newImpairments(node, image, nowMs)
                                .contains(Impairment.ofNode(Cause.NODE_SLOW));
        if (isSlow || progress.isMetadataStalled()) {
            noTransferUntilMs = nowMs + settings.stallTimeoutMs();
            effects.add(new ControllerEffect.TransferLeadership());
        } else if (node.hasImpairment(Cause.DISK_SLOW)
                && progress.isMetadataDiskSlow()
                && canOtherVotersCommit(image)) {
            noTransferUntilMs = nowMs + settings.recoveryMs();
            effects.add(new ControllerEffect.TransferLeadership());
        }
    }

    /// Returns true if the other voters are a majority, and any of them would be a better leader.
    /// Two voters with slow disks therefore do not pass the leadership back and forth.
    private boolean canOtherVotersCommit(ClusterImage image) {
        return membership.voters().size() > 2
                && membership.voters().stream()
                        .filter(voter -> voter.nodeId() != self)
                        .map(voter -> image.node(voter.nodeId()))
                        .allMatch(node -> node != null && !node.fenced() && !node.isImpaired());
    }

    /// See [ControllerCore#hasStaleMetadata].
    boolean hasStaleMetadata(NodeImage node) {
        var tracked = nodes.get(node.id());
        if (tracked == null || tracked.nodeEpoch != node.nodeEpoch()) {
            return false;
        }
        return node.hasImpairment(Cause.METADATA_STALLED)
                ? tracked.progress.isMetadataLate()
                : node.fenced() && tracked.progress.isMetadataStalled();
    }
}
