package io.moldau.cli;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.logging.Logging;
import io.moldau.env.Clock;
import io.moldau.log.batch.Codecs;
import io.moldau.metadata.UserImage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "start",
        description = {
            "Start a node and run it until Ctrl-C or SIGTERM.",
            "An empty data directory bootstraps a single-node cluster or, with --join, joins other nodes.",
            "There is no format step."
        })
final class StartCommand extends MoldauCommand {
    private static final Logger LOGGER = LoggerFactory.getLogger(StartCommand.class);

    /// Codec loading is delayed so that it does not compete with the first clients for CPU.
    private static final long CODECS_AFTER_MS = 1_000;

    @Mixin private SettingsOptions settings;

    @Mixin private FirstUserOptions firstUsers;

    @Option(
            names = "--log-format",
            paramLabel = "text|json",
            defaultValue = "${env:MOLDAU_LOG_FORMAT:-text}",
            description = "format of the log on standard error")
    private Logging.Format logFormat;

    @Override
    protected int run() {
        try {
            Logging.install();
            Logging.setFormat(logFormat);
            new StopOnMistake(session().err(), Runtime.getRuntime()::halt).install();
            var config = settings(System.getenv());
            serve(config, firstUsers.users(System.getenv()));
            return ExitStatus.OK;
        } catch (InvalidSettingException wrong) {
            throw new CliException(ExitStatus.BAD_SETTING, wrong.getMessage());
        } catch (StartupException refused) {
            LOGGER.atDebug().setCause(refused).log("startup failed");
            throw new CliException(refused.reason().exitCode(), refused.getMessage());
        }
    }

    private void serve(BrokerConfig config, List<UserImage> users) {
        config.warnings().forEach(warning -> LOGGER.atWarn().log(warning));
        var stop = new StopOnSignal();
        stop.install();
        var node = BrokerNode.start(config, users, Clock.system(), stop::answers);
        stop.started(node);
        var banner = new Banner(config, node);
        if (session().terminal()) {
            session().out().print(banner.text(session()));
            session().out().flush();
        } else {
            banner.log(LOGGER);
        }
        StartUpCache.makeLater();
        loadCodecs();
        var reason = node.failure().join();
        stop.forget();
        node.close();
        throw CliException.failure(reason);
    }

    /// Loads the codecs in the background. Clients do not wait for a codec that they do not use,
    /// and a codec that cannot be loaded is logged before a client needs it.
    private static void loadCodecs() {
        CompletableFuture.delayedExecutor(
                        CODECS_AFTER_MS,
                        TimeUnit.MILLISECONDS,
                        task -> Thread.ofPlatform().name("codecs").daemon(true).start(task))
                .execute(() -> Codecs.problems().forEach(problem -> LOGGER.atError().log(problem)));
    }

    BrokerConfig settings(Map<String, String> environment) {
        return BrokerConfig.load(settings.sources(environment));
    }
}
