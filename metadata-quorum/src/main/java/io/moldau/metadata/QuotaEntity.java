package io.moldau.metadata;

import org.jspecify.annotations.Nullable;

/// The entity to which a quota applies: a user, a client ID, a combination of both, or an IP
/// address.
///
/// @param user null if the entity has no user component
/// @param clientId null if the entity has no client ID component
/// @param ip null unless this is an IP entity, in which case the other components must be null
public record QuotaEntity(@Nullable Name user, @Nullable Name clientId, @Nullable Name ip) {
    /// The name of one component of an entity.
    ///
    /// @param value null for the default entity, which applies to names without a quota of their
    ///   own
    public record Name(@Nullable String value) {
        public static final Name DEFAULT = new Name(null);

        @Override
        public String toString() {
            return value == null ? "<default>" : value;
        }
    }

    public static QuotaEntity ofUser(Name user) {
        return new QuotaEntity(user, null, null);
    }

    public static QuotaEntity ofClient(Name clientId) {
        return new QuotaEntity(null, clientId, null);
    }

    public static QuotaEntity ofUserAndClient(Name user, Name clientId) {
        return new QuotaEntity(user, clientId, null);
    }

    public static QuotaEntity ofIp(Name ip) {
        return new QuotaEntity(null, null, ip);
    }
}
