package io.moldau.broker.security;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The current [ListenerSecurity] of one listener, which is replaced when the configuration
/// changes. A change applies to new connections, and to existing ones when they re-authenticate.
public final class DynamicListenerSecurity implements Supplier<ListenerSecurity>, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DynamicListenerSecurity.class);

    private final ListenerSpec listener;
    private final ScramUsers users;
    private final DelegationTokens tokens;
    private final Clock clock;
    private volatile @Nullable Configured active;

    /// The instance that was created to validate a configuration. It is reused if that
    /// configuration is applied next.
    private @Nullable Configured candidate;

    private boolean closed;

    private record Configured(Map<String, Object> settings, ListenerSecurity security) {}

    /// @param users the cluster's SCRAM users
    public DynamicListenerSecurity(
            ListenerSpec listener, ScramUsers users, DelegationTokens tokens, Clock clock) {
        this.listener = listener;
        this.users = users;
        this.tokens = tokens;
        this.clock = clock;
    }

    @Override
    public ListenerSecurity get() {
        var configured = active;
        if (configured == null) {
            throw new IllegalStateException(
                    "listener " + listener.name() + " has not been configured");
        }
        return configured.security();
    }

    public String name() {
        return listener.name();
    }

    boolean usesTls() {
        return listener.usesTls();
    }

    /// Returns the TLS configuration for new connections, if the listener has one.
    Optional<ListenerTls> tls() {
        return Optional.ofNullable(active).flatMap(configured -> configured.security().tls());
    }

    /// Returns why the listener cannot use this configuration; empty if it can.
    public synchronized Optional<String> validationError(BrokerConfig config) {
        try {
            var next = getOrCreate(config).security().tls();
            return tls().flatMap(current -> next.flatMap(current::rejectionOf));
        } catch (InvalidSettingException invalid) {
            return Optional.of(invalid.getMessage());
        }
    }

    /// Applies the configuration. If it is invalid, the error is logged and the previous
    /// configuration stays in effect.
    ///
    /// @throws InvalidSettingException if the configuration is invalid and there is no previous one
    public synchronized void reconfigure(BrokerConfig config) {
        if (closed) {
            return;
        }
        var previous = active;
        try {
            var next = getOrCreate(config);
            active = next;
            if (next.equals(candidate)) {
                candidate = null;
            }
            if (previous != null && !previous.equals(next)) {
                previous.security().closeExcept(next.security());
                LOGGER.atInfo()
                        .addKeyValue("listener", listener.name())
                        .log("applied changed security settings to new connections");
            }
        } catch (InvalidSettingException invalid) {
            if (previous == null) {
                throw invalid;
            }
            LOGGER.atError()
                    .addKeyValue("listener", listener.name())
                    .addKeyValue("reason", invalid.getMessage())
                    .log("failed to apply changed security settings; keeping the previous ones");
        }
    }

    private synchronized Configured getOrCreate(BrokerConfig config) {
        var settings = config.securityOf(listener);
        for (var existing : new Configured[] {active, candidate}) {
            if (existing != null && existing.settings().equals(settings)) {
                return existing;
            }
        }
        if (closed) {
            throw new InvalidSettingException("The broker is shutting down.");
        }
        discardCandidate();
        var security = ListenerSecurity.of(listener, config, users, tokens, clock, current());
        candidate = new Configured(settings, security.replacedBy(this));
        return candidate;
    }

    private ListenerSecurity current() {
        var configured = active;
        return configured == null ? ListenerSecurity.none(listener.name()) : configured.security();
    }

    private void discardCandidate() {
        if (candidate != null) {
            candidate.security().closeExcept(current());
            candidate = null;
        }
    }

    /// Closes the listener's plug-ins.
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            discardCandidate();
            current().closeExcept(ListenerSecurity.none(listener.name()));
        }
    }
}
