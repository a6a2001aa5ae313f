package io.moldau.broker.records.validation;

import io.moldau.broker.records.schema.PayloadCheck;
import io.moldau.broker.records.schema.PayloadChecks;
import io.moldau.broker.validation.rule.RecordCheck;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Creates a node's [RecordValidator]s, which read the registry from the metadata and share the
/// parsed schemas. Thread-safe.
@NullMarked
public final class RegistryChecks {
    /// Null until a schema is parsed.
    private @Nullable PayloadChecks payloads;

    public RecordCheck newCheck(ValidationRule rule, SchemasImage registry) {
        return new RecordValidator(rule, (context, id) -> find(registry, context, id));
    }

    private SchemaCatalog.@Nullable Entry find(SchemasImage registry, String context, Object id) {
        var prefix = context.equals(".") ? Contexts.DEFAULT : ":" + context + ":";
        var ids =
                id instanceof UUID guid
                        ? registry.idsByGuid().get(guid).stream()
                                .filter(each -> each.context().equals(prefix))
                                .toList()
                        : List.of(new SchemaId(prefix, (Integer) id));
        var schema = ids.isEmpty() ? null : registry.schemas().get(ids.getFirst());
        return schema == null ? null : new Found(registry, schema, ids);
    }

    private synchronized PayloadChecks payloads() {
        if (payloads == null) {
            payloads = new PayloadChecks();
        }
        return payloads;
    }

    private final class Found implements SchemaCatalog.Entry {
        private final SchemasImage registry;
        private final StoredSchema schema;

        /// After an import, several ids can have one GUID.
        private final List<SchemaId> ids;

        Found(SchemasImage registry, StoredSchema schema, List<SchemaId> ids) {
            this.registry = registry;
            this.schema = schema;
            this.ids = ids;
        }

        @Override
        public boolean isIn(String name) {
            return isLiveIn(registry.resolveAlias(name))
                    || registry.associatedWith(name).anyMatch(this::isLiveIn);
        }

        private boolean isLiveIn(String subject) {
            for (var id : ids) {
                if (registry.isLiveIn(subject, id)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public PayloadCheck check() {
            return payloads().of(schema, registry);
        }
    }
}
