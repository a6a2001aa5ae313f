package io.moldau.broker.app;

import io.moldau.broker.storage.DiskWatchdog;
import io.moldau.broker.storage.OverloadCause;
import io.moldau.env.DaemonThreads;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs when overload begins and ends. Runs on the disk watchdog's thread.
final class OverloadLog {
    private static final Logger LOGGER = LoggerFactory.getLogger(OverloadLog.class);

    private final DiskWatchdog watchdog;

    /// The log may be on a disk that hangs, and the watchdog must keep measuring.
    private final Executor writer = DaemonThreads.pool("overload-log", 1, 1);

    private boolean wasOverloaded;

    OverloadLog(DiskWatchdog watchdog) {
        this.watchdog = watchdog;
    }

    void check() {
        var overload = watchdog.overload();
        if (overload.isPresent() != wasOverloaded) {
            wasOverloaded = overload.isPresent();
            writer.execute(
                    () -> overload.ifPresentOrElse(OverloadLog::logBegin, OverloadLog::logEnd));
        }
    }

    private static void logBegin(OverloadCause cause) {
        LOGGER.atWarn()
                .addKeyValue("reason", cause.description())
                .log(
                        "node is overloaded, and delays requests: run 'moldau top' to find the clients that cause it");
    }

    private static void logEnd() {
        LOGGER.atInfo().log("node is no longer overloaded");
    }
}
