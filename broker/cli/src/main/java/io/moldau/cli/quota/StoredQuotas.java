package io.moldau.cli.quota;

import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.broker.quota.value.QuotaValues;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The quotas of a cluster, in the order of their entities.
@NullMarked
record StoredQuotas(List<Quota> all) {
    record Quota(QuotaEntity entity, QuotaKey key, double value) {
        String limit() {
            return QuotaValues.format(key, value) + QuotaValues.unit(key);
        }
    }

    static StoredQuotas read(Admin admin) throws ExecutionException, InterruptedException {
        var quotas = new ArrayList<Quota>();
        var described = admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get();
        described.forEach((entity, values) ->
                values.forEach((name, value) ->
                        quotas.add(
                                new Quota(
                                        QuotaEntities.of(entity), QuotaValues.key(name), value))));
        quotas.sort(
                Comparator.comparing(Quota::entity, QuotaEntities.ORDER).thenComparing(Quota::key));
        return new StoredQuotas(quotas);
    }

    /// Returns the quotas of exactly this entity.
    List<Quota> of(QuotaEntity entity) {
        return all.stream().filter(quota -> isSame(quota.entity(), entity)).toList();
    }

    /// Returns the quotas of the entities that have all components of `filter`.
    List<Quota> containing(QuotaEntity filter) {
        if (filter.ip() != null) {
            return of(filter);
        }
        return all.stream()
                .filter(quota -> matches(filter.user(), quota.entity().user()))
                .filter(quota -> matches(filter.clientId(), quota.entity().clientId()))
                .toList();
    }

    private static boolean matches(@Nullable Name filter, @Nullable Name name) {
        return filter == null || filter.equals(name);
    }

    private static boolean isSame(QuotaEntity one, QuotaEntity other) {
        var address = QuotaEntities.addressOf(one);
        return address.isPresent()
                ? address.equals(QuotaEntities.addressOf(other))
                : one.equals(other);
    }
}
