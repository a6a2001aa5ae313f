package io.moldau.broker.records.validation;

import io.moldau.broker.admin.model.SchemaModel.PartSubjects;
import io.moldau.broker.records.registry.Subjects;
import io.moldau.broker.records.schema.PayloadCheck;
import io.moldau.broker.records.schema.PayloadChecks;
import io.moldau.broker.validation.rule.RecordCheck;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.metadata.schema.SchemaId;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.SubjectImage;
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

    private final boolean hasAuthorizer;

    public RegistryChecks(boolean hasAuthorizer) {
        this.hasAuthorizer = hasAuthorizer;
    }

    public RecordCheck newCheck(ValidationRule rule, SchemasImage registry) {
        return new RecordValidator(rule, new Catalog(registry));
    }

    /// Returns [the subjects][Subjects#ofPart] for `TOPIC-key` or `TOPIC-value` of a context.
    public static PartSubjects subjectsFor(SchemasImage registry, String subject) {
        var own = registry.subject(registry.resolveAlias(subject));
        return Subjects.ofPart(
                own.name(),
                own.latest() != null,
                !own.versions().isEmpty(),
                registry.associatedWith(subject));
    }

    private final class Catalog implements SchemaCatalog {
        private final SchemasImage registry;

        Catalog(SchemasImage registry) {
            this.registry = registry;
        }

        @Override
        public List<String> subjectsFor(String subject) {
            return RegistryChecks.subjectsFor(registry, subject).all();
        }

        @Override
        public boolean isReadableBy(String topic, String subject) {
            return !hasAuthorizer || SubjectImage.topicOf(subject).equals(topic);
        }

        @Override
        public boolean hasId(String subject, int id, String own) {
            return registry.subject(subject).versions().stream()
                    .anyMatch(version -> version.schemaId() == id);
        }

        @Override
        public @Nullable Entry find(String context, Object id) {
            return RegistryChecks.this.find(registry, context, id);
        }
    }

    private SchemaCatalog.@Nullable Entry find(SchemasImage registry, String context, Object id) {
        var ids =
                id instanceof UUID guid
                        ? List.copyOf(registry.idsByGuid().get(guid))
                        : List.of(new SchemaId(context, (Integer) id));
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
        public boolean isIn(String subject) {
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
