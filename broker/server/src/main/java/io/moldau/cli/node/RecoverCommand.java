package io.moldau.cli.node;

import io.moldau.broker.app.RunningQuorum;
import io.moldau.broker.app.directory.DataInspection;
import io.moldau.broker.app.directory.NodeRecovery;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.app.remote.ObjectStoreSetup;
import io.moldau.broker.app.remote.RunningOwner;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Confirmation;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.env.HostPort;
import io.moldau.env.UnitFormat;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.decision.FeatureLevelException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "recover",
        description = {
            "Create a new metadata quorum from this stopped node, after a majority of the voters was permanently lost.",
            "It shows what may be lost, and asks before it changes anything.",
            "Give it the options of moldau start."
        })
public final class RecoverCommand extends FormattedCommand {
    private static final String CONFIRMATION = "recover";

    @Mixin private SettingsOptions settings;

    @Option(
            names = "--keep",
            paramLabel = "ID",
            split = ",",
            description = "other nodes that still have their disks and will use --rejoin")
    private Set<Integer> kept = Set.of();

    @Option(
            names = "--rejoin",
            description =
                    "replace this node's metadata with that of a running cluster, after a recovery or a divergence; keeps its records")
    private boolean rejoin;

    @Option(names = "--dry-run", description = "only show what may be lost")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask")
    private boolean yes;

    @Override
    protected int run() throws InterruptedException {
        if (rejoin && !kept.isEmpty()) {
            throw CliException.usage(
                    "Give --keep on the node that makes the new quorum, and --rejoin on the others.");
        }
        try {
            run(BrokerConfig.load(settings.sources(System.getenv())));
            return ExitStatus.OK;
        } catch (InvalidSettingException invalid) {
            throw new CliException(ExitStatus.BAD_SETTING, invalid.getMessage());
        } catch (StartupException rejected) {
            throw new CliException(rejected.reason().exitCode(), rejected.getMessage());
        } catch (FeatureLevelException tooOld) {
            throw CliException.failure(tooOld.getMessage());
        } catch (IOException | UncheckedIOException failed) {
            throw CliException.failure(
                    "Cannot read or write the metadata (%s). Check the permissions and the free space, and run the command again."
                            .formatted(failed));
        }
    }

    private void run(BrokerConfig config) throws IOException, InterruptedException {
        if (!dryRun && DataInspection.isRecoveryInterrupted(config)) {
            NodeRecovery.completeInterrupted(config);
            finish(new LinkedHashMap<>(), "Completed the interrupted recovery. Start this node.");
            return;
        }
        try (var recovery = NodeRecovery.open(config)) {
            if (!dryRun) {
                recovery.lock();
            }
            if (rejoin) {
                rejoin(recovery);
            } else {
                recover(recovery, config);
            }
        }
    }

    private void recover(NodeRecovery recovery, BrokerConfig config)
            throws IOException, InterruptedException {
        boolean hasStore = ObjectStoreSetup.isConfigured(config);
        var plan = recovery.plan(kept, System.currentTimeMillis());
        if (!dryRun) {
            requireNoLeader(config, plan.source().image());
        }
        var report =
                new RecoveryReport(plan.source(), plan.result(), plan.offsets(), kept, hasStore);
        var json = report.asJson();
        if (isConfirmed(report.asText())) {
            if (hasStore) {
                requireNoRunningOwner(config, recovery.clusterId());
            }
            json.put("previousMetadata", recovery.recover(plan).toString());
        }
        finish(json, report.nextSteps(json.get("previousMetadata")));
    }

    /// The running nodes would exit when they reach the recovered one, which has older metadata.
    private static void requireNoLeader(BrokerConfig config, ClusterImage image) {
        Optional<HostPort> leader;
        try {
            leader = RunningQuorum.findLeader(config, image);
        } catch (InvalidSettingException _) {
            throw new CliException(
                    ExitStatus.BAD_SETTING,
                    "Cannot ask whether the cluster still runs, because the credentials for the port between nodes are missing or unusable, so nothing was changed. Run the command with the node's settings and variables, such as MOLDAU_CLUSTER_SECRET; 'moldau check' tests them. If they are lost, stop all other nodes, and run it with only --data and --override cluster.protection=none.");
        }
        if (leader.isPresent()) {
            throw CliException.failure(
                    "The cluster %s still runs and has a quorum leader at %s, so nothing was changed. To return this node to it, start the node, after 'moldau recover --rejoin' if its metadata is obsolete. To recover anyway, stop all other nodes. A copy of the cluster must not be able to reach the original."
                            .formatted(image.clusterId(), leader.get()));
        }
    }

    /// An unreachable store does not prevent a recovery, because the node asks again.
    private void requireNoRunningOwner(BrokerConfig config, String clusterId)
            throws InterruptedException {
        Optional<String> store;
        try {
            store =
                    RunningOwner.find(
                            config,
                            clusterId,
                            timeoutMs ->
                                    printStatus(
                                            "Checking for %s that no other cluster uses the store."
                                                    .formatted(UnitFormat.duration(timeoutMs))));
        } catch (IOException unreachable) {
            printNotice(
                    "Cannot check whether another cluster uses the store (%s). The node checks that before it writes or deletes objects."
                            .formatted(unreachable.getMessage()));
            return;
        }
        if (store.isPresent()) {
            throw CliException.failure(
                    "The cluster %s still runs and uses the store %s, so nothing was changed. Stop all of its nodes. To rehearse with a copy of its disks, set remote.storage.url to a copy of the store."
                            .formatted(clusterId, store.get()));
        }
    }

    private void rejoin(NodeRecovery recovery) throws IOException {
        var json = new LinkedHashMap<String, Object>();
        json.put("clusterId", recovery.clusterId());
        json.put("nodeId", recovery.nodeId());
        var consequences =
                """
                Node %s will discard its metadata and take that of the running cluster %s.
                It keeps its partitions. Records that their new leaders lack are truncated.
                Partitions that the cluster's metadata lacks are set aside as strays.
                """
                        .formatted(recovery.nodeId(), recovery.clusterId());
        if (isConfirmed(consequences)) {
            json.put("previousMetadata", recovery.prepareToRejoin().toString());
        }
        finish(
                json,
                "The previous metadata is in %s.\nStart this node with --join and the address of a running node."
                        .formatted(json.get("previousMetadata")));
    }

    /// Shows the consequences, and returns false in a dry run.
    ///
    /// @throws CliException if the operator does not confirm
    private boolean isConfirmed(String consequences) {
        boolean asks = !dryRun && !yes;
        if (!asJson()) {
            session().out().print(consequences + "\n");
            session().out().flush();
        } else if (asks) {
            session().err().print(consequences + "\n");
        }
        if (asks) {
            Confirmation.require(session(), CONFIRMATION);
        }
        return !dryRun;
    }

    private void finish(Map<String, Object> json, String nextSteps) {
        json.put("changed", !dryRun);
        if (asJson()) {
            printJson(json);
        } else {
            session().out().print((dryRun ? "Nothing was changed." : nextSteps) + "\n");
        }
    }
}
