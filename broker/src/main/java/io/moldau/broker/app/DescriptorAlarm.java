package io.moldau.broker.app;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs a warning when 80% of the file descriptors are in use. It warns again only after usage has
/// dropped below 70%. Not thread-safe.
final class DescriptorAlarm {
    private static final Logger LOGGER = LoggerFactory.getLogger(DescriptorAlarm.class);
    private static final double ALARM = 0.8;
    private static final double RELIEF = 0.7;

    private final long limit;
    private boolean raised;

    DescriptorAlarm(long limit) {
        this.limit = limit;
    }

    /// @param used the number of open file descriptors; negative if unknown
    void look(long used) {
        if (!raised && used >= ALARM * limit) {
            raised = true;
            LOGGER.atWarn()
                    .log(
                            "%s of %s file descriptors are in use: raise the limit (ulimit -n), or reduce the number of connections."
                                    .formatted(used, limit));
        } else if (raised && used < RELIEF * limit) {
            raised = false;
        }
    }

    boolean isRaised() {
        return raised;
    }
}
