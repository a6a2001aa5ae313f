package io.moldau.metadata.schema;

import io.moldau.proto.registry.Association;
import io.moldau.proto.registry.Settings;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The association of a topic's keys or values with a subject.
///
/// @param holder `TOPIC-key` or `TOPIC-value`, whose settings have it
@NullMarked
public record TopicAssociation(String holder, Association proto) {
    public static final Comparator<TopicAssociation> ORDER =
            Comparator.comparing(TopicAssociation::topic)
                    .thenComparing(each -> each.proto().getResourceNamespace())
                    .thenComparing(TopicAssociation::part)
                    .thenComparing(TopicAssociation::subject)
                    .thenComparing(each -> each.proto().getResourceId());

    public String topic() {
        return SubjectImage.topicOf(holder);
    }

    /// Returns `key` or `value`.
    public String part() {
        return holder.substring(holder.lastIndexOf('-') + 1);
    }

    public String subject() {
        return proto.getSubject();
    }

    /// Returns true if `other` is this association, possibly before a change.
    public boolean isSameAs(TopicAssociation other) {
        return holder.equals(other.holder)
                && proto.getResourceId().equals(other.proto.getResourceId());
    }

    /// Returns the settings of the holder without this association.
    public Settings removedFrom(SubjectImage holderImage) {
        var settings = holderImage.settings().toBuilder().clearAssociations();
        holderImage.associations().stream()
                .filter(each -> !isSameAs(each))
                .forEach(each -> settings.addAssociations(each.proto));
        return settings.build();
    }

    /// Returns another association of the subject, if that or this one is strong.
    public Optional<TopicAssociation> rival(SchemasImage registry) {
        return registry.associations().get(subject()).stream()
                .filter(other -> !isSameAs(other) && (proto.getStrong() || other.proto.getStrong()))
                .min(ORDER);
    }
}
