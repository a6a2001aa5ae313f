package io.moldau.broker.records.registry;

import io.moldau.broker.admin.model.SchemaModel.TopicSubjects;
import io.moldau.broker.validation.rule.ValidationRule;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// The registry of one topic, and what the cluster knows about the topic's schemas.
///
/// @param isOwn whether the registry is known to be the cluster's. Otherwise only the topic's
///   settings apply, and not the subjects that the cluster has.
/// @param ofCluster empty if only the registry can tell. It is called when data needs a schema.
@NullMarked
public record TopicRegistry(
        CachingRegistryClient client,
        String topic,
        boolean isOwn,
        Supplier<Optional<TopicSubjects>> ofCluster) {
    /// A context in the URL takes precedence over the topic's settings.
    ///
    /// @param configured empty for the cluster's own registry
    public static TopicRegistry of(
            CachingRegistryClient client,
            Optional<RegistryConfig> configured,
            String topic,
            Supplier<Optional<TopicSubjects>> ofCluster) {
        return new TopicRegistry(
                client,
                topic,
                configured.isEmpty(),
                configured.filter(RegistryConfig::namesContext).isPresent()
                        ? Optional::empty
                        : ofCluster);
    }

    /// Returns empty if only the registry can tell.
    public Optional<TopicSubjects> subjects() {
        return isOwn ? ofCluster.get() : Optional.empty();
    }

    Optional<ValidationRule> validation() {
        return ofCluster.get().map(known -> ValidationRule.of(topic, known.validation()));
    }

    /// Returns the prefix of the topic's context.
    String context() {
        return ofCluster.get().map(TopicSubjects::context).orElse("");
    }
}
