package io.moldau.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// docs/internals/feature-levels.md has the reason for each class that may ask for an old level.
class OldFeatureLevelsTest {
    private static final Path STATE_MACHINE =
            Checkout.path("metadata-quorum/src/main/java/io/moldau/metadata");

    private static final String OLD_FEATURES =
            Stream.of(FeatureLevel.values())
                    .filter(feature -> feature.isIn(FeatureLevel.MINIMUM))
                    .map(FeatureLevel::name)
                    .collect(Collectors.joining("|"));

    /// The name of an old feature, or a comparison of the level with a number.
    private static final Pattern OLD_LEVEL =
            Pattern.compile(
                    "FeatureLevel\\s*\\.(%s)\\b|featureLevel\\(\\)\\s*([<>]=?|[=!]=)\\s*\\d"
                            .formatted(OLD_FEATURES));

    @Test
    void onlyTheStateMachineAndTheListedClassesAskForALevelUpToTheMinimum() throws IOException {
        var asking = new TreeSet<String>();
        for (var module : Checkout.modules(Checkout.root())) {
            if (!Files.exists(module.resolve("src/main/java"))) {
                continue;
            }
            for (var file : Checkout.sources(module, "main")) {
                if (!file.startsWith(STATE_MACHINE)
                        && OLD_LEVEL.matcher(Files.readString(file)).find()) {
                    asking.add(file.getFileName().toString().replace(".java", ""));
                }
            }
        }

        assertThat(asking)
                .containsExactly(
                        "FeatureFinalizer",
                        "FeatureLevels",
                        "LogRemovals",
                        "LostLogElections",
                        "NodeHealthTracker",
                        "SchemaRestore");
    }
}
