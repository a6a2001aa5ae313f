package io.moldau.broker.logging;

import io.moldau.env.Environment;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// Configures the log format and levels.
///
/// The initial values come from environment variables or the equivalent system properties:
/// `MOLDAU_LOG_FORMAT` (`moldau.log.format`) is `text` or `json`; `MOLDAU_LOG_LEVEL`
/// (`moldau.log.level`) is a level, or a list such as `warn,io.moldau.quorum=debug`.
public final class Logging {
    /// The output format.
    public enum Format {
        TEXT,
        JSON
    }

    private static final Pattern COMMA = Pattern.compile(",");

    private static final LoggerRegistry LEVELS = new LoggerRegistry();
    private static final LogOutput OUTPUT = new LogOutput(initialFormat());

    static {
        setLevels(propertyOrEnv("moldau.log.level", "MOLDAU_LOG_LEVEL"));
    }

    private Logging() {}

    /// Forwards `java.util.logging` to this log. Must be called once, before any library uses it.
    public static void install() {
        System.setProperty(
                "java.util.logging.config.class", JdkLogForwarding.Setup.class.getName());
    }

    /// Limits how long a thread waits for standard error; see [LogWriter]. Must be called at most
    /// once.
    public static void startWriter() {
        OUTPUT.startWriter();
    }

    /// Limits the rate of repeated events; see [RepetitionFilter]. For a process that runs nodes.
    public static void limitRepetitions() {
        OUTPUT.limitRepetitions();
    }

    /// Passes the message of each error that is logged to `listener`, on the logging thread.
    ///
    /// @param listener null to remove the current one
    public static void setErrorListener(@Nullable Consumer<String> listener) {
        OUTPUT.errorListener(listener);
    }

    static Logger logger(String name) {
        return LEVELS.logger(name, OUTPUT);
    }

    public static void setFormat(Format format) {
        OUTPUT.format(format);
    }

    /// Returns the level of `root` and of each existing logger, by name.
    public static Map<String, LogThreshold> levels() {
        Map<String, LogThreshold> levels = new TreeMap<>();
        levels.put(LoggerRegistry.ROOT, LEVELS.thresholdOf(LoggerRegistry.ROOT));
        LEVELS.loggers().forEach((name, logger) -> levels.put(name, logger.threshold()));
        return levels;
    }

    /// @param logger `root`, or a logger name, which also applies to the loggers below it
    /// @param threshold empty to remove the configured level
    public static void setLevel(String logger, Optional<LogThreshold> threshold) {
        LEVELS.set(logger, threshold);
    }

    /// @param levels in the format of `MOLDAU_LOG_LEVEL`; invalid levels are ignored
    public static void setLevels(String levels) {
        COMMA.splitAsStream(levels)
                .map(String::strip)
                .forEach(level -> {
                    int equals = level.indexOf('=');
                    String name = equals < 0 ? LoggerRegistry.ROOT : level.substring(0, equals);
                    LogThreshold.of(level.substring(equals + 1))
                            .ifPresent(threshold -> LEVELS.set(name, Optional.of(threshold)));
                });
    }

    private static Format initialFormat() {
        return propertyOrEnv("moldau.log.format", "MOLDAU_LOG_FORMAT").equalsIgnoreCase("json")
                ? Format.JSON
                : Format.TEXT;
    }

    private static String propertyOrEnv(String property, String variable) {
        return System.getProperty(property, Environment.ofProcess().get(variable).orElse(""))
                .strip();
    }
}
