package io.moldau.cli.admin;

import static io.moldau.metadata.FeatureLevel.FEATURE_NAME;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.endpoint.ListenerPages;
import io.moldau.cli.text.Table;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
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
                    "Show the feature level that each node supports, the finalized level, and how long a sync takes on each node's slowest disk. The sync time needs DescribeConfigs on the cluster.")
    static final class Status extends AdminCommand {
        @Override
        protected void run(Admin admin) throws Exception {
            var levels = FeatureLevels.read(admin);
            var syncMs =
                    NodeSyncTimes.read(
                            new ListenerPages(admin, client().properties(Map.of())),
                            levels.responding());
            var table = new Table("node", "supportedLevel", "finalizedLevel", "syncMs");
            levels.supported()
                    .forEach((node, level) ->
                            table.row(
                                    node,
                                    level.isPresent() ? level.getAsInt() : null,
                                    levels.finalized(),
                                    syncMs.get(node)));
            print(table, "No node is registered.");
            printStatus(levels.advice());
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
            var levels = FeatureLevels.read(admin);
            int level = levels.toFinalize();
            if (level == levels.finalized()) {
                if (!levels.isConclusive()) {
                    throw CliException.failure(
                            "The feature level is still %s. %s".formatted(level, levels.advice()));
                }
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
}
