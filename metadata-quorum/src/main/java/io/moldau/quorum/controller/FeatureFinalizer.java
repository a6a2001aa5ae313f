package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RequireFeatureLevel;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import java.util.List;
import java.util.stream.Stream;

/// Finalizes a higher feature level once all nodes have supported it for so long that a downgrade
/// is no longer expected. A new cluster is finalized immediately.
///
/// The raise to the [MinimumLevel] depends on no setting, because no client is served before it.
final class FeatureFinalizer {
    private static final Object SUBJECT = "feature level";
    private static final int NONE = -1;

    /// How long a new cluster waits for the registration of all members, of which one may run the
    /// last release. They have just bootstrapped it, so only a failure takes this long.
    static final long INITIAL_MEMBERS_TIMEOUT_MS = 20_000;

    private final ControllerSettings settings;
    private final ControllerRequestTracker requests;
    private Membership membership = Membership.NONE;

    /// The result of [#supportedLevel] at the last tick; 0 before the first.
    private int candidateLevel;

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
        int level = dueLevel(image, nowMs - candidateSinceMs);
        if (level > image.featureLevel() && !image.clusterId().isEmpty()) {
            requests.submit(SUBJECT, new RaiseFeatureLevel(image.clusterId(), level), effects);
        }
    }

    private int dueLevel(ClusterImage image, long candidateAgeMs) {
        int registered = levelOfRegisteredNodes(image);
        if (registered < FeatureLevel.MINIMUM) {
            return NONE;
        }
        if (hasNoUpgradeToUndo(image)) {
            boolean awaitsMembers =
                    candidateLevel == NONE && candidateAgeMs < INITIAL_MEMBERS_TIMEOUT_MS;
            return awaitsMembers ? NONE : registered;
        }
        boolean delayElapsed =
                settings.finalizeAfterMs() >= 0 && candidateAgeMs >= settings.finalizeAfterMs();
        return delayElapsed && candidateLevel != NONE ? candidateLevel : FeatureLevel.MINIMUM;
    }

    /// A cluster without a topic at the initial level is new, also if a node has restarted.
    private static boolean hasNoUpgradeToUndo(ClusterImage image) {
        return image.isNew()
                || (image.featureLevel() == FeatureLevel.INITIAL.number()
                        && image.topics().isEmpty());
    }

    /// Returns the highest level that all nodes support, provided that every quorum member has
    /// registered.
    private int supportedLevel(ClusterImage image) {
        boolean allRegistered =
                Stream.concat(membership.voters().stream(), membership.observers().stream())
                        .allMatch(member -> MemberHealth.isRegistered(member, image));
        return allRegistered ? levelOfRegisteredNodes(image) : NONE;
    }

    private static int levelOfRegisteredNodes(ClusterImage image) {
        return image.nodes().values().stream()
                .mapToInt(node -> Math.min(node.featureLevel(), FeatureLevel.NEWEST))
                .min()
                .orElse(NONE);
    }
}
