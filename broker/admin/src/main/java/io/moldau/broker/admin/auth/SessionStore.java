package io.moldau.broker.admin.auth;

import io.moldau.env.Clock;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The sessions of this node. Like a Kafka connection, a session ends when the node stops.
/// Thread-safe.
final class SessionStore {
    private static final int SESSIONS_MAX = 10_000;
    private static final int SESSIONS_PER_PRINCIPAL_MAX = 50;

    private final SecureRandom random = new SecureRandom();
    private final Clock clock;

    /// By id, oldest first.
    private final LinkedHashMap<String, Entry> sessions = new LinkedHashMap<>();

    /// @param id the secret in the cookie
    /// @param listener the listener that verified the credentials
    /// @param expiresAtMs the end as a timestamp, which also passes while the machine is suspended
    /// @param deadlineMs the end on the monotonic clock, which a change of the time cannot postpone
    /// @param isCurrent false once the credentials that created the session have changed
    record Entry(
            String id,
            KafkaPrincipal principal,
            String listener,
            long expiresAtMs,
            long deadlineMs,
            BooleanSupplier isCurrent) {}

    SessionStore(Clock clock) {
        this.clock = clock;
    }

    /// Creates a session. At a limit, the oldest one ends.
    synchronized Entry create(
            KafkaPrincipal principal, String listener, long lifetimeMs, BooleanSupplier isCurrent) {
        sessions.values().removeIf(session -> !isValid(session));
        var own =
                sessions.values().stream()
                        .filter(session -> session.principal().equals(principal))
                        .toList();
        if (own.size() >= SESSIONS_PER_PRINCIPAL_MAX) {
            sessions.remove(own.getFirst().id());
        } else if (sessions.size() >= SESSIONS_MAX) {
            sessions.pollFirstEntry();
        }
        var id = new byte[32];
        random.nextBytes(id);
        var session =
                new Entry(
                        HexFormat.of().formatHex(id),
                        principal,
                        listener,
                        clock.wallMs() + lifetimeMs,
                        clock.monotonicMs() + lifetimeMs,
                        isCurrent);
        sessions.put(session.id(), session);
        return session;
    }

    synchronized Optional<Entry> find(String id) {
        return Optional.ofNullable(sessions.get(id)).filter(this::isValid);
    }

    synchronized void remove(String id) {
        sessions.remove(id);
    }

    private boolean isValid(Entry session) {
        return clock.wallMs() < session.expiresAtMs()
                && clock.monotonicMs() - session.deadlineMs() < 0
                && session.isCurrent().getAsBoolean();
    }
}
