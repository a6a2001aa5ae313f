package io.moldau.broker.audit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.jspecify.annotations.Nullable;

/// Describes changes of settings and quotas. Their handlers return one result per item, in the
/// order of the request.
final class ConfigEvents {
    private ConfigEvents() {}

    static List<AuditEvent> replace(
            AlterConfigsRequestData request, AlterConfigsResponseData response) {
        var events = new ArrayList<AuditEvent>();
        var results = response.responses().iterator();
        for (var resource : request.resources()) {
            var type = ConfigResource.Type.forId(resource.resourceType());
            var event =
                    AuditEvent.of(type.name(), resource.resourceName(), results.next().errorCode());
            var configs = new RedactedConfigs(type, event.result());
            resource.configs()
                    .forEach(config -> configs.add(config.name(), OpType.SET, config.value()));
            events.add(configs.addTo(event).validateOnly(request.validateOnly()));
        }
        return events;
    }

    static List<AuditEvent> alter(
            IncrementalAlterConfigsRequestData request,
            IncrementalAlterConfigsResponseData response) {
        var events = new ArrayList<AuditEvent>();
        var results = response.responses().iterator();
        for (var resource : request.resources()) {
            var type = ConfigResource.Type.forId(resource.resourceType());
            var event =
                    AuditEvent.of(type.name(), resource.resourceName(), results.next().errorCode());
            var configs = new RedactedConfigs(type, event.result());
            for (var config : resource.configs()) {
                configs.add(config.name(), OpType.forId(config.configOperation()), config.value());
            }
            events.add(configs.addTo(event).validateOnly(request.validateOnly()));
        }
        return events;
    }

    static List<AuditEvent> alterQuotas(
            AlterClientQuotasRequestData request, AlterClientQuotasResponseData response) {
        var events = new ArrayList<AuditEvent>();
        var results = response.entries().iterator();
        for (var entry : request.entries()) {
            var entity = new LinkedHashMap<String, @Nullable String>();
            entry.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
            var quotas = new LinkedHashMap<String, @Nullable Double>();
            entry.ops().forEach(op -> quotas.put(op.key(), op.remove() ? null : op.value()));
            events.add(
                    AuditEvent.of("QUOTA", null, results.next().errorCode())
                            .with("entity", entity)
                            .withEntries("quotas", quotas)
                            .validateOnly(request.validateOnly()));
        }
        return events;
    }
}
