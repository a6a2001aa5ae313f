package io.moldau.broker.link.sync;

import io.moldau.broker.config.SchemaValidationRules;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.broker.validation.rule.ValidationRule.Strategy;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.proto.registry.Mode;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Adapts the settings for schema validation that a link copies in one pass. A link does not copy
/// schemas, and without them a promoted topic would reject every record.
@NullMarked
final class CopiedValidation {
    /// The settings that the cluster's feature level does not allow.
    final Set<String> unsupported = new TreeSet<>();

    /// The topics that only report invalid records, although their source rejects them.
    final Set<String> reporting = new TreeSet<>();

    /// Returns the overrides that the copy gets.
    Map<String, String> adapt(String topic, TopicConfigs source, ClusterImage image) {
        var overrides = new TreeMap<>(source.overrides());
        if (!SchemaValidationRules.isSupported(image)) {
            overrides.keySet().stream().filter(ValidationRule::isSetting).forEach(unsupported::add);
            overrides.keySet().removeIf(ValidationRule::isSetting);
        }
        var rule = ValidationRule.of(topic, overrides);
        if (rule != null
                && rule.rejects()
                && (source.unsupported().stream().anyMatch(ValidationRule::isSetting)
                        || lacksSchemas(rule, rule.key(), "key", image.schemas())
                        || lacksSchemas(rule, rule.value(), "value", image.schemas()))) {
            overrides.put(ValidationRule.MODE, ValidationRule.REPORT);
            reporting.add(topic);
        }
        return overrides;
    }

    private static boolean lacksSchemas(
            ValidationRule rule, @Nullable Strategy strategy, String part, SchemasImage registry) {
        if (strategy == null) {
            return false;
        }
        var name = rule.qualified(strategy.subject(rule.topic(), part, ""));
        return strategy == Strategy.TOPIC_NAME
                ? !isComplete(registry.resolveAlias(name), registry)
                        && registry.associatedWith(name)
                                .noneMatch(each -> isComplete(each, registry))
                : registry.subjects().keySet().stream()
                        .filter(each -> each.startsWith(name))
                        .noneMatch(each -> isComplete(each, registry));
    }

    private static boolean isComplete(String subject, SchemasImage registry) {
        return !registry.subject(subject).versions(false).isEmpty()
                && registry.effectiveSettings(subject).getMode() != Mode.IMPORT;
    }
}
