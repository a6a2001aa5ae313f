package io.moldau.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The JVM silently ignores a cache or profiles that do not suit its options.
class AotCacheIT {
    /// Without a profile, the JVM compiles a method at tier 3, which collects one and is slower.
    @Test
    void aNodeCompilesWithTheProfilesOfTheTrainingRun() throws IOException {
        var launch =
                AcceptanceSupport.launchWithDefaults("aot-cache")
                        .withEnvironment(
                                Map.of(
                                        "MOLDAU_JVM_OPTS",
                                        "-Xlog:jit+compilation=debug:file=jit.txt:none"));
        Prerequisites.require(
                Files.exists(launch.executable().resolveSibling("moldau.aot")),
                "needs the AOT cache; build without -Dmoldau.aot.skip");

        try (var broker = BrokerProcess.start(launch)) {
            assertThat(broker.stop()).isZero();
        }

        var log = Files.readString(launch.home().resolve("jit.txt"));
        assertThat(compilations(log, 2)).isGreaterThan(5 * compilations(log, 3));
    }

    private static long compilations(String log, int tier) {
        return Pattern.compile("(?m) " + tier + " +\\S+::.*bytes\\)$")
                .matcher(log)
                .results()
                .count();
    }
}
