package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.env.Clock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/// Observes the throttle times that the leaders return, as a Kafka client does (KIP-219). They hold
/// back the user's next requests on all connections, so a quota never fails a part of a request.
/// Thread-safe.
@NullMarked
final class ThrottledUsers {
    private static final long WAIT_MS_MAX = 5_000;

    /// The next request then finds out whether the quota has been raised.
    private static final long THROTTLE_MS_MAX = 300_000;

    private final Clock clock;

    /// By user, on the monotonic clock.
    private final Map<String, Long> endsMs = new ConcurrentHashMap<>();

    ThrottledUsers(Clock clock) {
        this.clock = clock;
    }

    void throttle(String user, long throttleMs) {
        if (throttleMs <= 0) {
            return;
        }
        long nowMs = clock.monotonicMs();
        if (!endsMs.containsKey(user)) {
            endsMs.values().removeIf(endMs -> endMs <= nowMs);
        }
        endsMs.merge(user, nowMs + Math.min(throttleMs, THROTTLE_MS_MAX), Math::max);
    }

    /// Waits for the end of a short throttle time.
    ///
    /// @throws ApiException for a long one
    void await(String user) {
        long startMs = clock.monotonicMs();
        for (var endMs = endsMs.get(user); endMs != null; endMs = endsMs.get(user)) {
            long remainingMs = endMs - clock.monotonicMs();
            if (remainingMs <= 0) {
                return;
            }
            if (endMs - startMs > WAIT_MS_MAX) {
                throw rejection(remainingMs);
            }
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, remainingMs, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /// Like [#await], for a request that holds memory and so must not wait.
    void rejectIfLong(String user) {
        var endMs = endsMs.get(user);
        long remainingMs = endMs == null ? 0 : endMs - clock.monotonicMs();
        if (remainingMs > WAIT_MS_MAX) {
            throw rejection(remainingMs);
        }
    }

    private static ApiException rejection(long remainingMs) {
        long seconds = Math.ceilDiv(remainingMs, 1_000);
        return ApiException.tooManyRequests(
                "The user has exceeded its quota, so no record is stored. Try again in %s s."
                        .formatted(seconds),
                seconds);
    }
}
