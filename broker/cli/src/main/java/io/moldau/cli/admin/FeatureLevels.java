package io.moldau.cli.admin;

import static io.moldau.metadata.FeatureLevel.FEATURE_NAME;

import io.moldau.metadata.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.jspecify.annotations.NullMarked;

/// The feature levels of all nodes. During an upgrade, the level of one node says nothing about the
/// others.
///
/// @param supported by node id; empty for a node that has not responded
@NullMarked
record FeatureLevels(SortedMap<Integer, OptionalInt> supported, int finalized) {
    private static final String SYNCING_ADVICE =
            " Writes with acks=all then wait for a sync on each in-sync replica, unless log.write.caching is true.";

    static FeatureLevels read(Admin admin) throws ExecutionException, InterruptedException {
        var options = new DescribeClusterOptions().includeFencedBrokers(true);
        var nodes = admin.describeCluster(options).nodes().get();
        int finalized = finalizedLevel(admin.describeFeatures().featureMetadata().get());
        var supported = new TreeMap<Integer, OptionalInt>();
        for (var node : nodes) {
            supported.put(
                    node.id(),
                    node.isFenced() ? OptionalInt.empty() : supportedLevel(admin, node.id()));
        }
        return new FeatureLevels(supported, finalized);
    }

    List<Integer> responding() {
        return supported.entrySet().stream()
                .filter(node -> node.getValue().isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns 0 if a node has not responded.
    private int common() {
        return supported.values().stream().mapToInt(level -> level.orElse(0)).min().orElse(0);
    }

    private int highest() {
        return supported.values().stream().mapToInt(level -> level.orElse(0)).max().orElse(0);
    }

    /// Returns the level to ask the controller for, which names the node that lacks it, if any.
    int toFinalize() {
        return common() > finalized ? common() : Math.max(highest(), finalized);
    }

    /// Returns false if the nodes that have not responded may hide an unfinished upgrade.
    boolean isConclusive() {
        return common() > 0 || finalized >= FeatureLevel.NEWEST;
    }

    String advice() {
        if (common() == 0) {
            return "Not all nodes responded; remove any node that is permanently gone.";
        }
        if (common() > finalized) {
            return "All nodes support level %s. 'moldau cluster upgrade finalize' enables it; after that no node can be downgraded.%s"
                    .formatted(common(), startsSyncing() ? SYNCING_ADVICE : "");
        }
        return highest() > finalized
                ? "Only some nodes support level %s. Upgrade the others before you finalize it."
                        .formatted(highest())
                : "There is nothing to finalize.";
    }

    private boolean startsSyncing() {
        return FeatureLevel.DURABLE_WRITES.isIn(common())
                && !FeatureLevel.DURABLE_WRITES.isIn(finalized);
    }

    private static OptionalInt supportedLevel(Admin admin, int nodeId) throws InterruptedException {
        var options = new DescribeFeaturesOptions().nodeId(nodeId);
        try {
            return OptionalInt.of(
                    supportedLevel(admin.describeFeatures(options).featureMetadata().get()));
        } catch (ExecutionException failure) {
            return OptionalInt.empty();
        }
    }

    private static int supportedLevel(FeatureMetadata features) {
        var range = features.supportedFeatures().get(FEATURE_NAME);
        return range == null ? FeatureLevel.INITIAL.number() : range.maxVersion();
    }

    private static int finalizedLevel(FeatureMetadata features) {
        var level = features.finalizedFeatures().get(FEATURE_NAME);
        return level == null ? FeatureLevel.INITIAL.number() : level.maxVersionLevel();
    }
}
