package io.moldau.broker.registry.subject;

import io.moldau.metadata.schema.TopicAssociation;
import io.moldau.proto.registry.Association;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Creates or changes one association. A null keeps the former value, or selects the default.
///
/// @param part `key` or `value`
/// @param resourceId empty in a dry run for a topic that does not exist yet
/// @param schema is registered in the subject first
@NullMarked
public record AssociationRequest(
        String topic,
        String part,
        String namespace,
        String resourceId,
        @Nullable String subject,
        @Nullable Boolean strong,
        @Nullable Boolean frozen,
        @Nullable SchemaRequest schema) {
    String holder() {
        return topic + "-" + part;
    }

    /// Returns the subject that only a strong association may have, and a frozen one must have.
    private String ownSubject() {
        return SubjectNames.parse(SubjectNames.parseContext(namespace) + holder());
    }

    boolean selects(TopicAssociation existing) {
        return existing.holder().equals(holder())
                && (resourceId.isEmpty()
                        ? existing.proto().getResourceNamespace().equals(namespace)
                        : existing.proto().getResourceId().equals(resourceId));
    }

    /// Returns the association that a request creates. A schema makes it strong, and with POST also
    /// frozen.
    Association created(boolean isPost) {
        if (schema != null && frozen != null && frozen != isPost) {
            throw invalid("With a schema, POST creates a frozen one, and PUT one that is not.");
        }
        return checked(
                Association.newBuilder()
                        .setResourceId(resourceId)
                        .setResourceNamespace(namespace)
                        .setSubject(subject == null ? ownSubject() : subject)
                        .setStrong(strong == null ? schema != null : strong)
                        .setFrozen(frozen == null ? schema != null && isPost : frozen));
    }

    Association changed(Association before) {
        if ((subject != null && !subject.equals(before.getSubject()))
                || (frozen != null && frozen != before.getFrozen())) {
            throw invalid("Its subject and frozen cannot change. Delete it, and create another.");
        }
        var after =
                checked(before.toBuilder().setStrong(strong == null ? before.getStrong() : strong));
        if (before.getFrozen() && subject == null) {
            throw RegistryError.ASSOCIATION_FROZEN.with(
                    "The association of %s is frozen.".formatted(holder()));
        }
        return after;
    }

    private Association checked(Association.Builder association) {
        boolean hasOwnSubject = association.getSubject().equals(ownSubject());
        if (!association.getStrong()
                && (schema != null || association.getFrozen() || hasOwnSubject)) {
            throw invalid(
                    "With the lifecycle WEAK, it needs a subject other than '%s', has no schema, and is not frozen."
                            .formatted(ownSubject()));
        }
        if (association.getFrozen() && !hasOwnSubject) {
            throw invalid("If it is frozen, its subject is '%s'.".formatted(ownSubject()));
        }
        return association.build();
    }

    public static RegistryException invalid(String reason) {
        return RegistryError.INVALID_ASSOCIATION.with("Invalid association. " + reason);
    }
}
