package io.moldau.broker.access;

import io.moldau.env.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The most recent authorization denials, with one entry for each distinct [Question]. A new entry
/// is logged, subject to a rate limit, because clients can produce any number of distinct denials.
///
/// Thread-safe.
public final class Denials {
    private static final Logger LOGGER = LoggerFactory.getLogger(Denials.class);
    private static final int KEPT_MAX = 200;
    private static final int LOGGED_A_MINUTE_MAX = 30;
    private static final long MINUTE_MS = 60_000;

    private final Clock clock;

    /// In access order: the least recently denied entry comes first.
    private final Map<Question, Denial> denials = new LinkedHashMap<>(16, 0.75f, true);

    private long minuteBeganMs = Long.MIN_VALUE;
    private int loggedThisMinute;

    public Denials(Clock clock) {
        this.clock = clock;
    }

    public void add(Question question, Verdict verdict, ApiKeys request, String clientId) {
        if (remember(question, verdict, request, clientId)) {
            LOGGER.atWarn()
                    .addKeyValue("principal", question.principal())
                    .addKeyValue("host", question.host())
                    .addKeyValue("clientId", clientId)
                    .addKeyValue("request", request.name)
                    .addKeyValue("operation", question.operation())
                    .addKeyValue("resource", question.resource().type())
                    .addKeyValue("name", question.resource().name())
                    .addKeyValue("reason", reason(verdict))
                    .log("access denied");
        }
    }

    /// Records the denial and returns true if it should be logged.
    private synchronized boolean remember(
            Question question, Verdict verdict, ApiKeys request, String clientId) {
        long nowMs = clock.wallMs();
        var known = denials.get(question);
        if (known != null) {
            denials.put(question, known.again(request, clientId, nowMs));
            return false;
        }
        denials.put(question, new Denial(question, verdict, request, clientId, 1, nowMs, nowMs));
        if (denials.size() > KEPT_MAX) {
            denials.remove(denials.keySet().iterator().next());
        }
        if (nowMs - minuteBeganMs >= MINUTE_MS || minuteBeganMs == Long.MIN_VALUE) {
            minuteBeganMs = nowMs;
            loggedThisMinute = 0;
        }
        return ++loggedThisMinute <= LOGGED_A_MINUTE_MAX;
    }

    /// Returns a short explanation of the result.
    public static String reason(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Denied(var rule) ->
                    "an ACL denies %s to %s"
                            .formatted(rule.entry().operation(), rule.entry().principal());
            case Verdict.NothingAllows _ -> "no ACL allows the operation";
            case Verdict.NoRules _ -> "the resource has no ACLs";
            case Verdict.ByPlugin(var allows) ->
                    "the authorizer plug-in %s it".formatted(allows ? "allows" : "denies");
            case Verdict.PluginFailed(var failure) -> "the authorizer plug-in failed: " + failure;
            case Verdict.Allowed _, Verdict.SuperUser _ -> "the operation is allowed";
        };
    }

    /// Returns the denials, most recent first.
    public synchronized List<Denial> latest() {
        return new ArrayList<>(denials.values()).reversed();
    }
}
