package io.moldau.broker.admin.resource;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.AccessModel.AlterQuotaRequest;
import io.moldau.broker.admin.model.AccessModel.Quota;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.metadata.QuotaEntity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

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
                                    nameOf(entity.user()),
                                    nameOf(entity.clientId()),
                                    nameOf(entity.ip()),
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

    private static @Nullable String nameOf(QuotaEntity.@Nullable Name name) {
        return name == null ? null : Objects.requireNonNullElse(name.value(), "");
    }

    private static void alter(ApiCall call, AlterQuotaRequest request) {
        if (!request.set().isEmpty()) {
            ApiException.rejectInvalid(
                    named(request.user())
                            .flatMap(NameSpelling::userProblem)
                            .or(() ->
                                    named(request.clientId())
                                            .flatMap(id ->
                                                    NameSpelling.blanksProblem("client id", id)))
                            .or(() ->
                                    named(request.ip())
                                            .flatMap(ip ->
                                                    NameSpelling.blanksProblem("IP address", ip))));
        }
        var entry = new EntryData();
        addComponent(entry, ClientQuotaEntity.USER, request.user());
        addComponent(entry, ClientQuotaEntity.CLIENT_ID, request.clientId());
        addComponent(entry, ClientQuotaEntity.IP, request.ip());
        request.set()
                .forEach((key, value) -> entry.ops().add(new OpData().setKey(key).setValue(value)));
        request.reset().forEach(key -> entry.ops().add(new OpData().setKey(key).setRemove(true)));
        var alter = new AlterClientQuotasRequestData().setEntries(List.of(entry));
        var result = call.send(alter, 1, AlterClientQuotasResponseData.class).entries().getFirst();
        ApiException.check(result.errorCode(), result.errorMessage());
    }

    /// An empty name selects the default quota.
    private static Optional<String> named(@Nullable String name) {
        return Optional.ofNullable(name).filter(text -> !text.isEmpty());
    }

    private static void addComponent(EntryData entry, String type, @Nullable String name) {
        if (name != null) {
            var entity = new EntityData().setEntityType(type);
            entry.entity().add(entity.setEntityName(name.isEmpty() ? null : name));
        }
    }
}
