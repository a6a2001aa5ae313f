package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RequireFeatureLevel;
import io.moldau.metadata.NodeImage;
import io.moldau.quorum.controller.ControllerEvent.Member;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import java.util.List;
import java.util.stream.Stream;

/// Finalizes a higher feature level once all nodes have supported it for so long that a downgrade
/// is no longer expected. A new cluster is finalized immediately.
final class FeatureKeeping {
    private static final Object SUBJECT = "feature level";
    private static final int NONE = -1;

    /// Every node supports this level, and the oldest nodes cannot decode the command that requires
    /// a level.
    private static final int FIRST_LEVEL = 1;

    private final ControllerSettings settings;
    private final Requests requests;
    private Membership membership = Membership.NONE;
    private int next = NONE;
    private long nextSinceMs;
    private int required = FIRST_LEVEL;

    FeatureKeeping(ControllerSettings settings, Requests requests) {
        this.settings = settings;
        this.requests = requests;
    }

    void membership(Membership known) {
        membership = known;
    }

    void tick(ClusterImage image, long nowMs, List<ControllerEffect> effects) {
        if (image.featureLevel() > required) {
            required = image.featureLevel();
            requests.submit(required, new RequireFeatureLevel(required), effects);
        }
        raise(image, nowMs, effects);
    }

    private void raise(ClusterImage image, long nowMs, List<ControllerEffect> effects) {
        int possible = possible(image);
        if (possible != next) {
            next = possible;
            nextSinceMs = nowMs;
        }
        if (next <= image.featureLevel() || image.clusterId().isEmpty()) {
            return;
        }
        boolean old =
                settings.finalizeAfterMs() >= 0
                        && nowMs - nextSinceMs >= settings.finalizeAfterMs();
        if (old || image.isNew()) {
            requests.submit(SUBJECT, new RaiseFeatureLevel(image.clusterId(), next), effects);
        }
    }

    /// Returns the highest level that all nodes support, provided that every quorum member has
    /// registered.
    private int possible(ClusterImage image) {
        boolean allRegistered =
                Stream.concat(membership.voters().stream(), membership.listeners().stream())
                        .allMatch(member -> isRegistered(member, image));
        int known =
                image.nodes().values().stream()
                        .mapToInt(NodeImage::featureLevel)
                        .min()
                        .orElse(NONE);
        return allRegistered ? Math.min(known, ClusterImage.FEATURE_LEVEL) : NONE;
    }

    private static boolean isRegistered(Member member, ClusterImage image) {
        var node = image.node(member.nodeId());
        return node != null && node.directoryId().equals(member.directoryId());
    }
}
