package io.moldau.broker.quota;

import io.moldau.env.Clock;
import io.moldau.env.RateLimit;
import org.jspecify.annotations.Nullable;

/// Applies a client's `consumer_byte_rate` to the fetches of one connection. Thread-safe.
///
/// A response may carry the client's unused quota, plus one quota window in advance, so the
/// throttle time that follows is about one window. A client that has exceeded its quota gets no
/// records, on any connection, until the throttle time of that connection has elapsed.
public final class FetchQuota {
    public static final FetchQuota UNLIMITED = new FetchQuota(null, Clock.system(), 0);

    private final @Nullable RateLimit limit;
    private final Clock clock;
    private final long windowMs;

    /// True if the last response throttled the connection. Its next response may then carry records
    /// even if other connections have exceeded the shared quota again, so that it does not starve.
    private volatile boolean throttled;

    FetchQuota(@Nullable RateLimit limit, Clock clock, long windowMs) {
        this.limit = limit;
        this.clock = clock;
        this.windowMs = windowMs;
    }

    /// Returns the bytes of records that a response may carry now; 0 if it may carry none.
    public int availableBytes() {
        if (limit == null) {
            return Integer.MAX_VALUE;
        }
        double unused = limit.available(clock.monotonicNanos());
        if (unused < 0 && !throttled) {
            return 0;
        }
        return (int) Math.max(1, Math.max(0, unused) + limit.amountIn(windowMs));
    }

    /// Records the bytes of records in a response.
    public void record(long bytes) {
        if (limit != null) {
            limit.record((double) bytes, clock.monotonicNanos());
        }
    }

    /// Returns the throttle time of the response that is about to be sent.
    long onResponse() {
        if (limit == null) {
            return 0;
        }
        long throttleMs = limit.throttleMs(clock.monotonicNanos());
        throttled = throttleMs > 0;
        return throttleMs;
    }
}
