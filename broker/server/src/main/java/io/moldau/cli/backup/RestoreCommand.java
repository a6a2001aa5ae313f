package io.moldau.cli.backup;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.RestoreTarget;
import io.moldau.broker.app.backup.BackupReports;
import io.moldau.broker.app.backup.BackupSetup;
import io.moldau.broker.app.backup.LocalSpace;
import io.moldau.broker.app.backup.RestoreOptions;
import io.moldau.broker.app.backup.RestoreStage;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.backup.format.BackupSelector;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.backup.restore.ContentPlan;
import io.moldau.broker.backup.restore.RestoreChoices;
import io.moldau.broker.backup.restore.SpaceCheck;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClientProtectionRules;
import io.moldau.broker.config.NodeRole;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.config.definition.BackupSettings;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.node.StartCommand;
import io.moldau.cli.text.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restore",
        description = {
            "Start a node of a new cluster, and restore that cluster from a backup. Run it on every node, with the options of moldau start.",
            "Clients are refused until the restore has ended. On a cluster that has been restored, it only starts the node."
        })
public final class RestoreCommand extends StartCommand {
    private static final Logger LOGGER = LoggerFactory.getLogger(RestoreCommand.class);

    @Option(
            names = "--from",
            paramLabel = "URL",
            required = true,
            description = "the remote.storage.url of the cluster that was backed up")
    private String url;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "the file with the backup's key (backup.key.file)")
    private @Nullable Path keyFile;

    @Option(
            names = "--brokers",
            paramLabel = "COUNT",
            description = "also wait for this many brokers; for brokers that --join does not list")
    private @Nullable Integer brokers;

    @Option(names = "--skip-topic", paramLabel = "NAME", description = "leave out this topic")
    private final Set<String> skippedTopics = new LinkedHashSet<>();

    @Option(
            names = "--allow-unenforced-acls",
            description = "restore a backup with ACLs although this broker has no authorizer")
    private boolean allowsUnenforcedAcls;

    @Mixin private SourceSelection source;

    private @Nullable String checkedId;

    /// Why the backup cannot be restored, if the node joins a cluster that may no longer need it.
    private @Nullable String obstacle;

    @Override
    protected void run(SettingSources sources) {
        var flags = new LinkedHashMap<>(sources.overrides());
        if (keyFile != null) {
            flags.put(BackupSettings.KEY_FILE.name(), keyFile.toAbsolutePath().toString());
        }
        var config =
                BrokerConfig.load(new SettingSources(sources.file(), sources.environment(), flags));
        var options =
                new RestoreOptions(
                        url,
                        new BackupSelector(source.clusterId, source.backupId, null),
                        source.replicationFactor(),
                        source.topicConfigs(),
                        Objects.requireNonNullElse(brokers, 1),
                        new RestoreChoices(
                                skippedTopics,
                                source.skippedRanges(),
                                source.expired(),
                                source.skipsTieredCheck,
                                false));
        var target = RestoreTarget.inspect(config);
        if (target.stage() != RestoreStage.RESTORED) {
            checkOptions(config);
        }
        if (source.isDryRun) {
            var out = session().out();
            if (target.stage() == RestoreStage.EMPTY) {
                checkReplicationFactor(options, config);
                ContentPlan plan;
                try {
                    plan = check(options, config, target);
                    // The directories of a failed attempt have records that the node deletes first.
                    if (config.role() != NodeRole.CONTROLLER && target.clusterId().isEmpty()) {
                        SpaceCheck.ofNewNode(
                                LocalSpace.of(config),
                                plan,
                                options.replicationFactor(),
                                brokersMax(options, config));
                    }
                } catch (IOException e) {
                    throw StoreOptions.failure(url, e);
                }
                var contents = BackupReports.contents(plan.backup()).toBuilder().clearTopics();
                out.print(new ContentsReport(contents.build()).asText(session()));
                out.println();
                out.print(new PlanReport(plan.logs()).asText(session()));
                out.println(
                        "The key is right, and the store lists all objects that are needed. Nothing was changed.");
            } else {
                out.println(
                        target.stage() == RestoreStage.RESTORED
                                ? "The cluster has been restored, so the node would only start."
                                : "The node would continue the restore that has begun.");
            }
            return;
        }
        if (target.stage() == RestoreStage.EMPTY) {
            try {
                checkedId = check(options, config, target).backup().id();
            } catch (IOException e) {
                var failure = StoreOptions.failure(url, e);
                if (!RestoreTarget.joinsRunningCluster(config)) {
                    throw failure;
                }
                obstacle = failure.getMessage();
            }
        }
        serve(config, options);
    }

    private void checkOptions(BrokerConfig config) {
        if (BackupSetup.keyFile(config) == null) {
            throw CliException.usage(
                    "The backup is encrypted. Name the file with its key with --key-file or backup.key.file.");
        }
        if (brokers != null && brokers < 1) {
            throw CliException.usage("--brokers must be at least 1.");
        }
        if (brokers == null
                && config.role() == NodeRole.BROKER
                && !config.cluster().joinSetting().equals(ClusterSettings.JOIN.name())) {
            throw CliException.usage(
                    "%s lists only the controllers, so the restore cannot know which brokers to wait for. Give their number with --brokers on every node."
                            .formatted(config.cluster().joinSetting()));
        }
    }

    private ContentPlan check(RestoreOptions options, BrokerConfig config, RestoreTarget target)
            throws IOException {
        var plan = options.check(config, System.currentTimeMillis());
        var backup = plan.backup();
        var oldId = Optional.of(backup.manifest().getClusterId());
        if (config.clusterId().equals(oldId) || target.clusterId().equals(oldId)) {
            throw new CliException(
                    ExitStatus.BAD_SETTING,
                    "This node has the ID of the backup's cluster, %s, and would change that cluster's objects. Use new data directories, and remove or change moldau.cluster.id or CLUSTER_ID."
                            .formatted(oldId.get()));
        }
        Stream.concat(warnings(backup, config).stream(), plan.warnings().stream())
                .forEach(warning -> printNotice("Warning: " + warning));
        return plan;
    }

    private static int brokersMax(RestoreOptions options, BrokerConfig config) {
        return Math.max(config.cluster().join().size() + 1, options.brokersMin());
    }

    private static void checkReplicationFactor(RestoreOptions options, BrokerConfig config) {
        int brokersMax = brokersMax(options, config);
        if (options.replicationFactor() > brokersMax) {
            throw CliException.usage(
                    "--replication-factor is %s, but the restore would wait for at most %s. Lower it, or name the other nodes with --join."
                            .formatted(
                                    options.replicationFactor(),
                                    Words.count(brokersMax, "broker")));
        }
    }

    private List<String> warnings(StoredBackup backup, BrokerConfig config) {
        var warnings = new ArrayList<String>();
        var image = backup.metadata().image();
        long topics = image.topics().stream().filter(topic -> !topic.internal()).count();
        if (backup.topics().size() < topics) {
            warnings.add(
                    "The backup %s has only %s of the cluster's %s topics. 'moldau backup list --from URL' shows the other backups, and --backup selects one."
                            .formatted(backup.id(), backup.topics().size(), topics));
        }
        var rejection = ClientProtectionRules.restoreRejection(config, image);
        if (rejection.isEmpty()) {
            return warnings;
        }
        if (image.acls().isEmpty() || config.hasAuthorizer()) {
            throw CliException.failure(rejection.get());
        }
        if (!allowsUnenforcedAcls) {
            throw CliException.failure(
                    "The backup has ACLs, but this node would not enforce them, so every client could read and change everything. Set authorizer.class.name as on the old nodes, or add --allow-unenforced-acls.");
        }
        warnings.add(
                "The backup has ACLs, but this node would not enforce them. Set authorizer.class.name as on the old nodes.");
        return warnings;
    }

    @Override
    protected void awaitReady(BrokerNode node) {
        if (obstacle != null && RestoreStage.of(node.image()) != RestoreStage.RESTORED) {
            throw new StartupException(ExitReason.FAILURE, obstacle);
        }
        try (var printer = new RestorePrinter(session())) {
            node.restore(checkedId, printer);
        }
        var origin = node.image().backups().state().getOrigin();
        LOGGER.atInfo()
                .addKeyValue("backup", origin.getBackupId())
                .addKeyValue("sourceCluster", origin.getClusterId())
                .log("the cluster was restored from a backup");
    }
}
