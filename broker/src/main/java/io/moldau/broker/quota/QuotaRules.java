package io.moldau.broker.quota;

import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the quota that applies to a client. For each quota type, the first configured entity wins,
/// in Kafka's order of precedence: the named user, the default user, and then the client id alone.
/// For a user, the named client id precedes the default client id, which precedes the user alone.
final class QuotaRules {
    static final QuotaRules NONE = new QuotaRules(Map.of());

    private final Map<QuotaEntity, ? extends Map<QuotaKey, Double>> quotas;
    private final Map<InetAddress, Double> byAddress = new HashMap<>();

    /// A quota and the clients that share it. Equal scopes use the same [RateLimit].
    ///
    /// @param who the [Clients] or the IP address that the quota is tracked for
    record Share(QuotaKey key, double perSecond, Object who) {}

    /// The clients with the given user and client id. A null component matches any value.
    private record Clients(@Nullable String user, @Nullable String clientId) {}

    QuotaRules(Map<QuotaEntity, ? extends Map<QuotaKey, Double>> quotas) {
        this.quotas = quotas;
        quotas.forEach((entity, values) -> {
            var rate = values.get(QuotaKey.CONNECTION_CREATION_RATE);
            if (rate != null && entity.ip() != null && entity.ip().value() != null) {
                byAddress.put(InetAddress.ofLiteral(entity.ip().value()), rate);
            }
        });
    }

    boolean isEmpty() {
        return quotas.isEmpty();
    }

    @Nullable Share find(QuotaKey key, String user, String clientId) {
        var userName = new Name(user);
        var clientName = new Name(clientId);
        var both = new Clients(user, clientId);
        var allOfUser = new Clients(user, null);
        var share = share(key, QuotaEntity.ofClientOfUser(userName, clientName), both);
        share = or(share, key, QuotaEntity.ofClientOfUser(userName, Name.DEFAULT), both);
        share = or(share, key, QuotaEntity.ofUser(userName), allOfUser);
        share = or(share, key, QuotaEntity.ofClientOfUser(Name.DEFAULT, clientName), both);
        share = or(share, key, QuotaEntity.ofClientOfUser(Name.DEFAULT, Name.DEFAULT), both);
        share = or(share, key, QuotaEntity.ofUser(Name.DEFAULT), allOfUser);
        var allWithId = new Clients(null, clientId);
        share = or(share, key, QuotaEntity.ofClient(clientName), allWithId);
        return or(share, key, QuotaEntity.ofClient(Name.DEFAULT), allWithId);
    }

    private @Nullable Share or(
            @Nullable Share found, QuotaKey key, QuotaEntity entity, Clients who) {
        return found == null ? share(key, entity, who) : found;
    }

    private @Nullable Share share(QuotaKey key, QuotaEntity entity, Object who) {
        var values = quotas.get(entity);
        var rate = values == null ? null : values.get(key);
        return rate == null ? null : new Share(key, rate, who);
    }

    /// Returns the `connection_creation_rate` of an IP address, or null if it has none.
    @Nullable Share find(InetAddress address) {
        var rate = byAddress.get(address);
        return rate == null
                ? share(
                        QuotaKey.CONNECTION_CREATION_RATE,
                        QuotaEntity.ofAddress(Name.DEFAULT),
                        address)
                : new Share(QuotaKey.CONNECTION_CREATION_RATE, rate, address);
    }
}
