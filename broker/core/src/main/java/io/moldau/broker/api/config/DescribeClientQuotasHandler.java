package io.moldau.broker.api.config;

import static org.apache.kafka.common.requests.DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT;
import static org.apache.kafka.common.requests.DescribeClientQuotasRequest.MATCH_TYPE_EXACT;
import static org.apache.kafka.common.requests.DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED;

import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/// `DescribeClientQuotas`, API key 48, versions 0–1.
///
/// Returns the quotas of users, client ids and IP addresses (KIP-546). Each filter component
/// matches one entity type: an exact name, the default entity, or either. A strict filter excludes
/// entities that have additional types.
///
/// - v1: flexible versions
public record DescribeClientQuotasHandler(MetadataAccess metadata)
        implements RequestHandler<
                DescribeClientQuotasRequestData, DescribeClientQuotasResponseData> {
    private static final List<String> TYPES =
            List.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP);

    @Override
    public CompletableFuture<DescribeClientQuotasResponseData> handle(
            RequestContext context, DescribeClientQuotasRequestData request) {
        check(request.components());
        var entries = new ArrayList<EntryData>();
        metadata.image()
                .quotas()
                .forEach((entity, values) -> {
                    if (matches(entity, request)) {
                        entries.add(entry(entity, values));
                    }
                });
        return CompletableFuture.completedFuture(
                new DescribeClientQuotasResponseData().setEntries(entries));
    }

    private static void check(List<ComponentData> components) {
        var types = new HashSet<String>();
        for (var component : components) {
            var type = component.entityType();
            if (type.isEmpty()) {
                throw new InvalidRequestException("A filter component has an empty entity type.");
            }
            if (!ClientQuotaEntity.isValidEntityType(type)) {
                throw new UnsupportedVersionException(
                        "Unsupported quota entity type '%s'; the supported types are user, client-id and ip."
                                .formatted(type));
            }
            if (!types.add(type)) {
                throw new InvalidRequestException(
                        "The filter contains the entity type %s more than once.".formatted(type));
            }
            checkMatch(component);
        }
        if (types.contains(ClientQuotaEntity.IP) && types.size() > 1) {
            throw new InvalidRequestException(
                    "The entity type ip cannot be combined with user or client-id.");
        }
    }

    private static void checkMatch(ComponentData component) {
        boolean isValid =
                switch (component.matchType()) {
                    case MATCH_TYPE_EXACT -> component.match() != null;
                    case MATCH_TYPE_DEFAULT, MATCH_TYPE_SPECIFIED -> component.match() == null;
                    default -> false;
                };
        if (!isValid) {
            throw new InvalidRequestException(
                    "Invalid combination of match type %s and name %s."
                            .formatted(component.matchType(), component.match()));
        }
    }

    private static boolean matches(QuotaEntity entity, DescribeClientQuotasRequestData request) {
        for (var component : request.components()) {
            var name = QuotaEntityBuilder.name(entity, component.entityType());
            if (name == null
                    || (component.matchType() != MATCH_TYPE_SPECIFIED
                            && !name.equals(new QuotaEntity.Name(component.match())))) {
                return false;
            }
        }
        return !request.strict()
                || request.components().size()
                        == TYPES.stream()
                                .filter(type -> QuotaEntityBuilder.name(entity, type) != null)
                                .count();
    }

    private static EntryData entry(QuotaEntity entity, Map<QuotaKey, Double> values) {
        var entry = new EntryData();
        for (var type : TYPES) {
            var name = QuotaEntityBuilder.name(entity, type);
            if (name != null) {
                entry.entity()
                        .add(new EntityData().setEntityType(type).setEntityName(name.value()));
            }
        }
        values.forEach((key, value) ->
                entry.values().add(new ValueData().setKey(key.toString()).setValue(value)));
        return entry;
    }

    @Override
    public DescribeClientQuotasResponseData errorResponse(
            DescribeClientQuotasRequestData request, Errors error, String message) {
        return new DescribeClientQuotasResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message)
                .setEntries(null);
    }
}
