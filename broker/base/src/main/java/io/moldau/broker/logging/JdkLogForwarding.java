package io.moldau.broker.logging;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/// Forwards events from `java.util.logging`, which gRPC uses, to SLF4J.
///
/// The JDK instantiates [Setup] when `java.util.logging` is first used (see [Logging#install]), so
/// this adds no startup time if it is never used.
public final class JdkLogForwarding extends Handler {
    private static final SimpleFormatter FORMATTER = new SimpleFormatter();

    /// Configures `java.util.logging` with one handler and the default level, INFO.
    public static final class Setup {
        private static final String CONFIGURATION =
                "handlers=" + JdkLogForwarding.class.getName() + "\n.level=INFO\n";

        /// Called by the JDK.
        public Setup() throws IOException {
            var bytes = CONFIGURATION.getBytes(StandardCharsets.UTF_8);
            LogManager.getLogManager().readConfiguration(new ByteArrayInputStream(bytes));
        }
    }

    @Override
    public void publish(LogRecord event) {
        String name = event.getLoggerName() == null ? LoggerRegistry.ROOT : event.getLoggerName();
        LoggerFactory.getLogger(name)
                .atLevel(level(event.getLevel()))
                .setCause(event.getThrown())
                .log(withoutLookupTrace(FORMATTER.formatMessage(event)));
    }

    /// gRPC puts a stack trace into the text of a failed look-up, which is normal while another
    /// node starts.
    private static String withoutLookupTrace(String message) {
        return message != null && message.contains("UnknownHostException")
                ? message.lines().findFirst().orElseThrow()
                : message;
    }

    private static org.slf4j.event.Level level(Level level) {
        int value = level.intValue();
        if (value >= Level.SEVERE.intValue()) {
            return org.slf4j.event.Level.ERROR;
        }
        if (value >= Level.WARNING.intValue()) {
            return org.slf4j.event.Level.WARN;
        }
        return value >= Level.INFO.intValue()
                ? org.slf4j.event.Level.INFO
                : org.slf4j.event.Level.DEBUG;
    }

    @Override
    public void flush() {
        // Events are not buffered.
    }

    @Override
    public void close() {
        // Standard error stays open.
    }
}
