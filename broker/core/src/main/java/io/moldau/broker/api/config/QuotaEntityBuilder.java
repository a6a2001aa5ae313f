package io.moldau.broker.api.config;

import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// Builds a [QuotaEntity] from the protocol's pairs of entity type and name.
final class QuotaEntityBuilder {
    private final Map<String, Name> names = new HashMap<>();

    /// @param name null for the default entity
    /// @throws InvalidRequestException if the type is unknown, or the name is empty
    void add(String type, @Nullable String name) {
        if (!ClientQuotaEntity.isValidEntityType(type)) {
            throw new InvalidRequestException(
                    "Unsupported quota entity type '%s'; the supported types are user, client-id and ip."
                            .formatted(type));
        }
        if (name != null && name.isEmpty()) {
            throw new InvalidRequestException("The %s name must not be empty.".formatted(type));
        }
        names.put(type, name == null ? Name.DEFAULT : new Name(name));
    }

    /// @throws InvalidRequestException if no type was added
    QuotaEntity build() {
        if (names.isEmpty()) {
            throw new InvalidRequestException("The quota entity is empty.");
        }
        return new QuotaEntity(
                names.get(ClientQuotaEntity.USER),
                names.get(ClientQuotaEntity.CLIENT_ID),
                names.get(ClientQuotaEntity.IP));
    }

    /// Returns the entity's name for the type, or null if it has none.
    static @Nullable Name name(QuotaEntity entity, String type) {
        return switch (type) {
            case ClientQuotaEntity.USER -> entity.user();
            case ClientQuotaEntity.CLIENT_ID -> entity.clientId();
            case ClientQuotaEntity.IP -> entity.ip();
            default -> null;
        };
    }
}
