package io.moldau.broker.logging;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.event.Level;

/// The lowest level that a logger writes. Kafka's `FATAL` maps to SLF4J's `ERROR`.
public enum LogThreshold {
    TRACE(Level.TRACE.toInt()),
    DEBUG(Level.DEBUG.toInt()),
    INFO(Level.INFO.toInt()),
    WARN(Level.WARN.toInt()),
    ERROR(Level.ERROR.toInt()),
    OFF(Integer.MAX_VALUE);

    private final int minLevel;

    LogThreshold(int minLevel) {
        this.minLevel = minLevel;
    }

    boolean isEnabled(Level level) {
        return level.toInt() >= minLevel;
    }

    public static Optional<LogThreshold> of(String name) {
        String upperCase = name.strip().toUpperCase(Locale.ROOT);
        String normalized = upperCase.equals("FATAL") ? "ERROR" : upperCase;
        return Arrays.stream(values()).filter(level -> level.name().equals(normalized)).findFirst();
    }
}
