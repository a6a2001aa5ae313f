package io.moldau.broker.quota;

import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the quota that applies to a client, in the order of [QuotaEntities#matching].
final class QuotaResolver {
    static final QuotaResolver NONE = new QuotaResolver(Map.of());

    private final Map<QuotaEntity, ? extends Map<QuotaKey, Double>> quotas;
    private final Map<InetAddress, Double> byAddress = new HashMap<>();

    /// A quota and the clients that share it. Equal scopes use the same `RateLimit`.
    ///
    /// @param owner the [ClientKey] or the IP address that the quota is tracked for
    record Scope(QuotaKey key, double perSecond, Object owner) {}

    /// The clients with the given user and client id. A null component matches any value.
    record ClientKey(@Nullable String user, @Nullable String clientId) {}

    QuotaResolver(Map<QuotaEntity, ? extends Map<QuotaKey, Double>> quotas) {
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

    @Nullable Scope find(QuotaKey key, String user, String clientId) {
        for (var entity : QuotaEntities.matching(user, clientId)) {
            var owner =
                    new ClientKey(
                            entity.user() == null ? null : user,
                            entity.clientId() == null ? null : clientId);
            var scope = scopeOf(key, entity, owner);
            if (scope != null) {
                return scope;
            }
        }
        return null;
    }

    private @Nullable Scope scopeOf(QuotaKey key, QuotaEntity entity, Object owner) {
        var values = quotas.get(entity);
        var rate = values == null ? null : values.get(key);
        return rate == null ? null : new Scope(key, rate, owner);
    }

    /// Returns the `connection_creation_rate` of an IP address, or null if it has none.
    @Nullable Scope find(InetAddress address) {
        var rate = byAddress.get(address);
        return rate == null
                ? scopeOf(
                        QuotaKey.CONNECTION_CREATION_RATE, QuotaEntity.ofIp(Name.DEFAULT), address)
                : new Scope(QuotaKey.CONNECTION_CREATION_RATE, rate, address);
    }
}
