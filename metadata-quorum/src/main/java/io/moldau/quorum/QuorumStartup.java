package io.moldau.quorum;

import io.moldau.env.FailureCauses;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.decision.FeatureLevelException;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.common.QuorumStartException;
import io.moldau.quorum.durability.Syncer;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.quorum.submit.SubmissionBatch;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the quorum directory, starts Ratis and waits until this node has caught up.
final class QuorumStartup {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuorumStartup.class);

    private QuorumStartup() {}

    static MetadataQuorum start(
            QuorumConfig config, Syncer syncer, Consumer<MetadataQuorum> onOpened) {
        warmUp();
        disableRatisExit();
        QuorumDirectory directory;
        try {
            DivergenceMark.check(config.dir());
            directory = QuorumDirectory.open(config, syncer);
        } catch (IOException failed) {
            throw startFailure(config, failed);
        }
        var quorum = new MetadataQuorum(config, directory);
        try {
            quorum.open();
            onOpened.accept(quorum);
            catchUp(quorum, config);
            quorum.onCaughtUp();
            return quorum;
        } catch (IOException | RuntimeException failed) {
            closeQuietly(quorum, failed);
            throw failed instanceof QuorumStartException startException
                    ? startException
                    : startFailure(config, failed);
        }
    }

    /// Initializes the JVM's management beans, which Ratis registers with, and the message classes
    /// in the background. They account for a fifth of a cold start.
    private static void warmUp() {
        Thread.ofPlatform()
                .name("quorum-warm-up")
                .daemon(true)
                .start(() -> {
                    ManagementFactory.getPlatformMBeanServer();
                    SubmissionBatch.warmUp();
                });
    }

    /// Prevents Ratis from calling `System.exit` and from replacing the default uncaught exception
    /// handler. The application decides both.
    private static void disableRatisExit() {
        var handler = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);
    }

    /// Submits a first command. Once it has been applied, so have all earlier log entries.
    private static void catchUp(MetadataQuorum quorum, QuorumConfig config) {
        while (true) {
            try {
                if (quorum.firstCommand().get() instanceof Outcome.Rejected rejected) {
                    throw new QuorumStartException(
                            "The metadata in %s belongs to another cluster: %s"
                                    .formatted(config.dir(), rejected.message()));
                }
                return;
            } catch (ExecutionException notYet) {
                quorum.failureReason()
                        .ifPresent(reason -> {
                            throw new QuorumStartException(reason, notYet);
                        });
                LOGGER.atInfo()
                        .addKeyValue(
                                "voters",
                                quorum.membership().voters().stream()
                                        .map(QuorumMember::text)
                                        .toList())
                        .log("waiting for a majority of the metadata quorum");
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new QuorumStartException(
                        "The startup of the metadata quorum was interrupted.", interrupted);
            }
        }
    }

    private static QuorumStartException startFailure(QuorumConfig config, Exception failed) {
        if (failed instanceof FeatureLevelException tooOld) {
            return new QuorumStartException(String.valueOf(tooOld.getMessage()), tooOld);
        }
        var root = FailureCauses.rootCause(failed);
        return new QuorumStartException(
                "The metadata quorum cannot start in %s: %s."
                        .formatted(config.dir(), root.getMessage()),
                failed);
    }

    private static void closeQuietly(AutoCloseable closeable, Exception primary) {
        try {
            closeable.close();
        } catch (Exception alsoFailed) {
            primary.addSuppressed(alsoFailed);
        }
    }
}
