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
final class Levels {
    static final String ROOT = "root";

    private final Map<String, Threshold> set = new ConcurrentHashMap<>();
    private final Map<String, EventLogger> loggers = new ConcurrentSkipListMap<>();

    /// Sets the defaults, which reduce the output of verbose libraries.
    Levels() {
        set.put(ROOT, Threshold.INFO);
        set.put("org.apache.ratis", Threshold.WARN);
        // Logs a warning at every clean shutdown.
        set.put(
                "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker",
                Threshold.ERROR);
        // Logs a stack trace for every attempt to reach a node that is down.
        set.put("org.apache.ratis.server.leader", Threshold.ERROR);
        // Logs a stack trace when all nodes stop at once and there is no successor.
        set.put("org.apache.ratis.server.impl.TransferLeadership", Threshold.ERROR);
        // Logs a stack trace whenever a peer is killed during a write. The closed streams already
        // report that.
        set.put("io.grpc.netty", Threshold.ERROR);
        set.put("org.apache.kafka", Threshold.WARN);
        set.put("io.netty", Threshold.WARN);
        set.put("io.grpc", Threshold.WARN);
    }

    EventLogger logger(String name, Output output) {
        return loggers.computeIfAbsent(name, _ -> new EventLogger(name, output, thresholdOf(name)));
    }

    Map<String, EventLogger> loggers() {
        return loggers;
    }

    @Nullable Threshold thresholdOf(String name) {
        for (String prefix = name; ; prefix = prefix.substring(0, prefix.lastIndexOf('.'))) {
            Threshold own = set.get(prefix);
            if (own != null) {
                return own;
            }
            if (prefix.lastIndexOf('.') < 0) {
                return set.get(ROOT);
            }
        }
    }

    /// @param threshold empty to inherit the parent's level again, or to reset the root to INFO
    void set(String name, Optional<Threshold> threshold) {
        if (threshold.isPresent()) {
            set.put(name, threshold.get());
        } else if (name.equals(ROOT)) {
            set.put(ROOT, Threshold.INFO);
        } else {
            set.remove(name);
        }
        loggers.forEach((logger, events) -> events.threshold(thresholdOf(logger)));
    }
}
