package io.moldau.cli.node;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.StartOptions;
import io.moldau.broker.app.StoredCluster;
import io.moldau.broker.app.backup.RestoreOptions;
import io.moldau.broker.app.check.DataLocation;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.jmx.LoopbackJmx;
import io.moldau.broker.jmx.RemoteJmx;
import io.moldau.broker.logging.Logging;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.MoldauCommand;
import io.moldau.env.Clock;
import io.moldau.env.Environment;
import io.moldau.env.FailureCauses;
import io.moldau.env.NativeLibraryDirectory;
import io.moldau.log.batch.Codecs;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "start",
        description = {
            "Start a node and run it until Ctrl-C or SIGTERM.",
            "An empty data directory bootstraps a single-node cluster or, with --join, joins other"
                    + " nodes.",
            "There is no format step."
        })
public class StartCommand extends MoldauCommand {
    private static final Logger LOGGER = LoggerFactory.getLogger(StartCommand.class);

    /// Codec loading is delayed so that it does not compete with the first clients for CPU.
    private static final long CODEC_LOAD_DELAY_MS = 1_000;

    @Mixin private SettingsOptions settings;

    @Mixin private InitialUserOptions initialUsers;

    @Option(
            names = "--log-format",
            paramLabel = "text|json",
            defaultValue = "${bundle:MOLDAU_LOG_FORMAT:-text}",
            description = "format of the log on standard error")
    private Logging.Format logFormat;

    @Override
    protected final int run() {
        try {
            Logging.install();
            Logging.setFormat(logFormat);
            ClassPreloader.start(List.of());
            new HaltOnInvariantViolation(session().err(), Runtime.getRuntime()::halt).install();
            run(settings.sources(System.getenv(), LOGGER::warn));
            return ExitStatus.OK;
        } catch (InvalidSettingException invalid) {
            throw new CliException(ExitStatus.BAD_SETTING, invalid.getMessage());
        } catch (StartupException failure) {
            LOGGER.atDebug().setCause(failure).log("startup failed");
            throw new CliException(failure.reason().exitCode(), failure.getMessage());
        }
    }

    protected void run(SettingSources sources) {
        serve(BrokerConfig.load(sources), null);
    }

    /// Returns when the started node may be announced as ready.
    protected void awaitReady(BrokerNode node) {
        var restored = node.image().backups().state().getRestored();
        if (restored.getWholeCluster() && !restored.getError().isEmpty()) {
            LOGGER.atWarn()
                    .addKeyValue("reason", restored.getError())
                    .log(
                            "this cluster lacks the content of its backup because the restore failed; run moldau restore again");
        }
    }

    private static void openJmxPort() {
        var port = Integer.getInteger(LoopbackJmx.PORT);
        if (port == null) {
            return;
        }
        try {
            LoopbackJmx.start(port);
        } catch (IOException failed) {
            throw new CliException(
                    ExitReason.ADDRESS_IN_USE.exitCode(),
                    "The JMX port %s cannot be opened (%s); free it, or change JMX_PORT."
                            .formatted(port, FailureCauses.rootCause(failed).getMessage()));
        }
        LOGGER.atInfo()
                .addKeyValue("port", port)
                .log(
                        "JMX is available on loopback; for other machines, set KAFKA_JMX_OPTS with authentication");
    }

    /// Runs the node until it fails or the process is stopped.
    protected final void serve(BrokerConfig config, @Nullable RestoreOptions restore) {
        NativeLibraryDirectory.select(
                List.of(config.metadataDir().resolve(NativeLibraryDirectory.IN_DATA_DIRECTORY)));
        var users = initialUsers.users(System.getenv());
        config.warnings().forEach(warning -> LOGGER.atWarn().log(warning));
        RemoteJmx.warning(System.getProperties()).ifPresent(LOGGER::warn);
        openJmxPort();
        var _ = VirtualThreadWatchdog.start();
        var shutdown = new ShutdownOnSignal();
        shutdown.install();
        var service = ServiceStatus.ofThisProcess();
        var node =
                BrokerNode.open(
                        StoredCluster.reachableByPeers(config),
                        users,
                        Clock.system(),
                        StartOptions.of(shutdown::onAcceptingRequests, restore)
                                .withOnWaiting(service::onWaiting));
        shutdown.onStarted(node);
        try {
            if (!node.awaitServing()) {
                return;
            }
            awaitReady(node);
        } catch (RuntimeException failure) {
            shutdown.uninstall();
            node.close();
            throw failure;
        }
        initialUsers.adminLogin(System.getenv()).ifPresent(node::restoreLogin);
        var banner = new StartupBanner(config, node);
        if (session().terminal()) {
            session().out().print(banner.text(session()));
            session().out().flush();
        } else {
            banner.log(LOGGER);
        }
        ContainerStatus.publish(node, System.getenv());
        printReadyLine();
        service.onServing();
        AotCacheBuilder.scheduleBuild();
        HeapResizer.start();
        loadCodecs();
        checkDataLocations(config);
        var reason = node.failure().join();
        shutdown.uninstall();
        node.close();
        throw CliException.failure(reason);
    }

    /// Prints the line that a supervisor waits for, whatever the log's level and format.
    private void printReadyLine() {
        var line = Environment.ofProcess().get("MOLDAU_READY_LINE").orElse(null);
        if (line != null) {
            session().out().println(line);
            session().out().flush();
        }
    }

    /// Warns of a directory that will not keep its data. Clients do not wait for this.
    private static void checkDataLocations(BrokerConfig config) {
        var directories = new LinkedHashSet<>(config.logDirs());
        directories.add(config.metadataDir());
        CompletableFuture.delayedExecutor(
                        CODEC_LOAD_DELAY_MS,
                        TimeUnit.MILLISECONDS,
                        task -> Thread.ofPlatform().name("data-location").daemon(true).start(task))
                .execute(() -> directories.forEach(DataLocation::logRisk));
    }

    /// Loads the codecs in the background. Clients do not wait for a codec that they do not use,
    /// and a codec that cannot be loaded is logged before a client needs it.
    private static void loadCodecs() {
        CompletableFuture.delayedExecutor(
                        CODEC_LOAD_DELAY_MS,
                        TimeUnit.MILLISECONDS,
                        task -> Thread.ofPlatform().name("codecs").daemon(true).start(task))
                .execute(() -> Codecs.problems().forEach(problem -> LOGGER.atError().log(problem)));
    }
}
