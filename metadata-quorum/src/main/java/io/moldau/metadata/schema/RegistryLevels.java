package io.moldau.metadata.schema;

import io.moldau.proto.registry.RegistryChange;
import io.moldau.proto.registry.Schema;
import io.moldau.proto.registry.Settings;
import org.jspecify.annotations.NullMarked;

/// Finds the changes that need the feature level of contexts. Their submitter must not write them
/// below it, because an older node would apply them without the fields that it does not know.
@NullMarked
public final class RegistryLevels {
    private RegistryLevels() {}

    public static boolean needsContexts(RegistryChange change) {
        var subject = change.getSubject();
        var restore = change.getRestore();
        return change.hasDeleteContext()
                || !change.getContext().isEmpty()
                || isNew(subject.getSubject(), subject.getSettings())
                || isNew(subject.getAdd().getSchema())
                || subject.getAdd().getReplacesDeleted()
                || subject.getDelete().hasAssociation()
                || restore.getContextsCount() > 0
                || restore.getSchemasList().stream().anyMatch(RegistryLevels::isNew)
                || restore.getSubjectsList().stream()
                        .anyMatch(each -> isNew(each.getName(), each.getSettings()));
    }

    private static boolean isNew(Schema schema) {
        return !schema.getContext().isEmpty() || schema.hasContract();
    }

    private static boolean isNew(String subject, Settings settings) {
        var others = settings.toBuilder().clearCompatibility().clearMode().clearNormalize();
        return !Contexts.of(subject).isEmpty()
                || !others.build().equals(Settings.getDefaultInstance());
    }
}
