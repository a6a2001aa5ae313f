package io.moldau.broker.registry.subject;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.command.RegistryDecisions;
import io.moldau.proto.registry.AddVersion;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.Settings;
import io.moldau.proto.registry.SubjectChange;
import java.util.SequencedMap;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.NullMarked;

/// Throws the errors that the requests of an import would get, and changes nothing. It assumes that
/// the import sets the mode IMPORT, and registers the references of a schema before it.
@NullMarked
public record ImportCheck(SchemaStore store, Access access) {
    private static final String REQUEST = "CheckSchemaImport";

    /// @param referenced the texts of all that the schema refers to, by name, each after those that
    ///   it refers to. Only the ID of a deleted schema depends on them.
    public void checkVersion(
            String subject,
            SchemaRequest request,
            SequencedMap<String, String> referenced,
            boolean reusesDeletedId) {
        requirePermissions(subject);
        access.require(AclOperation.WRITE, subject, REQUEST);
        if (request.id() == null || request.number() == null || request.text().isBlank()) {
            throw RegistryError.INVALID_SCHEMA.with(
                    "Invalid schema. An imported version needs a text, an id from 0 and a number from 1.");
        }
        var registry = store.current();
        requireNoOverride(registry, subject);
        var context = Contexts.of(subject);
        var references =
                request.references().stream()
                        .map(each ->
                                Reference.in(
                                        context,
                                        each.name(),
                                        each.subject(),
                                        each.target().version()))
                        .toList();
        var contract =
                store.supports(FeatureLevel.SCHEMA_CONTEXTS)
                        ? request.contract()
                        : Contracts.withoutEmptyParts(request.contract());
        var schema =
                store.parsing(deadline -> {
                    var candidate =
                            Candidate.of(
                                    request,
                                    context,
                                    references,
                                    registry,
                                    text ->
                                            SchemaFormats.parse(
                                                    request.type(), text, referenced, deadline));
                    if (candidate.hasEdition()) {
                        store.requireEditions();
                    }
                    return candidate.toStored(request, contract, registry);
                });
        store.requireLevel(
                SubjectChange.newBuilder()
                        .setSubject(subject)
                        .setAdd(AddVersion.newBuilder().setSchema(schema.toProto())));
        var conflict = RegistryDecisions.idConflictOf(registry, schema, reusesDeletedId);
        if (conflict != null) {
            throw RegistryError.NOT_PERMITTED.with(conflict);
        }
        if (request.guid() != null && !request.guid().equals(schema.guid())) {
            throw RegistryError.NOT_PERMITTED.with(
                    "The GUID %s belongs to another schema.".formatted(request.guid()));
        }
    }

    /// @param subject or a context
    /// @param added the number of versions that it gets
    /// @param deletes whether versions are soft deleted
    public void checkSubject(String subject, Settings config, int added, boolean deletes) {
        requirePermissions(subject);
        if (deletes) {
            access.require(AclOperation.DELETE, subject, REQUEST);
        }
        var registry = store.current();
        if (added > 0) {
            requireNoOverride(registry, subject);
        } else if (deletes || !config.equals(Settings.getDefaultInstance())) {
            SubjectChanges.requireWritable(registry, subject);
        }
        var existing = registry.subject(subject);
        if ((long) existing.versions().size() + added > SubjectImage.VERSIONS_MAX) {
            throw RegistryError.NOT_PERMITTED.with(
                    "A subject can have %s versions.".formatted(SubjectImage.VERSIONS_MAX));
        }
        new SubjectChanges(store, access, subject).checkSettings(existing.settings(), config);
        store.requireLevel(SubjectChange.newBuilder().setSubject(subject).setSettings(config));
    }

    /// Applies the limits on metadata.
    ///
    /// @param entries the new versions, contexts and subjects without versions
    /// @param chars their texts together
    public void checkLimits(int entries, long chars) {
        access.require(AclOperation.ALTER, SchemasImage.GLOBAL, REQUEST);
        var _ = store.current();
        if (entries > 0) {
            var typical = AddVersion.newBuilder();
            typical.getSchemaBuilder().setText(" ".repeat(Math.clamp(chars / entries, 0, 1 << 20)));
            store.requireRoom(SubjectChange.newBuilder().setAdd(typical), entries);
        }
    }

    private void requirePermissions(String subject) {
        access.require(AclOperation.ALTER, SchemasImage.GLOBAL, REQUEST);
        access.require(AclOperation.ALTER_CONFIGS, subject, REQUEST);
    }

    private static void requireNoOverride(SchemasImage registry, String subject) {
        if (registry.effectiveSettings(Contexts.of(subject)).getMode() == Mode.READONLY_OVERRIDE) {
            throw RegistryError.NOT_PERMITTED.with(
                    "The context of %s has the mode READONLY_OVERRIDE. Change its mode first."
                            .formatted(subject));
        }
    }
}
