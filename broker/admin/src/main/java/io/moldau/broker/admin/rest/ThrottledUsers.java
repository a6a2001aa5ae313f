package io.moldau.broker.admin.rest;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.Caller;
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

    /// The next request then gets the rest of the time from a leader.
    private static final long THROTTLE_MS_MAX = 300_000;

    /// @param endMs on the monotonic clock
    /// @param quotas those of the cluster when the request began. A change ends the throttle time.
    private record Throttle(long endMs, Object quotas) {
        @SuppressWarnings("ReferenceEquality") // Only a change replaces the instance.
        boolean isFor(Object current) {
            return quotas == current;
        }

        Throttle then(Throttle next) {
            return isFor(next.quotas) && endMs > next.endMs ? this : next;
        }
    }

    private final Clock clock;
    private final Map<String, Throttle> byUser = new ConcurrentHashMap<>();

    ThrottledUsers(Clock clock) {
        this.clock = clock;
    }

    void throttle(ApiCall call, long throttleMs) {
        if (throttleMs <= 0) {
            return;
        }
        long nowMs = clock.monotonicMs();
        var user = call.caller().principalName();
        if (!byUser.containsKey(user)) {
            byUser.values().removeIf(throttle -> throttle.endMs() <= nowMs);
        }
        long endMs = nowMs + Math.min(throttleMs, THROTTLE_MS_MAX);
        byUser.merge(user, new Throttle(endMs, call.image().quotas()), Throttle::then);
    }

    /// Waits for the end of a short throttle time.
    ///
    /// @throws ApiException for a long one
    void await(ApiCall call) {
        long startMs = clock.monotonicMs();
        for (long waitMs = remainingMs(call); waitMs > 0; waitMs = remainingMs(call)) {
            if (clock.monotonicMs() - startMs + waitMs > WAIT_MS_MAX) {
                throw rejection(waitMs);
            }
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /// Like [#await], for a request that holds memory and so must not wait.
    void rejectIfLong(ApiCall call) {
        long remainingMs = remainingMs(call);
        if (remainingMs > WAIT_MS_MAX) {
            throw rejection(remainingMs);
        }
    }

    private long remainingMs(ApiCall call) {
        var throttle = byUser.get(call.caller().principalName());
        return throttle != null && throttle.isFor(call.cluster().image().quotas())
                ? throttle.endMs() - clock.monotonicMs()
                : 0;
    }

    private static ApiException rejection(long remainingMs) {
        long seconds = Math.ceilDiv(remainingMs, 1_000);
        return ApiException.tooManyRequests(
                "A quota of the user or of the client id %s is exceeded, so no record is stored. Try again in %s s, or see 'moldau quotas explain'."
                        .formatted(Caller.PRODUCE_CLIENT_ID, seconds),
                seconds);
    }
}
