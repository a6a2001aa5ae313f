package io.moldau.metadata;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// The rule that a node serves clients only at [FeatureLevel#MINIMUM] or above.
///
/// Below that level a node runs the quorum, the controller and replication, and nothing else that
/// depends on a level. The controller raises the level when no registered node is outdated. A node
/// is outdated if it has last registered with a version that does not support the minimum level.
@NullMarked
public final class MinimumLevel {
    public static final String UPGRADE_STEP =
            "To upgrade from 0.4.0 or earlier, stop all nodes, replace the executable on each, and start all nodes.";

    private MinimumLevel() {}

    public static boolean isReached(ClusterImage image) {
        return image.featureLevel() >= FeatureLevel.MINIMUM;
    }

    /// Returns the ids of the registered nodes that prevent the raise, in ascending order.
    public static List<Integer> outdatedNodes(ClusterImage image) {
        return image.nodes().values().stream()
                .filter(MinimumLevel::isOutdated)
                .map(NodeImage::id)
                .sorted()
                .toList();
    }

    /// Returns true if an unfenced node may be serving clients below the minimum level. Every
    /// version does that supports no higher level, so also 0.5.0, which is not outdated.
    public static boolean isServedBelowMinimum(ClusterImage image) {
        return !isReached(image)
                && image.nodes().values().stream()
                        .anyMatch(node ->
                                node.featureLevel() <= FeatureLevel.MINIMUM && !node.fenced());
    }

    private static boolean isOutdated(NodeImage node) {
        return node.featureLevel() < FeatureLevel.MINIMUM;
    }

    /// Returns why the cluster serves no clients and what to do; empty if it has the minimum level.
    public static Optional<String> problem(ClusterImage image) {
        return isReached(image)
                ? Optional.empty()
                : Optional.of(describe(image.featureLevel(), remedy(image)));
    }

    /// Like [#problem], for the stored metadata of a node that has not started yet.
    public static Optional<String> problemBeforeStart(ClusterImage image) {
        boolean hasOutdated = !outdatedNodes(image).isEmpty();
        if (isReached(image) || (image.isNew() && !hasOutdated)) {
            return Optional.empty();
        }
        var remedy =
                hasOutdated
                        ? "The upgrade needs a full stop. " + UPGRADE_STEP
                        : "The upgrade needs a full stop, unless you first run 'moldau cluster upgrade finalize' with 0.5.0.";
        return Optional.of(describe(image.featureLevel(), remedy));
    }

    /// Returns why a cluster at a `level` below the minimum serves no clients, and then `remedy`.
    public static String describe(int level, String remedy) {
        return "The cluster is at feature level %s, and this version serves clients only from level %s. %s"
                .formatted(level, FeatureLevel.MINIMUM, remedy);
    }

    private static String remedy(ClusterImage image) {
        var outdated = outdatedNodes(image);
        if (!outdated.isEmpty()) {
            return "Nodes that have not started with this version: %s. %s If a node is lost, remove it with 'moldau nodes remove NODE --force'.%s"
                    .formatted(
                            outdated.stream()
                                    .map(String::valueOf)
                                    .collect(Collectors.joining(", ")),
                            UPGRADE_STEP,
                            isServedBelowMinimum(image)
                                    ? " While nodes of an earlier version still run, you can postpone the upgrade: start this node with its previous version."
                                    : "");
        }
        return image.isNew()
                ? "The cluster is new, and the controller raises the level when its nodes have registered."
                : "The controller is about to raise the level. If it runs 0.5.0, run 'moldau cluster upgrade finalize'.";
    }
}
