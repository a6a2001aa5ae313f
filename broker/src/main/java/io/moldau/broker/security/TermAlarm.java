package io.moldau.broker.security;

import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs a warning 30 days before a certificate expires, 7 days before, and when it has expired,
/// once each. The warnings start again for a renewed certificate. Not thread-safe.
final class TermAlarm {
    private static final Logger LOGGER = LoggerFactory.getLogger(TermAlarm.class);
    private static final long[] STEPS_DAYS = {0, 7, 30};

    private final String remedy;
    private long told = Long.MAX_VALUE;

    /// @param remedy the action for the operator, which is appended to the message
    TermAlarm(String remedy) {
        this.remedy = remedy;
    }

    /// @return true if a warning was logged
    boolean look(CertificateTerm term) {
        long step =
                LongStream.of(STEPS_DAYS)
                        .filter(days -> term.daysLeft() < days)
                        .findFirst()
                        .orElse(Long.MAX_VALUE);
        boolean isNews = step < told;
        told = step;
        if (isNews) {
            LOGGER.atWarn()
                    .addKeyValue("port", term.port())
                    .addKeyValue("daysLeft", term.daysLeft())
                    .log(
                            (step == 0
                                            ? "certificate has expired and peers will reject it: "
                                            : "certificate expires soon: ")
                                    + remedy);
        }
        return isNews;
    }
}
