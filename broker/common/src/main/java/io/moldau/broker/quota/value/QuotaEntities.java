package io.moldau.broker.quota.value;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Converts, names, checks and orders quota entities.
@NullMarked
public final class QuotaEntities {
    private static final Comparator<@Nullable Name> BY_NAME =
            Comparator.nullsLast(
                    Comparator.comparing(
                            Name::value, Comparator.nullsLast(Comparator.naturalOrder())));

    /// Users, then client ids, then addresses; a default follows the names.
    public static final Comparator<QuotaEntity> ORDER =
            Comparator.comparing(QuotaEntity::user, BY_NAME)
                    .thenComparing(QuotaEntity::clientId, BY_NAME)
                    .thenComparing(QuotaEntity::ip, BY_NAME);

    private QuotaEntities() {}

    public static QuotaEntity of(ClientQuotaEntity entity) {
        return new QuotaEntity(
                nameOf(entity, ClientQuotaEntity.USER),
                nameOf(entity, ClientQuotaEntity.CLIENT_ID),
                nameOf(entity, ClientQuotaEntity.IP));
    }

    private static @Nullable Name nameOf(ClientQuotaEntity entity, String type) {
        return entity.entries().containsKey(type) ? new Name(entity.entries().get(type)) : null;
    }

    public static ClientQuotaEntity toKafka(QuotaEntity entity) {
        var names = new LinkedHashMap<String, @Nullable String>();
        put(names, ClientQuotaEntity.USER, entity.user());
        put(names, ClientQuotaEntity.CLIENT_ID, entity.clientId());
        put(names, ClientQuotaEntity.IP, entity.ip());
        return new ClientQuotaEntity(names);
    }

    private static void put(Map<String, @Nullable String> names, String type, @Nullable Name name) {
        if (name != null) {
            names.put(type, name.value());
        }
    }

    /// Returns a name as JSON has it: null if the entity has no such component, and empty for the
    /// default.
    public static @Nullable String toJson(@Nullable Name name) {
        if (name == null) {
            return null;
        }
        return name.value() == null ? "" : name.value();
    }

    /// The inverse of [#toJson].
    public static @Nullable Name fromJson(@Nullable String name) {
        if (name == null) {
            return null;
        }
        return name.isEmpty() ? Name.DEFAULT : new Name(name);
    }

    /// Returns a phrase such as `user billing and client ID <default>`.
    public static String describe(QuotaEntity entity) {
        var parts = new ArrayList<String>();
        if (entity.user() != null) {
            parts.add("user " + entity.user());
        }
        if (entity.clientId() != null) {
            parts.add("client ID " + entity.clientId());
        }
        if (entity.ip() != null) {
            parts.add("IP " + entity.ip());
        }
        return String.join(" and ", parts);
    }

    /// Returns why a quota of this entity would match no client, or empty.
    public static Optional<String> spellingProblem(QuotaEntity entity) {
        if (Stream.of(entity.user(), entity.clientId(), entity.ip())
                .anyMatch(new Name("*")::equals)) {
            return Optional.of(
                    "A quota has no wildcard. Use %s, which applies to each client without a quota of its own."
                            .formatted(Name.DEFAULT));
        }
        return named(entity.user())
                .flatMap(NameSpelling::userProblem)
                .or(() ->
                        named(entity.clientId())
                                .flatMap(id -> NameSpelling.blanksProblem("client id", id)))
                .or(() ->
                        named(entity.ip())
                                .flatMap(ip -> NameSpelling.blanksProblem("IP address", ip)));
    }

    private static Optional<String> named(@Nullable Name name) {
        return Optional.ofNullable(name).map(Name::value);
    }

    /// Returns the entities that match a client, in Kafka's order of precedence. For each quota
    /// type, the first one that has a quota applies.
    public static List<QuotaEntity> matching(String user, String clientId) {
        var userName = new Name(user);
        var clientName = new Name(clientId);
        return List.of(
                QuotaEntity.ofUserAndClient(userName, clientName),
                QuotaEntity.ofUserAndClient(userName, Name.DEFAULT),
                QuotaEntity.ofUser(userName),
                QuotaEntity.ofUserAndClient(Name.DEFAULT, clientName),
                QuotaEntity.ofUserAndClient(Name.DEFAULT, Name.DEFAULT),
                QuotaEntity.ofUser(Name.DEFAULT),
                QuotaEntity.ofClient(clientName),
                QuotaEntity.ofClient(Name.DEFAULT));
    }

    /// Returns the address that the entity names. An IPv6 address has several spellings.
    ///
    /// @return empty for any other entity, and for a host name, which only Kafka accepts
    public static Optional<InetAddress> addressOf(QuotaEntity entity) {
        try {
            return named(entity.ip()).map(InetAddress::ofLiteral);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
