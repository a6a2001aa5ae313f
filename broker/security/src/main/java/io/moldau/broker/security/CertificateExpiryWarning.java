package io.moldau.broker.security;

import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs a warning 30 days before a certificate expires, 7 days before, and when it has expired,
/// once each. The warnings start again for a renewed certificate. Not thread-safe.
final class CertificateExpiryWarning {
    private static final Logger LOGGER = LoggerFactory.getLogger(CertificateExpiryWarning.class);
    private static final long[] THRESHOLDS_DAYS = {0, 7, 30};

    private final String remedy;
    private long lastThresholdDays = Long.MAX_VALUE;

    /// @param remedy the action for the operator, which is appended to the message
    CertificateExpiryWarning(String remedy) {
        this.remedy = remedy;
    }

    /// @return true if a warning was logged
    boolean check(CertificateValidity validity) {
        long thresholdDays =
                LongStream.of(THRESHOLDS_DAYS)
                        .filter(days -> validity.daysLeft() < days)
                        .findFirst()
                        .orElse(Long.MAX_VALUE);
        boolean shouldWarn = thresholdDays < lastThresholdDays;
        lastThresholdDays = thresholdDays;
        if (shouldWarn) {
            LOGGER.atWarn()
                    .addKeyValue("port", validity.port())
                    .addKeyValue("daysLeft", validity.daysLeft())
                    .log(
                            (thresholdDays == 0
                                            ? "certificate has expired and peers will reject it: "
                                            : "certificate expires soon: ")
                                    + remedy);
        }
        return shouldWarn;
    }
}
