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

/// What one listener asks of new clients, by the settings that hold at the moment. Who is connected
/// stays so until it has to log in again.
public final class LiveSecurity implements Supplier<ListenerSecurity>, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LiveSecurity.class);

    private final ListenerSpec listener;
    private final ScramUsers users;
    private final DelegationTokens tokens;
    private final Clock clock;
    private volatile @Nullable Made serving;

    /// Made to see whether it can be, and perhaps taken next.
    private @Nullable Made tried;

    private boolean closed;

    private record Made(Map<String, Object> settings, ListenerSecurity security) {}

    /// @param users those of SCRAM that the cluster keeps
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
            throw new IllegalStateException("nobody has said what " + listener.name() + " asks");
        }
        return now.security();
    }

    /// The certificates that new clients are shown, if any.
    Optional<ListenerTls> tls() {
        return Optional.ofNullable(serving).flatMap(now -> now.security().tls());
    }

    /// Why nobody could come in with these settings; empty if somebody can.
    public synchronized Optional<String> refusal(BrokerConfig config) {
        try {
            var next = made(config).security().tls();
            return tls().flatMap(current -> next.flatMap(current::rejectionOf));
        } catch (InvalidSettingException unfit) {
            return Optional.of(unfit.getMessage());
        }
    }

    /// Goes by these settings from now on. Where nobody could come in with them, those from before
    /// go on holding, and the log says why.
    ///
    /// @throws InvalidSettingException there are none from before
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
                        .log("changed settings hold for new connections");
            }
        } catch (InvalidSettingException unfit) {
            if (before == null) {
                throw unfit;
            }
            LOGGER.atError()
                    .addKeyValue("listener", listener.name())
                    .addKeyValue("reason", unfit.getMessage())
                    .log("changed settings cannot be used, those from before go on holding");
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
