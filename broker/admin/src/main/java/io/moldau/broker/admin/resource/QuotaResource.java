package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.AccessModel.AlterQuotaRequest;
import io.moldau.broker.admin.model.AccessModel.Quota;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.metadata.QuotaEntity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;

/// The client quotas.
final class QuotaResource {
    private QuotaResource() {}

    static void register(ApiHandlers handlers) {
        handlers.on(ApiRoutes.QUOTAS, QuotaResource::list);
        handlers.onChange(ApiRoutes.ALTER_QUOTA, QuotaResource::alter);
    }

    private static Page<Quota> list(ApiCall call, PageQuery query) {
        var quotas = new ArrayList<Quota>();
        call.image()
                .quotas()
                .forEach((entity, limits) -> {
                    var values = new TreeMap<String, Double>();
                    limits.forEach((key, value) -> values.put(key.toString(), value));
                    quotas.add(
                            new Quota(
                                    QuotaEntities.toJson(entity.user()),
                                    QuotaEntities.toJson(entity.clientId()),
                                    QuotaEntities.toJson(entity.ip()),
                                    values));
                });
        var byName = Comparator.nullsLast(Comparator.<String>naturalOrder());
        return Pages.of(
                Quota.class,
                quotas,
                query,
                Comparator.comparing(Quota::user, byName)
                        .thenComparing(Quota::clientId, byName)
                        .thenComparing(Quota::ip, byName));
    }

    private static void alter(ApiCall call, AlterQuotaRequest request) {
        var entity =
                new QuotaEntity(
                        QuotaEntities.fromJson(request.user()),
                        QuotaEntities.fromJson(request.clientId()),
                        QuotaEntities.fromJson(request.ip()));
        if (!request.set().isEmpty()) {
            ApiException.rejectInvalid(QuotaEntities.spellingProblem(entity));
        }
        var entry = new EntryData();
        QuotaEntities.toKafka(entity)
                .entries()
                .forEach((type, name) ->
                        entry.entity()
                                .add(new EntityData().setEntityType(type).setEntityName(name)));
        request.set()
                .forEach((key, value) -> entry.ops().add(new OpData().setKey(key).setValue(value)));
        request.reset().forEach(key -> entry.ops().add(new OpData().setKey(key).setRemove(true)));
        var alter = new AlterClientQuotasRequestData().setEntries(List.of(entry));
        var result = call.send(alter, 1, AlterClientQuotasResponseData.class).entries().getFirst();
        ApiException.check(result.errorCode(), result.errorMessage());
    }
}
