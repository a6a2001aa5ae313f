package io.moldau.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs a copy of the executable, which has no AOT cache next to it.
@Tag(Tier.FULL)
class ClassArchiveIT {
    @TempDir Path directory;

    @Test
    void aNodeThatStopsEarlyLeavesItsClassesForTheNextStart() throws IOException {
        var original = AcceptanceSupport.launchWithDefaults("class-archive");
        var copy =
                Files.copy(
                        original.executable(),
                        directory.resolve("moldau"),
                        StandardCopyOption.COPY_ATTRIBUTES);
        var launch =
                BrokerProcess.Launch.of(copy, original.home(), original.port())
                        .withEnvironment(
                                Map.of(
                                        "XDG_CACHE_HOME",
                                        directory.resolve("a cache").toString(),
                                        "MOLDAU_JVM_OPTS",
                                        "-XX:TieredStopAtLevel=1 -Xlog:class+load:file=classes.txt:none"));

        for (int start = 0; start < 2; start++) {
            try (var broker = BrokerProcess.start(launch)) {
                assertThat(broker.stop()).isZero();
            }
        }

        assertThat(Files.readAllLines(launch.home().resolve("classes.txt")))
                .contains("io.moldau.broker.app.BrokerNode source: shared objects file (top)");
    }
}
