package io.moldau.broker.access;

import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.AuthorizationResult;
import io.moldau.env.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The most recent authorization denials, with one entry for each distinct [AuthorizationRequest].
/// A new entry is logged, subject to a rate limit, because clients can produce any number of
/// distinct denials.
///
/// Thread-safe.
public final class RecentDenials {
    private static final Logger LOGGER = LoggerFactory.getLogger(RecentDenials.class);
    private static final int ENTRIES_MAX = 200;
    private static final int LOGGED_PER_MINUTE_MAX = 30;
    private static final long MINUTE_MS = 60_000;

    private final Clock clock;

    /// In access order: the least recently denied entry comes first.
    private final Map<AuthorizationRequest, AuthorizationDenial> denials =
            new LinkedHashMap<>(16, 0.75f, true);

    private long minuteStartMs = Long.MIN_VALUE;
    private int loggedThisMinute;

    public RecentDenials(Clock clock) {
        this.clock = clock;
    }

    public void add(
            AuthorizationRequest request,
            AuthorizationResult result,
            ApiKeys apiKey,
            String clientId) {
        if (recordDenial(request, result, apiKey, clientId)) {
            LOGGER.atWarn()
                    .addKeyValue("principal", request.principal())
                    .addKeyValue("host", request.host())
                    .addKeyValue("clientId", clientId)
                    .addKeyValue("request", apiKey.name)
                    .addKeyValue("operation", request.operation())
                    .addKeyValue("resource", request.resource().type())
                    .addKeyValue("name", request.resource().name())
                    .addKeyValue("reason", result.reason())
                    .log("access denied");
        }
    }

    /// Records the denial and returns true if it should be logged.
    private synchronized boolean recordDenial(
            AuthorizationRequest request,
            AuthorizationResult result,
            ApiKeys apiKey,
            String clientId) {
        long nowMs = clock.wallMs();
        var existing = denials.get(request);
        if (existing != null) {
            denials.put(request, existing.withAttempt(apiKey, clientId, nowMs));
            return false;
        }
        denials.put(
                request,
                new AuthorizationDenial(request, result, apiKey, clientId, 1, nowMs, nowMs));
        if (denials.size() > ENTRIES_MAX) {
            denials.remove(denials.keySet().iterator().next());
        }
        long monotonicMs = clock.monotonicMs();
        if (monotonicMs - minuteStartMs >= MINUTE_MS || minuteStartMs == Long.MIN_VALUE) {
            minuteStartMs = monotonicMs;
            loggedThisMinute = 0;
        }
        return ++loggedThisMinute <= LOGGED_PER_MINUTE_MAX;
    }

    /// Returns the denials, most recent first.
    public synchronized List<AuthorizationDenial> latest() {
        return new ArrayList<>(denials.values()).reversed();
    }
}
