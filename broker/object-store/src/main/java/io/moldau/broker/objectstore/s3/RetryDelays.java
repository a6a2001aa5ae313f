package io.moldau.broker.objectstore.s3;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import software.amazon.awssdk.retries.api.BackoffStrategy;

/// Decides whether and when one call repeats a request that failed temporarily.
///
/// Throttling does not count against the retries: the server works, and asks for patience. Such a
/// request is repeated until the delays add up to the request timeout.
public final class RetryDelays {
    private static final Duration DELAY_MAX = Duration.ofSeconds(5);
    private static final BackoffStrategy AFTER_FAILURE =
            BackoffStrategy.exponentialDelay(Duration.ofMillis(200), DELAY_MAX);
    private static final BackoffStrategy AFTER_THROTTLING =
            BackoffStrategy.exponentialDelayHalfJitter(Duration.ofMillis(200), DELAY_MAX);

    private final S3Config config;
    private int failures;
    private int throttlings;
    private long throttledMs;

    public RetryDelays(S3Config config) {
        this.config = config;
    }

    /// Returns empty if the call must fail.
    public Optional<Duration> after(IOException failure) {
        if (config.retries() > 0 && failure instanceof S3Exception error && error.isThrottling()) {
            if (throttledMs >= config.timeoutMs() && throttlings >= config.retries()) {
                return Optional.empty();
            }
            // The SDK counts attempts from 1, and delays only those after the first.
            var delay = AFTER_THROTTLING.computeDelay(++throttlings + 1);
            throttledMs += delay.toMillis();
            return Optional.of(delay);
        }
        return failures < config.retries()
                ? Optional.of(AFTER_FAILURE.computeDelay(++failures + 1))
                : Optional.empty();
    }
}
