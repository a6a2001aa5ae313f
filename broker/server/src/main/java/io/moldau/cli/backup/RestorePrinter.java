package io.moldau.cli.backup;

import io.moldau.broker.app.backup.RestoreProgress;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ProgressLine;
import io.moldau.proto.backup.BackupListing;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shows the progress of `moldau restore`: as one changing line on a terminal, and otherwise in the
/// node's log.
final class RestorePrinter implements RestoreProgress, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(RestorePrinter.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final @Nullable ProgressLine line;
    private List<String> problems = List.of();
    private long nextLogNanos = System.nanoTime();

    RestorePrinter(CliSession session) {
        line = session.terminal() ? new ProgressLine(session) : null;
    }

    @Override
    public void onWaiting(String subject) {
        show("Waiting for " + subject);
    }

    @Override
    public void onProgress(BackupListing listing) {
        var current = BackupText.problems(listing.getState().getRestore());
        current.stream().filter(problem -> !problems.contains(problem)).forEach(this::onWarning);
        problems = current;
        show(BackupText.restoreProgress(listing));
    }

    private void show(String text) {
        if (line != null) {
            line.show(text);
        } else if (System.nanoTime() - nextLogNanos >= 0) {
            nextLogNanos = System.nanoTime() + LOG_INTERVAL_NANOS;
            LOGGER.atInfo().addKeyValue("progress", text).log("restoring the cluster");
        }
    }

    @Override
    public void onWarning(String message) {
        close();
        LOGGER.atWarn().log(message);
    }

    @Override
    public void close() {
        if (line != null) {
            line.clear();
        }
    }
}
