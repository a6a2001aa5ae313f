package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.controller.ControllerEvent.CommandCompleted;
import io.moldau.quorum.controller.ControllerEvent.Elected;
import io.moldau.quorum.controller.ControllerEvent.FormerControllerSilent;
import io.moldau.quorum.controller.ControllerEvent.Heartbeat;
import io.moldau.quorum.controller.ControllerEvent.ImageChanged;
import io.moldau.quorum.controller.ControllerEvent.MembershipChanged;
import io.moldau.quorum.controller.ControllerEvent.ProbeCompleted;
import io.moldau.quorum.controller.ControllerEvent.SessionBroken;
import io.moldau.quorum.controller.ControllerEvent.SessionOpened;
import io.moldau.quorum.controller.ControllerEvent.SettingsChanged;
import io.moldau.quorum.controller.ControllerEvent.Tick;
import java.util.ArrayList;
import java.util.List;

/// The controller's state machine for one period of leadership: it takes events and returns
/// effects.
///
/// An instance starts with [Elected] and is discarded when another node becomes the leader. Its
/// only state beyond the image is node liveness and progress. The next controller repeats any
/// operation that was in flight, which is safe because the commands are idempotent.
///
/// Not thread-safe.
public final class ControllerCore {
    private final ControllerRequestTracker requests = new ControllerRequestTracker();
    private final NodeLivenessTracker liveness;
    private final FormerControllerFencer formerController;
    private final NodeHealthTracker health;
    private final PreferredLeaderBalancer balance;
    private final VoterSetManager voters;
    private final InternalTopicExpander internalTopics;
    private final GroupCoordinatorElector groupCoordinators;
    private final ComparisonTimer comparisons;
    private final FeatureFinalizer features;
    private ClusterImage image = ClusterImage.empty();

    /// @param nodeId the controller's own node id; it never fences itself
    public ControllerCore(int nodeId, ControllerSettings settings) {
        liveness = new NodeLivenessTracker(nodeId, settings, requests);
        formerController = new FormerControllerFencer(settings, requests, liveness);
        health = new NodeHealthTracker(nodeId, settings.health(), requests);
        balance = new PreferredLeaderBalancer(nodeId, settings, requests);
        voters = new VoterSetManager(nodeId, settings, liveness);
        internalTopics = new InternalTopicExpander(settings, requests);
        groupCoordinators = new GroupCoordinatorElector(settings, requests);
        comparisons = new ComparisonTimer(settings, requests);
        features = new FeatureFinalizer(settings, requests);
    }

    /// Handles one event. The caller performs the effects in order.
    public List<ControllerEffect> step(ControllerEvent event, long nowMs) {
        var effects = new ArrayList<ControllerEffect>();
        switch (event) {
            case Elected(var first, var membership) -> {
                image = first;
                voters.onMembershipChanged(membership, image, nowMs);
                features.onMembershipChanged(membership);
                balance.onElected(image, nowMs);
                health.onMembershipChanged(membership);
                health.onElected(image, nowMs);
                formerController.onElected(image);
                liveness.onElected(image, nowMs, effects);
            }
            case ImageChanged(var newer) -> {
                image = newer;
                liveness.onImageChanged(image, nowMs, effects);
            }
            case SessionOpened opened -> liveness.onSessionOpened(opened, nowMs, effects);
            case SessionBroken(long session) -> liveness.onSessionBroken(session, nowMs, effects);
            case Heartbeat heartbeat -> {
                liveness.onHeartbeat(heartbeat, nowMs, effects);
                var node = liveness.nodeOf(heartbeat.session());
                if (node != null) {
                    health.onHeartbeat(node, heartbeat, nowMs);
                }
            }
            case FormerControllerSilent(int id, long silentMs) ->
                    formerController.onSilent(id, silentMs, image, effects);
            case ProbeCompleted(long id, var result) ->
                    liveness.onProbeCompleted(id, result, nowMs, effects);
            case CommandCompleted(long id, var outcome) ->
                    liveness.onCommandCompleted(id, outcome, effects);
            case MembershipChanged(var membership) -> {
                health.onMembershipChanged(membership);
                voters.onMembershipChanged(membership, image, nowMs);
                features.onMembershipChanged(membership);
            }
            case SettingsChanged(var settings) -> internalTopics.onSettingsChanged(settings);
            case Tick() -> {
                liveness.tick(nowMs, effects);
                health.tick(image, nowMs, effects);
                balance.tick(image, liveness::hasSession, nowMs, effects);
                voters.tick(image, nowMs, effects);
                internalTopics.tick(image, nowMs, effects);
                groupCoordinators.tick(image, nowMs, effects);
                comparisons.tick(image, nowMs, effects);
                features.tick(image, nowMs, effects);
            }
        }
        return effects;
    }

    /// Returns true if the metadata at `index` is visible to the clients of every live node. Nodes
    /// that are fenced, have no session or have stale metadata are ignored, because they do not
    /// direct clients to partition leaders.
    public boolean isVisible(long index) {
        return liveness.isVisible(index, health::hasStaleMetadata);
    }

    /// Returns true if the node's roles have moved but it cannot apply the metadata that says so.
    /// Its session must tell it, so that it sends its clients to other nodes.
    public boolean hasStaleMetadata(int nodeId) {
        var node = image.node(nodeId);
        return node != null && health.hasStaleMetadata(node);
    }
}
