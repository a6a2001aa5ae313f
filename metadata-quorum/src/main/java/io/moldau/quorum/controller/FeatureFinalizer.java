package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RequireFeatureLevel;
import io.moldau.metadata.NodeImage;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import java.util.List;
import java.util.stream.Stream;

/// Finalizes a higher feature level once all nodes have supported it for so long that a downgrade
/// is no longer expected. A new cluster is finalized immediately.
final class FeatureFinalizer {
    private static final Object SUBJECT = "feature level";
    private static final int NONE = -1;

    private final ControllerSettings settings;
    private final ControllerRequestTracker requests;
    private Membership membership = Membership.NONE;
    private int candidateLevel = NONE;
    private long candidateSinceMs;

    /// Starts at the initial level: every node supports it, and the oldest nodes cannot decode the
    /// command that requires a level.
    private int required = FeatureLevel.INITIAL.number();

    FeatureFinalizer(ControllerSettings settings, ControllerRequestTracker requests) {
        this.settings = settings;
        this.requests = requests;
    }

    void onMembershipChanged(Membership current) {
        membership = current;
    }

    void tick(ClusterImage image, long nowMs, List<ControllerEffect> effects) {
        if (image.featureLevel() > required) {
            required = image.featureLevel();
            requests.submit(required, new RequireFeatureLevel(required), effects);
        }
        if (image.featureLevel() < FeatureLevel.NEWEST) {
            raise(image, nowMs, effects);
        }
    }

    private void raise(ClusterImage image, long nowMs, List<ControllerEffect> effects) {
        int supported = supportedLevel(image);
        if (supported != candidateLevel) {
            candidateLevel = supported;
            candidateSinceMs = nowMs;
        }
        if (candidateLevel <= image.featureLevel() || image.clusterId().isEmpty()) {
            return;
        }
        boolean delayElapsed =
                settings.finalizeAfterMs() >= 0
                        && nowMs - candidateSinceMs >= settings.finalizeAfterMs();
        if (delayElapsed || image.isNew()) {
            requests.submit(
                    SUBJECT, new RaiseFeatureLevel(image.clusterId(), candidateLevel), effects);
        }
    }

    /// Returns the highest level that all nodes support, provided that every quorum member has
    /// registered.
    private int supportedLevel(ClusterImage image) {
        boolean allRegistered =
                Stream.concat(membership.voters().stream(), membership.observers().stream())
                        .allMatch(member -> MemberHealth.isRegistered(member, image));
        int lowest =
                image.nodes().values().stream()
                        .mapToInt(NodeImage::featureLevel)
                        .min()
                        .orElse(NONE);
        return allRegistered ? Math.min(lowest, FeatureLevel.NEWEST) : NONE;
    }
}
