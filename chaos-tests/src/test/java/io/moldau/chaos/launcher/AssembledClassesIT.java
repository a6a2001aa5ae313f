package io.moldau.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the executable contains the same bytecode that the unit tests ran.
class AssembledClassesIT {
    private static final List<String> SIMULATION =
            List.of("chaos", "sim", "--from", "1", "--seeds", "60");

    @Test
    void everyMoldauClassIsIdenticalToTheCompiledClass() throws IOException {
        try (var executable = new ZipFile(AcceptanceSupport.executable().toFile())) {
            // given
            var entries =
                    executable.stream()
                            .filter(entry -> entry.getName().startsWith("io/moldau/"))
                            .filter(entry -> entry.getName().endsWith(".class"))
                            .toList();

            // when
            var modified = new ArrayList<String>();
            for (var entry : entries) {
                if (!isOnClassPath(
                        entry.getName(), executable.getInputStream(entry).readAllBytes())) {
                    modified.add(entry.getName());
                }
            }

            // then
            assertThat(entries).extracting(ZipEntry::getName).contains("io/moldau/cli/Main.class");
            assertThat(modified).isEmpty();
        }
    }

    @Test
    void versionNamesTheCommitOfTheCheckout() {
        boolean isCheckout = Files.exists(AcceptanceSupport.checkout().resolve(".git"));

        assertThat(CliInvocation.run("--version").output().strip())
                .matches(
                        "moldau [0-9.]+ \\(commit %s\\)"
                                .formatted(isCheckout ? "[0-9a-f]{8,}(-dirty)?" : "unknown"));
    }

    /// The class path has the output of each module. A name can occur twice, because main and test
    /// code may both have a `package-info` for a package.
    private static boolean isOnClassPath(String name, byte[] bytes) throws IOException {
        for (var url :
                Collections.list(AssembledClassesIT.class.getClassLoader().getResources(name))) {
            try (var compiled = url.openStream()) {
                if (Arrays.equals(compiled.readAllBytes(), bytes)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Test
    @Tag(Tier.FULL)
    void simulationResultMatchesTheUnmodifiedClasses() throws Exception {
        // given
        var line = new ArrayList<>(AcceptanceSupport.java("512m"));
        line.add("-XX:+BytecodeVerificationRemote");
        line.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.moldau.cli.Main"));
        line.addAll(SIMULATION);
        var compiled = new ProcessBuilder(line).redirectErrorStream(true).start();

        // when
        var assembled = CliInvocation.run(Duration.ofMinutes(5), SIMULATION.toArray(String[]::new));

        // then
        var expected = new String(compiled.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(counts(assembled.output())).contains(" events").isEqualTo(counts(expected));
    }

    /// Returns the output after the last seeds-per-second rate, which varies between runs.
    private static String counts(String output) {
        return output.substring(output.lastIndexOf("/s)") + 1);
    }
}
