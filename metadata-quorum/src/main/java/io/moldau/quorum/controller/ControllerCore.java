package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.controller.ControllerEvent.Beat;
import io.moldau.quorum.controller.ControllerEvent.Decided;
import io.moldau.quorum.controller.ControllerEvent.Elected;
import io.moldau.quorum.controller.ControllerEvent.ImageChanged;
import io.moldau.quorum.controller.ControllerEvent.MembershipChanged;
import io.moldau.quorum.controller.ControllerEvent.Probed;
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
/// only state beyond the image is node liveness. The next controller repeats any operation that was
/// in flight, which is safe because the commands are idempotent.
///
/// Not thread-safe.
public final class ControllerCore {
    private final Requests requests = new Requests();
    private final Liveness liveness;
    private final LeaderBalance balance;
    private final VoterKeeping voters;
    private final InternalTopics internalTopics;
    private final FeatureKeeping features;
    private ClusterImage image = ClusterImage.empty();

    /// @param nodeId the controller's own node id; it never fences itself
    public ControllerCore(int nodeId, ControllerSettings settings) {
        liveness = new Liveness(nodeId, settings, requests);
        balance = new LeaderBalance(nodeId, settings, requests);
        voters = new VoterKeeping(nodeId, settings);
        internalTopics = new InternalTopics(settings, requests);
        features = new FeatureKeeping(settings, requests);
    }

    /// Handles one event. The caller performs the effects in order.
    public List<ControllerEffect> step(ControllerEvent event, long nowMs) {
        var effects = new ArrayList<ControllerEffect>();
        switch (event) {
            case Elected(var first, var membership) -> {
                image = first;
                voters.membership(membership, image);
                features.membership(membership);
                balance.begin(image, nowMs);
                liveness.elected(image, nowMs, effects);
            }
            case ImageChanged(var newer) -> {
                image = newer;
                liveness.imageChanged(image, nowMs, effects);
            }
            case SessionOpened opened -> liveness.opened(opened, nowMs, effects);
            case SessionBroken(long session) -> liveness.broken(session, nowMs, effects);
            case Beat beat -> liveness.beat(beat, nowMs, effects);
            case Probed(long id, var answer) -> liveness.probed(id, answer, nowMs, effects);
            case Decided(long id, var outcome) -> liveness.decided(id, outcome, effects);
            case MembershipChanged(var membership) -> {
                voters.membership(membership, image);
                features.membership(membership);
            }
            case SettingsChanged(var settings) -> internalTopics.onSettingsChanged(settings);
            case Tick() -> {
                liveness.tick(nowMs, effects);
                balance.tick(image, liveness::lives, nowMs, effects);
                voters.tick(image, liveness::lives, nowMs, effects);
                internalTopics.tick(image, nowMs, effects);
                features.tick(image, nowMs, effects);
            }
        }
        return effects;
    }

    /// Returns the highest index that is visible to the clients of every live node. Nodes that are
    /// fenced or have no session are ignored, because they do not direct clients to partition
    /// leaders.
    public long visibleIndex() {
        return liveness.visibleIndex();
    }

    /// Returns true if the node has a session for the incarnation that is registered in the image.
    public boolean lives(int nodeId) {
        return liveness.lives(nodeId);
    }
}
