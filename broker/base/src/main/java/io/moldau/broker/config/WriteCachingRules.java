package io.moldau.broker.config;

import io.moldau.broker.config.definition.LogSettings;
import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The rules for `write.caching` during a rolling upgrade. The last release always caches writes,
/// so its clusters keep doing that until they are finalized. A new or imported cluster that is at
/// that level only until a member has registered already syncs.
@NullMarked
public final class WriteCachingRules {
    private WriteCachingRules() {}

    private static boolean awaitsFinalization(ClusterImage image) {
        return image.featureLevel() == FeatureLevel.DURABLE_WRITES.number() - 1
                && !image.isAboutToReach(FeatureLevel.DURABLE_WRITES);
    }

    /// Returns the static settings that apply unless a node sets them.
    static Map<String, String> staticDefaults(ClusterImage image) {
        return awaitsFinalization(image)
                ? Map.of(LogSettings.WRITE_CACHING.name(), "true")
                : Map.of();
    }

    /// Returns the reason why a topic or broker cannot change its dynamic config to `after`.
    public static Optional<String> rejection(
            Map<String, String> before, Map<String, String> after, ClusterImage image) {
        return Stream.of(LogConfig.WRITE_CACHING, LogSettings.WRITE_CACHING.name())
                .filter(_ -> awaitsFinalization(image))
                .filter(name -> isDisabled(name, after) && !isDisabled(name, before))
                .findFirst()
                .map(name ->
                        name
                                + "=false cannot be set until every node runs this version and 'moldau cluster upgrade finalize' has been run, because earlier versions would ignore it. It is the default from then on.");
    }

    private static boolean isDisabled(String name, Map<String, String> settings) {
        return "false".equalsIgnoreCase(settings.get(name));
    }
}
