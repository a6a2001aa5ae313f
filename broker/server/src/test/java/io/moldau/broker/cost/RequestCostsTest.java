package io.moldau.broker.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/// Fails when a produced batch or an offset commit costs three nodes a fifth more allocated bytes,
/// hand-overs or system calls than recorded. With `-Dmoldau.costs.write`, it records them first.
///
/// The nodes run in a process of their own, so that the counts do not depend on the machine:
///
/// - One processor runs all threads, and a woken thread does not preempt the one that woke it.
/// - The compiler removes no allocation.
/// - The files are in memory, so no thread waits for a disk.
@Timeout(300)
class RequestCostsTest {
    private static final Path RECORDED = Path.of("src/test/request-costs.properties");
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final double GROWTH_MAX = 1.2;

    private static final List<String> JVM_OPTIONS =
            List.of(
                    "--sun-misc-unsafe-memory-access=allow",
                    "--enable-native-access=ALL-UNNAMED",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseCompactObjectHeaders",
                    "-XX:+UseSerialGC",
                    "-Xms256m",
                    "-Xmx512m",
                    "-Dio.netty.leakDetection.level=disabled");

    static final class InMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
                throws IOException {
            Prerequisites.require(Files.isWritable(MEMORY), "Linux with /dev/shm is required");
            return Files.createTempDirectory(MEMORY, "moldau-costs");
        }
    }

    @Test
    void noCostHasGrownByAFifth(@TempDir(factory = InMemory.class) Path directory)
            throws IOException, InterruptedException {
        Prerequisites.require(
                new ProcessBuilder("sh", "-c", "strace -o /dev/null true").start().waitFor() == 0,
                "strace is not installed or may not trace a process");

        var result = measure(directory);

        if (System.getProperty("moldau.costs.write") != null) {
            Files.writeString(
                    RECORDED, "# Written by RequestCostsTest.\n" + Files.readString(result));
        }
        var recorded = read(RECORDED);
        var measured = read(result);
        assertThat(measured.keySet()).isEqualTo(recorded.keySet());
        assertSoftly(softly -> {
            for (var name : recorded.stringPropertyNames()) {
                double expected = Double.parseDouble(recorded.getProperty(name));
                softly.assertThat(Double.parseDouble(measured.getProperty(name)))
                        .as("%s, recorded as %s; see \"Costs\" in CONTRIBUTING.md", name, expected)
                        .isBetween(expected / 2, expected * GROWTH_MAX);
            }
        });
    }

    private static Path measure(Path directory) throws IOException, InterruptedException {
        var result = directory.resolve("result");
        var output = directory.resolve("output");
        var command =
                new ArrayList<>(List.of("taskset", "-c", lastProcessor(), "chrt", "--batch", "0"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.add("-Dmoldau.port.block=" + System.getProperty("moldau.port.block", "0"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(
                List.of(RequestCosts.class.getName(), directory.toString(), result.toString()));
        var process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            int status = process.waitFor();
            System.out.println(Files.readString(output));
            assertThat(status).as("the exit status; the output is above").isZero();
            return result;
        } finally {
            process.destroyForcibly();
        }
    }

    /// Returns a processor on which this process may run.
    private static String lastProcessor() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("Cpus_allowed_list:"))
                .map(line -> line.replaceFirst(".*\\D", ""))
                .findFirst()
                .orElseThrow();
    }

    private static Properties read(Path file) throws IOException {
        var properties = new Properties();
        try (var in = Files.newBufferedReader(file)) {
            properties.load(in);
        }
        return properties;
    }
}
