package io.moldau.cli.admin;

import static io.moldau.metadata.FeatureLevel.FEATURE_NAME;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.text.Table;
import io.moldau.metadata.FeatureLevel;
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
                "Show or finalize the feature level after a rolling upgrade. A node can be"
                        + " downgraded until the new level is finalized.",
        subcommands = {UpgradeCommand.Status.class, UpgradeCommand.Finalize.class})
final class UpgradeCommand extends CommandGroup {
    @Command(
            name = "status",
            description =
                    "Show the feature level that each node supports, and the finalized level.")
    static final class Status extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var nodes =
                    admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                            .nodes()
                            .get();
            int finalized = finalizedLevel(admin.describeFeatures().featureMetadata().get());
            var table =
                    new Table("node", "supportedLevel", "finalizedLevel")
                            .withLegacyField("knows", "supportedLevel")
                            .withLegacyField("inUse", "finalizedLevel");
            int commonLevel = Integer.MAX_VALUE;
            for (var node : nodes.stream().sorted(Comparator.comparingInt(Node::id)).toList()) {
                var supported =
                        node.isFenced() ? OptionalInt.empty() : supportedLevel(admin, node.id());
                commonLevel = Math.min(commonLevel, supported.orElse(0));
                table.row(
                        node.id(), supported.isPresent() ? supported.getAsInt() : null, finalized);
            }
            print(table, "No node is registered.");
            printStatus(advice(commonLevel, finalized));
        }

        private static String advice(int commonLevel, int finalized) {
            if (commonLevel == 0) {
                return "Not all nodes responded; remove any node that is permanently gone.";
            }
            return commonLevel > finalized
                    ? "All nodes support level %s. 'moldau cluster upgrade finalize' enables it; after that no node can be downgraded."
                            .formatted(commonLevel)
                    : "There is nothing to finalize.";
        }
    }

    @Command(
            name = "finalize",
            description =
                    "Finalize the highest feature level that all nodes support. After that no node"
                            + " can be downgraded.")
    static final class Finalize extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var features = admin.describeFeatures().featureMetadata().get();
            int level = supportedLevel(features);
            if (level == finalizedLevel(features)) {
                printStatus("Feature level %s is already finalized.".formatted(level));
                return;
            }
            var update = new FeatureUpdate((short) level, UpgradeType.UPGRADE);
            try {
                admin.updateFeatures(Map.of(FEATURE_NAME, update), new UpdateFeaturesOptions())
                        .all()
                        .get();
            } catch (ExecutionException failure) {
                if (failure.getCause() instanceof InvalidUpdateVersionException invalid) {
                    throw CliException.failure(String.valueOf(invalid.getMessage()));
                }
                throw failure;
            }
            printStatus("Finalized feature level %s.".formatted(level));
        }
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
