package io.moldau.broker.config;

import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// When a topic may get the settings of a [ValidationRule].
@NullMarked
public final class SchemaValidationRules {
    private SchemaValidationRules() {}

    /// Returns the reason why a topic cannot have these overrides during a rolling upgrade.
    public static Optional<String> rejection(Map<String, String> overrides, ClusterImage image) {
        if (isSupported(image)) {
            return Optional.empty();
        }
        return overrides.keySet().stream()
                .filter(ValidationRule::isSetting)
                .sorted()
                .findFirst()
                .map(name ->
                        name
                                + " cannot be set until every node runs this version and 'moldau cluster upgrade finalize' has been run, because earlier versions would ignore it.");
    }

    public static boolean isSupported(ClusterImage image) {
        return image.supports(FeatureLevel.SCHEMA_VALIDATION)
                || image.isAboutToReach(FeatureLevel.SCHEMA_VALIDATION);
    }
}
