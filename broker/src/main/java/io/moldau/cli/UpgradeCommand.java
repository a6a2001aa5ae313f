package io.moldau.cli;

import static io.moldau.broker.api.ClusterFeatures.MOLDAU_VERSION;

import io.moldau.cli.text.Table;
import java.util.Comparator;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import picocli.CommandLine.Command;

@Command(
        name = "upgrade",
        description =
                "Show or finalize the feature level after a rolling upgrade. A node can be downgraded until the new level is finalized.",
        subcommands = {UpgradeCommand.Status.class, UpgradeCommand.Complete.class})
final class UpgradeCommand extends CommandGroup {
    /// The level of nodes that do not report the feature.
    private static final int FIRST_LEVEL = 1;

    @Command(
            name = "status",
            description = "Show the feature level that each node supports, and the finalized level.")
    static final class Status extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var nodes =
                    admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                            .nodes()
                            .get();
            int inUse = inUse(features(admin, new DescribeFeaturesOptions()));
            var table = new Table("node", "knows", "inUse");
            int common = Integer.MAX_VALUE;
            for (var node : nodes.stream().sorted(Comparator.comparingInt(Node::id)).toList()) {
                var known = node.isFenced() ? OptionalInt.empty() : known(admin, node.id());
                common = Math.min(common, known.orElse(0));
                table.row(node.id(), known.isPresent() ? known.getAsInt() : null, inUse);
            }
            print(table, "No node is registered.");
            done(advice(common, inUse));
        }

        private static String advice(int common, int inUse) {
            if (common == 0) {
                return "Not all nodes responded; remove any node that is permanently gone.";
            }
            return common > inUse
                    ? "All nodes support level %s. 'moldau cluster upgrade finalize' enables it; after that no node can be downgraded."
                            .formatted(common)
                    : "There is nothing to finalize.";
        }
    }

    @Command(
            name = "finalize",
            description =
                    "Finalize the highest feature level that all nodes support. After that no node can be downgraded.")
    static final class Complete extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var features = features(admin, new DescribeFeaturesOptions());
            int level = known(features);
            if (level == inUse(features)) {
                done("Feature level %s is already finalized.".formatted(level));
                return;
            }
            var update = new FeatureUpdate((short) level, UpgradeType.UPGRADE);
            try {
                admin.updateFeatures(Map.of(MOLDAU_VERSION, update), new UpdateFeaturesOptions())
                        .all()
                        .get();
            } catch (ExecutionException refused) {
                if (refused.getCause() instanceof InvalidUpdateVersionException why) {
                    throw CliException.failure(String.valueOf(why.getMessage()));
                }
                throw refused;
            }
            done("Finalized feature level %s.".formatted(level));
        }
    }

    private static FeatureMetadata features(Admin admin, DescribeFeaturesOptions options)
            throws Exception {
        return admin.describeFeatures(options).featureMetadata().get();
    }

    private static OptionalInt known(Admin admin, int nodeId) throws InterruptedException {
        var asked = new DescribeFeaturesOptions().nodeId(nodeId);
        try {
            return OptionalInt.of(known(admin.describeFeatures(asked).featureMetadata().get()));
        } catch (ExecutionException silent) {
            return OptionalInt.empty();
        }
    }

    private static int known(FeatureMetadata features) {
        var range = features.supportedFeatures().get(MOLDAU_VERSION);
        return range == null ? FIRST_LEVEL : range.maxVersion();
    }

    private static int inUse(FeatureMetadata features) {
        var level = features.finalizedFeatures().get(MOLDAU_VERSION);
        return level == null ? FIRST_LEVEL : level.maxVersionLevel();
    }
}
