package io.moldau.broker.security;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.env.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The current [ListenerSecurity] of one listener, which is replaced when the configuration
/// changes. A change applies to new connections, and to existing ones when they re-authenticate.
public final class LiveSecurity implements Supplier<ListenerSecurity>, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LiveSecurity.class);

    private final ListenerSpec listener;
    private final ScramUsers users;
    private final DelegationTokens tokens;
    private final Clock clock;
    private volatile @Nullable Made serving;

    /// The instance that was created to validate a configuration. It is reused if that
    /// configuration is applied next.
    private @Nullable Made tried;

    private boolean closed;

    private record Made(Map<String, Object> settings, ListenerSecurity security) {}

    /// @param users the cluster's SCRAM users
    public LiveSecurity(
            ListenerSpec listener, ScramUsers users, DelegationTokens tokens, Clock clock) {
        this.listener = listener;
        this.users = users;
        this.tokens = tokens;
        this.clock = clock;
    }

    @Override
    public ListenerSecurity get() {
        var now = serving;
        if (now == null) {
            throw new IllegalStateException("listener " + listener.name() + " has not been configured");
        }
        return now.security();
    }

    /// Returns the TLS configuration for new connections, if the listener has one.
    Optional<ListenerTls> tls() {
        return Optional.ofNullable(serving).flatMap(now -> now.security().tls());
    }

    /// Returns why the listener cannot use this configuration; empty if it can.
    public synchronized Optional<String> refusal(BrokerConfig config) {
        try {
            var next = made(config).security().tls();
            return tls().flatMap(current -> next.flatMap(current::rejectionOf));
        } catch (InvalidSettingException unfit) {
            return Optional.of(unfit.getMessage());
        }
    }

    /// Applies the configuration. If it is invalid, the error is logged and the previous
    /// configuration stays in effect.
    ///
    /// @throws InvalidSettingException if the configuration is invalid and there is no previous one
    public synchronized void take(BrokerConfig config) {
        if (closed) {
            return;
        }
        var before = serving;
        try {
            var next = made(config);
            serving = next;
            if (next.equals(tried)) {
                tried = null;
            }
            if (before != null && !before.equals(next)) {
                before.security().closeExcept(next.security());
                LOGGER.atInfo()
                        .addKeyValue("listener", listener.name())
                        .log("applied changed security settings to new connections");
            }
        } catch (InvalidSettingException unfit) {
            if (before == null) {
                throw unfit;
            }
            LOGGER.atError()
                    .addKeyValue("listener", listener.name())
                    .addKeyValue("reason", unfit.getMessage())
                    .log("failed to apply changed security settings; keeping the previous ones");
        }
    }

    private synchronized Made made(BrokerConfig config) {
        var settings = config.securityOf(listener);
        for (var known : new Made[] {serving, tried}) {
            if (known != null && known.settings().equals(settings)) {
                return known;
            }
        }
        if (closed) {
            throw new InvalidSettingException("The broker is shutting down.");
        }
        discardTried();
        var security = ListenerSecurity.of(listener, config, users, tokens, clock, current());
        tried = new Made(settings, security.replacedBy(this));
        return tried;
    }

    private ListenerSecurity current() {
        var now = serving;
        return now == null ? ListenerSecurity.none(listener.name()) : now.security();
    }

    private void discardTried() {
        if (tried != null) {
            tried.security().closeExcept(current());
            tried = null;
        }
    }

    /// Closes the listener's plug-ins.
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            discardTried();
            current().closeExcept(ListenerSecurity.none(listener.name()));
        }
    }
}
