package io.moldau.broker.logging;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Marker;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LoggingEventAware;

/// One named logger. Markers are ignored. At the levels DEBUG and TRACE, none of its events is
/// suppressed as a repetition.
final class EventLogger extends LegacyAbstractLogger implements LoggingEventAware {
    private static final long serialVersionUID = 1;

    private final transient LogOutput output;
    private final transient Supplier<LogThreshold> rootThreshold;
    private volatile LogThreshold threshold;

    EventLogger(
            String name,
            LogOutput output,
            LogThreshold threshold,
            Supplier<LogThreshold> rootThreshold) {
        this.name = name;
        this.rootThreshold = rootThreshold;
        this.output = output;
        this.threshold = threshold;
    }

    LogThreshold threshold() {
        return threshold;
    }

    void threshold(LogThreshold changed) {
        threshold = changed;
    }

    @Override
    public boolean isTraceEnabled() {
        return threshold.isEnabled(Level.TRACE);
    }

    @Override
    public boolean isDebugEnabled() {
        return threshold.isEnabled(Level.DEBUG);
    }

    @Override
    public boolean isInfoEnabled() {
        return threshold.isEnabled(Level.INFO);
    }

    @Override
    public boolean isWarnEnabled() {
        return threshold.isEnabled(Level.WARN);
    }

    @Override
    public boolean isErrorEnabled() {
        return threshold.isEnabled(Level.ERROR);
    }

    /// Logs an event with key-value pairs. SLF4J has already checked its level.
    @Override
    public void log(LoggingEvent event) {
        Object[] arguments = event.getArgumentArray();
        write(
                event.getLevel(),
                MessageFormatter.basicArrayFormat(event.getMessage(), arguments),
                Objects.requireNonNullElse(event.getKeyValuePairs(), List.of()),
                event.getThrowable());
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level, Marker marker, String pattern, Object[] arguments, Throwable failure) {
        write(level, MessageFormatter.basicArrayFormat(pattern, arguments), List.of(), failure);
    }

    @Override
    protected String getFullyQualifiedCallerName() {
        return EventLogger.class.getName();
    }

    /// A warning needs the operator. Ratis also warns of the steps of each election and of each
    /// retry, whose outcomes the quorum logs itself. Its files and pauses remain warnings.
    private static boolean hasRoutineWarnings(String logger) {
        return logger.startsWith("org.apache.ratis.")
                && Stream.of(".raftlog.", ".storage.", "JvmPauseMonitor")
                        .noneMatch(logger::contains);
    }

    private void write(
            Level level, String message, List<KeyValuePair> keyValues, Throwable failure) {
        var shown = level == Level.WARN && hasRoutineWarnings(name) ? Level.INFO : level;
        // Ratis's own level is WARN by default, so the root's level also admits a lowered event.
        if (shown != level && !isInfoEnabled() && !rootThreshold.get().isEnabled(shown)) {
            return;
        }
        output.write(
                new LogEvent(
                        System.currentTimeMillis(),
                        shown,
                        name,
                        Thread.currentThread().getName(),
                        String.valueOf(message),
                        keyValues,
                        Optional.ofNullable(failure)),
                !isDebugEnabled());
    }
}
