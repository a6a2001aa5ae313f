package io.moldau.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.CliInvocation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the build step that rewrites type switches in the executable's bytecode into explicit type
/// checks.
class AssembledClassesIT {
    private static final List<String> SIMULATION =
            List.of("chaos", "sim", "--from", "1", "--seeds", "60");

    @Test
    void nodeGeneratesNoTypeSwitchClassForMoldauCode(@TempDir Path directory) throws Exception {
        // given
        var classLoadLog = directory.resolve("loaded");
        var launch =
                AcceptanceSupport.launch("assembled")
                        .withEnvironment(
                                Map.of("MOLDAU_JVM_OPTS", "-Xlog:class+load:" + classLoadLog));

        // when
        try (var broker = BrokerProcess.start(launch)) {
            broker.stop();
        }

        // then
        assertThat(Files.readAllLines(classLoadLog))
                .filteredOn(line -> line.contains(" io.moldau."))
                .isNotEmpty()
                .filteredOn(line -> line.contains("$$TypeSwitch"))
                .isEmpty();
    }

    @Test
    void simulationResultMatchesTheUnmodifiedClasses() throws Exception {
        // given
        var line = new ArrayList<>(AcceptanceSupport.java("512m"));
        line.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.moldau.cli.Main"));
        line.addAll(SIMULATION);
        var compiled = new ProcessBuilder(line).redirectErrorStream(true).start();

        // when
        var assembled = CliInvocation.run(SIMULATION.toArray(String[]::new));

        // then
        var expected = new String(compiled.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(counts(assembled.output())).contains(" events").isEqualTo(counts(expected));
    }

    /// Returns the output after the last seeds-per-second rate, which varies between runs.
    private static String counts(String output) {
        return output.substring(output.lastIndexOf("/s)") + 1);
    }
}
