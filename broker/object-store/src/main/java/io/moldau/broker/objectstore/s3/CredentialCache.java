package io.moldau.broker.objectstore.s3;

import io.moldau.env.Clock;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/// Keeps the current key, and renews it after half of its lifetime. One request renews it while the
/// others use the old key, which also stays in use if the renewal fails. Thread-safe.
final class CredentialCache {
    private static final Logger LOGGER = LoggerFactory.getLogger(CredentialCache.class);
    private static final long RENEWAL_DELAY_MIN_MS = 10_000;
    private static final long REREAD_DELAY_MS = 60_000;

    private record Entry(AwsCredentials credentials, long renewAtMs) {}

    private final CredentialSource source;
    private final KeyIssuers issuers;
    private final Clock clock;
    private final AtomicBoolean isRenewing = new AtomicBoolean();
    private volatile @Nullable Entry entry;

    CredentialCache(CredentialSource source, KeyIssuers issuers, Clock clock) {
        this.source = source;
        this.issuers = issuers;
        this.clock = clock;
    }

    AwsCredentials get() throws CredentialsException {
        var current = entry;
        long nowMs = clock.wallMs();
        // During an outage of EC2, the metadata service returns an expired key that S3 accepts.
        if (current == null
                || nowMs >= Math.max(expiresAtMs(current.credentials()), current.renewAtMs())) {
            return fetch();
        }
        if (nowMs < current.renewAtMs() || !isRenewing.compareAndSet(false, true)) {
            return current.credentials();
        }
        try {
            return fetch();
        } catch (CredentialsException e) {
            LOGGER.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log(
                            "failed to renew the access key of the object store; using the previous one");
            entry = new Entry(current.credentials(), clock.wallMs() + RENEWAL_DELAY_MIN_MS);
            return current.credentials();
        } finally {
            isRenewing.set(false);
        }
    }

    /// Makes the next request renew the key. Returns false if the key cannot change.
    boolean renewSoon() {
        var current = entry;
        if (current != null) {
            entry = new Entry(current.credentials(), Long.MIN_VALUE);
        }
        return !(source instanceof CredentialSource.Fixed);
    }

    private AwsCredentials fetch() throws CredentialsException {
        var credentials = source.fetch(issuers);
        long nowMs = clock.wallMs();
        long delayMs =
                credentials.expirationTime().isEmpty()
                        ? REREAD_DELAY_MS
                        : Math.max(RENEWAL_DELAY_MIN_MS, (expiresAtMs(credentials) - nowMs) / 2);
        entry = new Entry(credentials, nowMs + delayMs);
        return credentials;
    }

    private static long expiresAtMs(AwsCredentials credentials) {
        return credentials.expirationTime().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
    }
}
