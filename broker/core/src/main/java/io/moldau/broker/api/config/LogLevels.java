package io.moldau.broker.api.config;

import io.moldau.broker.logging.LogThreshold;
import io.moldau.broker.logging.Logging;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The loggers of this process and their levels.
public interface LogLevels {
    /// Returns the effective level of each logger, by name.
    Map<String, String> levels();

    /// Sets the level of a logger and its descendants. With an empty level they inherit from their
    /// parent again.
    void set(String logger, Optional<String> level);

    static LogLevels ofThisProcess() {
        return new LogLevels() {
            @Override
            public Map<String, String> levels() {
                var levels = new TreeMap<String, String>();
                Logging.levels().forEach((name, level) -> levels.put(name, level.name()));
                return levels;
            }

            @Override
            public void set(String logger, Optional<String> level) {
                Logging.setLevel(logger, level.flatMap(LogThreshold::of));
            }
        };
    }
}
