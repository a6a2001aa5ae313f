package io.moldau.chaos.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.released.ReleasedData;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.metadata.FeatureLevel;
import io.moldau.testing.Tier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Finalizes an upgrade with `kafka-features`.
@Tag(Tier.FULL)
class FeaturesToolIT {
    private static final String TOOL = "kafka-features";
    private static final String FEATURE = "moldau.version";
    private static final int MINIMUM = FeatureLevel.MINIMUM;
    private static final int NEWEST = FeatureLevel.NEWEST;

    @Test
    void finalizesAnUpgradeIrreversibly() throws Exception {
        // given
        var launch =
                AcceptanceSupport.launch("features-tool")
                        .withOverrides("cluster.upgrade.finalize.after.ms=-1");
        ReleasedData.unpack("stopped", launch.home().resolve("data"));
        var tools = new KafkaTools("4.3.1");
        try (var broker = ReleasedData.start(launch)) {
            // when
            var outputs =
                    Stream.of(
                                    "describe",
                                    "downgrade --feature %s=%s".formatted(FEATURE, NEWEST),
                                    "upgrade --feature %s=%s".formatted(FEATURE, NEWEST + 1),
                                    "upgrade --dry-run --feature %s=%s".formatted(FEATURE, NEWEST),
                                    "describe",
                                    "upgrade --feature %s=%s".formatted(FEATURE, NEWEST),
                                    "describe",
                                    "downgrade --feature %s=1".formatted(FEATURE))
                            .map(line -> runTool(tools, broker, line))
                            .toList();

            // then
            assertThat(outputs)
                    .containsExactly(
                            describeOutput(MINIMUM),
                            "Could not downgrade %s to %s. The cluster is at feature level %s; a downgrade cannot raise it to %2$s. (status 1)"
                                    .formatted(FEATURE, NEWEST, MINIMUM),
                            "Could not upgrade %s to %s. Node 1 supports feature level %s, not %2$s: upgrade it, or remove it if it is no longer in use. (status 1)"
                                    .formatted(FEATURE, NEWEST + 1, NEWEST),
                            "%s can be upgraded to %s. (status 0)".formatted(FEATURE, NEWEST),
                            describeOutput(MINIMUM),
                            "%s was upgraded to %s. (status 0)".formatted(FEATURE, NEWEST),
                            describeOutput(NEWEST),
                            "Could not downgrade %s to 1. The cluster has reached feature level %s and cannot be downgraded to 1. (status 1)"
                                    .formatted(FEATURE, NEWEST));
        }
    }

    private static String describeOutput(int level) {
        return "Feature: %s SupportedMinVersion: 1 SupportedMaxVersion: %s FinalizedVersionLevel: %s (status 0)"
                .formatted(FEATURE, NEWEST, level);
    }

    /// Runs the tool and returns its output for `moldau.version`, without the epoch, followed by
    /// the exit status.
    private static String runTool(KafkaTools tools, BrokerProcess broker, String line) {
        var arguments =
                Stream.concat(
                                Stream.of("--bootstrap-server", broker.bootstrap()),
                                Stream.of(line.split(" ")))
                        .toList();
        var result = tools.run(TOOL, arguments, "");
        return result.output()
                        .lines()
                        .filter(outputLine -> outputLine.contains(FEATURE))
                        .map(outputLine ->
                                outputLine.replaceAll("Epoch: .*", "").replaceAll("\\s+", " "))
                        .map(String::strip)
                        .collect(Collectors.joining("\n"))
                + " (status %s)".formatted(result.exitStatus());
    }
}
