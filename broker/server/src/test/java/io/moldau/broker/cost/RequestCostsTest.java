package io.moldau.broker.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/// Fails when a produced batch, a fetch, an offset commit or a transaction costs the nodes a fifth
/// more allocated bytes, hand-overs or system calls than recorded (half more with many clients), or
/// waits for a timer. With `-Dmoldau.costs.write`, it records them first.
///
/// The nodes run in a process of their own, so that the counts do not depend on the machine:
///
/// - One processor runs all threads, and a woken thread does not preempt the one that woke it.
/// - The compiler removes no allocation.
/// - The files are in memory, so no thread waits for a disk.
/// - No other test runs meanwhile. On a shared processor a request lasts so long that the nodes'
///   timers expire during most requests, and count as their hand-overs.
@Tag("alone")
@Timeout(300)
class RequestCostsTest {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final double GROWTH_MAX = 1.2;

    /// With many clients, the order of the threads decides which requests share their work.
    private static final double SHARED_GROWTH_MAX = 1.5;

    private static final double SHARED_DEVIATION_MAX = 0.5;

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
    void noCostOfThreeNodesHasGrownByAFifth(@TempDir(factory = InMemory.class) Path directory)
            throws IOException, InterruptedException {
        compareWithRecorded(directory, 3);
    }

    @Test
    @Tag(Tier.FULL)
    void noCostOfOneNodeHasGrownByAFifth(@TempDir(factory = InMemory.class) Path directory)
            throws IOException, InterruptedException {
        compareWithRecorded(directory, 1);
    }

    private static void compareWithRecorded(Path directory, int nodes)
            throws IOException, InterruptedException {
        var file = Path.of("src/test/request-costs-%s.properties".formatted(nodes));
        Prerequisites.require(
                new ProcessBuilder("sh", "-c", "strace -o /dev/null true").start().waitFor() == 0,
                "strace is not installed or may not trace a process");

        var result = measure(directory, nodes);

        if (System.getProperty("moldau.costs.write") != null) {
            Files.writeString(file, "# Written by RequestCostsTest.\n" + Files.readString(result));
        }
        var recorded = read(file);
        var measured = read(result);
        assertThat(measured.keySet()).isEqualTo(recorded.keySet());
        assertSoftly(softly -> {
            for (var name : recorded.stringPropertyNames()) {
                double expected = Double.parseDouble(recorded.getProperty(name));
                boolean isShared = !name.contains(".clients1.") && !name.endsWith(".timer.waits");
                double deviation = isShared ? SHARED_DEVIATION_MAX : 0;
                double growth = isShared ? SHARED_GROWTH_MAX : GROWTH_MAX;
                softly.assertThat(Double.parseDouble(measured.getProperty(name)))
                        .as("%s, recorded as %s; see \"Costs\" in CONTRIBUTING.md", name, expected)
                        .isBetween(expected / 2 - deviation, expected * growth + deviation);
            }
        });
    }

    private static Path measure(Path directory, int nodes)
            throws IOException, InterruptedException {
        var result = directory.resolve("result");
        var output = directory.resolve("output");
        var command =
                new ArrayList<>(List.of("taskset", "-c", lastProcessor(), "chrt", "--batch", "0"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.add("-Dmoldau.port.block=" + System.getProperty("moldau.port.block", "0"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(
                List.of(
                        RequestCosts.class.getName(),
                        directory.toString(),
                        result.toString(),
                        Integer.toString(nodes)));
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
