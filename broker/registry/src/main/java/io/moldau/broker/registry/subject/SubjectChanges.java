package io.moldau.broker.registry.subject;

import com.google.protobuf.MessageLite;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.proto.registry.DeleteVersions;
import io.moldau.proto.registry.Mode;
import io.moldau.proto.registry.Settings;
import io.moldau.proto.registry.SubjectChange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Deletes versions, and reads and changes settings, for one request.
///
/// @param subject or a context, for its settings. Only a deletion follows an alias.
@NullMarked
public record SubjectChanges(SchemaStore store, Access access, String subject) {
    private static final String DELETE = "DeleteSchemas";
    private static final String ALTER = "AlterSchemaSettings";

    /// Returns the numbers of the deleted versions.
    public List<Integer> deleteSubject(boolean isPermanent) {
        return resolved().deleteAll(isPermanent);
    }

    public int deleteVersion(int number, boolean isPermanent) {
        return resolved().deleteOne(number, isPermanent);
    }

    private SubjectChanges resolved() {
        return new SubjectChanges(
                store,
                access,
                access.resolve(AclOperation.DELETE, subject, store::current, DELETE));
    }

    private List<Integer> deleteAll(boolean isPermanent) {
        return store.changing(
                subject,
                registry -> {
                    var all = SchemaReader.existing(registry, subject, true);
                    var live = registry.subject(subject).versions(false);
                    if (isPermanent && !live.isEmpty()) {
                        throw RegistryError.SUBJECT_NOT_SOFT_DELETED.with(
                                "Subject '%s' must be soft deleted before it can be deleted permanently."
                                        .formatted(subject));
                    }
                    if (!isPermanent && live.isEmpty()) {
                        throw RegistryError.SUBJECT_SOFT_DELETED.with(
                                "Subject '%s' is soft deleted already. Add permanent=true to delete it permanently."
                                        .formatted(subject));
                    }
                    return delete(registry, isPermanent ? all : live, isPermanent, isPermanent);
                });
    }

    private int deleteOne(int number, boolean isPermanent) {
        return store.changing(
                subject,
                registry -> {
                    var found =
                            SchemaReader.find(
                                    registry,
                                    subject,
                                    number,
                                    number != SchemaRequest.LATEST || isPermanent);
                    if (isPermanent && !found.version().deleted()) {
                        throw RegistryError.VERSION_NOT_SOFT_DELETED.with(
                                "Soft delete %s before you delete it permanently."
                                        .formatted(found.name()));
                    }
                    if (!isPermanent && found.version().deleted()) {
                        throw RegistryError.VERSION_SOFT_DELETED.with(
                                "Add permanent=true to delete %s permanently. It is soft deleted already."
                                        .formatted(found.name()));
                    }
                    boolean isLast =
                            isPermanent && registry.subject(subject).versions().size() == 1;
                    return delete(registry, List.of(found.version()), isPermanent, isLast)
                            .getFirst();
                });
    }

    private List<Integer> delete(
            SchemasImage registry,
            List<Version> versions,
            boolean isPermanent,
            boolean clearsSettings) {
        requireWritable(registry, subject);
        var numbers = versions.stream().map(Version::number).toList();
        var delete =
                DeleteVersions.newBuilder()
                        .addAllNumbers(numbers)
                        .setPermanent(isPermanent)
                        .setClearsSettings(clearsSettings);
        var _ = submit(registry, delete.build());
        return numbers;
    }

    /// Does not follow an alias. The caller checks the permission.
    Outcome submit(SchemasImage registry, DeleteVersions delete) {
        return store.submit(
                registry,
                SubjectChange.newBuilder().setSubject(subject).setDelete(delete),
                access,
                DELETE,
                Map.of("versions", delete.getNumbersList(), "permanent", delete.getPermanent()));
    }

    /// Every user may read the settings of a context, which apply to all its subjects.
    ///
    /// @param isEffective false for only those that the subject has itself
    public Settings settings(boolean isEffective) {
        if (!Contexts.isContext(subject)) {
            access.requireDescribe(subject);
        }
        var registry = store.current();
        return isEffective
                ? registry.effectiveSettings(subject)
                : registry.subject(subject).settings();
    }

    /// Changes the settings other than the mode. Returns the former settings.
    public Settings alterConfig(UnaryOperator<Settings.Builder> edit) {
        return alter(edit, registry -> requireWritable(registry, subject));
    }

    /// @param mode null to remove it
    /// @param isForced whether IMPORT may begin although there are schemas
    public Settings alterMode(@Nullable Mode mode, boolean isForced) {
        return alter(
                settings -> mode == null ? settings.clearMode() : settings.setMode(mode),
                registry -> {
                    if (mode == Mode.IMPORT
                            && !isForced
                            && registry.effectiveSettings(subject).getMode() != Mode.IMPORT
                            && affected(registry).anyMatch(each -> each.latest() != null)) {
                        throw RegistryError.NOT_PERMITTED.with(
                                "There are schemas already, so the mode IMPORT needs force=true.");
                    }
                });
    }

    /// Removes the modes of a context's subjects, one after another.
    public void clearModesOfSubjects() {
        access.require(AclOperation.ALTER_CONFIGS, subject, ALTER);
        var names =
                affected(store.current())
                        .filter(each -> each.settings().hasMode() && !each.name().equals(subject))
                        .map(SubjectImage::name)
                        .sorted()
                        .toList();
        if (access.describable(names, name -> name).size() < names.size()) {
            // The usual denial would reveal the subject.
            throw ApiException.of(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "A subject whose topic you may not describe has a mode, so nothing was changed.");
        }
        names.forEach(name -> access.require(AclOperation.ALTER_CONFIGS, name, ALTER));
        for (var name : names) {
            var _ = new SubjectChanges(store, access, name).alterMode(null, false);
        }
    }

    /// Returns the subjects to which the settings of this one apply.
    private Stream<SubjectImage> affected(SchemasImage registry) {
        return Contexts.isContext(subject)
                ? registry.subjects().values().stream()
                        .filter(each ->
                                subject.equals(Contexts.ROOT)
                                        || Contexts.of(each.name()).equals(subject))
                : Stream.of(registry.subject(subject));
    }

    /// Checks new settings of this subject.
    void checkSettings(Settings before, Settings after) {
        Contracts.checkSize(after);
        if (!after.getAlias().isEmpty() && !after.getAlias().equals(before.getAlias())) {
            // Whoever uses the alias acts on its target.
            access.requireDescribe(Contexts.qualify(Contexts.of(subject), after.getAlias()));
            access.requireNewAlias(subject, ALTER);
        }
    }

    private Settings alter(UnaryOperator<Settings.Builder> edit, Consumer<SchemasImage> check) {
        access.require(AclOperation.ALTER_CONFIGS, subject, ALTER);
        return store.changing(
                subject,
                registry -> {
                    check.accept(registry);
                    var before = registry.subject(subject).settings();
                    var after = edit.apply(before.toBuilder()).build();
                    if (!after.equals(before)) {
                        checkSettings(before, after);
                        var details = new TreeMap<String, String>();
                        // Metadata may be sensitive.
                        after.getAllFields()
                                .forEach((field, value) ->
                                        details.put(
                                                field.getName(),
                                                value instanceof MessageLite
                                                        ? "set"
                                                        : value.toString()));
                        var _ =
                                store.submit(
                                        registry,
                                        SubjectChange.newBuilder()
                                                .setSubject(subject)
                                                .setSettings(after),
                                        access,
                                        ALTER,
                                        details);
                    }
                    return before;
                });
    }

    static void requireWritable(SchemasImage registry, String subject) {
        var mode = registry.effectiveSettings(subject).getMode();
        if (mode == Mode.READONLY || mode == Mode.READONLY_OVERRIDE) {
            throw RegistryError.NOT_PERMITTED.with(
                    "%s is in read-only mode. Change its mode first."
                            .formatted(
                                    Contexts.isContext(subject)
                                            ? subject.isEmpty()
                                                    ? "The registry"
                                                    : "The context " + Contexts.name(subject)
                                            : "Subject " + subject));
        }
    }
}
