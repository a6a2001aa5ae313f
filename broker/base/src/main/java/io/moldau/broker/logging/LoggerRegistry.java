package io.moldau.broker.logging;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Holds the loggers and their configured levels. The longest configured prefix of a logger's name
/// determines its level.
///
/// Each change is copied to all loggers, so that the hot path only compares two numbers.
final class LoggerRegistry {
    static final String ROOT = "root";

    private final Map<String, LogThreshold> configured = new ConcurrentHashMap<>();
    private final Map<String, EventLogger> loggers = new ConcurrentSkipListMap<>();

    /// Sets the defaults, which reduce the output of verbose libraries.
    LoggerRegistry() {
        configured.put(ROOT, LogThreshold.INFO);
        configured.put("org.apache.ratis", LogThreshold.WARN);
        // Logs a warning at every clean shutdown.
        configured.put(
                "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker",
                LogThreshold.ERROR);
        // Logs a stack trace for every attempt to reach a node that is down.
        configured.put("org.apache.ratis.server.leader", LogThreshold.ERROR);
        // Logs a stack trace when all nodes stop at once and there is no successor.
        configured.put("org.apache.ratis.server.impl.TransferLeadership", LogThreshold.ERROR);
        // Logs a stack trace whenever a peer is killed during a write. The closed streams already
        // report that.
        configured.put("io.grpc.netty", LogThreshold.ERROR);
        configured.put("org.apache.kafka", LogThreshold.WARN);
        configured.put("io.netty", LogThreshold.WARN);
        configured.put("io.grpc", LogThreshold.WARN);
        // Its debug output has session tokens, and its warnings quote the responses with keys.
        configured.put("software.amazon.awssdk", LogThreshold.OFF);
        // Logs an invalid JSON Schema with a stack trace, and then throws what the user is told.
        configured.put("com.networknt", LogThreshold.OFF);
        // Logs a warning for each field of a client's schema with a misplaced logicalType.
        configured.put("org.apache.avro", LogThreshold.ERROR);
    }

    EventLogger logger(String name, LogOutput output) {
        return loggers.computeIfAbsent(
                name,
                _ -> new EventLogger(name, output, thresholdOf(name), () -> configured.get(ROOT)));
    }

    Map<String, EventLogger> loggers() {
        return loggers;
    }

    @Nullable LogThreshold thresholdOf(String name) {
        for (String prefix = name; ; prefix = prefix.substring(0, prefix.lastIndexOf('.'))) {
            LogThreshold threshold = configured.get(prefix);
            if (threshold != null) {
                return threshold;
            }
            if (prefix.lastIndexOf('.') < 0) {
                return configured.get(ROOT);
            }
        }
    }

    /// @param threshold empty to inherit the parent's level again, or to reset the root to INFO
    void set(String name, Optional<LogThreshold> threshold) {
        if (threshold.isPresent()) {
            configured.put(name, threshold.get());
        } else if (name.equals(ROOT)) {
            configured.put(ROOT, LogThreshold.INFO);
        } else {
            configured.remove(name);
        }
        loggers.forEach((logger, eventLogger) -> eventLogger.threshold(thresholdOf(logger)));
    }
}
