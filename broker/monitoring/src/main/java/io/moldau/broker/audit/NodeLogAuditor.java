package io.moldau.broker.audit;

import io.moldau.broker.api.Actor;
import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.LoginFailure;
import io.moldau.env.Clock;
import io.moldau.env.RepetitionLimiter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Writes logins and the requests of the admin API to the node's log, with or without an audit log.
public final class NodeLogAuditor implements Auditor {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeLogAuditor.class);

    private final RepetitionLimiter failures = new RepetitionLimiter(Clock.system());

    @Override
    public void onLoginFailed(Actor actor, LoginFailure failure) {
        if (failure.reason() == null) {
            return;
        }
        var host = AuditFormat.host(actor);
        switch (actor.channel()) {
            case KAFKA ->
                    failures.event(
                                    LOGGER,
                                    Level.WARN,
                                    "authentication failed",
                                    host + actor.listener() + failure.reason())
                            .addKeyValue("client", actor.address())
                            .addKeyValue("listener", actor.listener())
                            .addKeyValue("reason", failure.reason())
                            .log();
            case HTTP ->
                    failures.event(LOGGER, Level.WARN, "admin API authentication failed", host)
                            .addKeyValue("client", actor.address())
                            .addKeyValue("reason", failure.reason())
                            .log();
            case NODE -> {} // The port logs its rejections itself.
        }
    }

    @Override
    public void onSessionStarted(Actor actor) {
        LOGGER.atInfo()
                .addKeyValue("principal", actor.principal())
                .addKeyValue("client", actor.address())
                .log("admin session started");
    }

    @Override
    public void onHttpRequestCompleted(Actor actor, String methodAndTarget) {
        LOGGER.atInfo()
                .addKeyValue("principal", AuditFormat.principal(actor))
                .addKeyValue("client", actor.address())
                .addKeyValue("request", methodAndTarget)
                .log("admin request completed");
    }
}
