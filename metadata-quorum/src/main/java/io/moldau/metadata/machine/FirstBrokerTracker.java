package io.moldau.metadata.machine;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.decision.Decision;
import org.jspecify.annotations.NullMarked;

/// Starts a new epoch of `Role.FirstBroker` whenever another process takes that role. A paused
/// broker regains the role as soon as it is unfenced, so its ID does not show that it had lost it.
@NullMarked
final class FirstBrokerTracker {
    private FirstBrokerTracker() {}

    static Decision update(ClusterImage before, Decision decision) {
        var after = decision.image();
        if (after.hasSameNodesAs(before)
                || !after.supports(FeatureLevel.ROLE_EPOCHS)
                || nodeEpochOfFirstBroker(after) == nodeEpochOfFirstBroker(before)) {
            return decision;
        }
        var edit = new ImageEdit(after).firstBrokerEpoch(after.parts().firstBrokerEpoch() + 1);
        return new Decision(edit.build(), decision.outcome());
    }

    /// No two registrations in a cluster have the same node epoch.
    private static long nodeEpochOfFirstBroker(ClusterImage image) {
        var node = image.node(image.firstLiveBroker());
        return node == null ? -1 : node.nodeEpoch();
    }
}
