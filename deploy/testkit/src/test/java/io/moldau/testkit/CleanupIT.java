package io.moldau.testkit;

import static io.moldau.testkit.TestClients.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the library in a JVM of its own, and ends that JVM or its child processes abruptly.
@Tag(Tier.FULL)
class CleanupIT {
    @TempDir Path temporaryFiles;

    private Map<String, String> environment = Map.of();
    private Process jvm;

    /// Starts two clusters and pauses a node. For each line of input, prints the clusters' health.
    static final class Application {
        private Application() {}

        public static void main(String[] args) throws IOException {
            var clusters =
                    List.of(
                            MoldauCluster.builder().topic("orders", 1).start(),
                            MoldauCluster.builder().faults(true).start());
            clusters.get(1).faults().pause(1);
            System.out.println("started");
            while (System.in.read() >= 0) {
                try {
                    clusters.forEach(MoldauCluster::checkHealth);
                    System.out.println("healthy");
                } catch (IllegalStateException failure) {
                    System.out.println(failure.getMessage().lines().findFirst().orElseThrow());
                }
            }
        }
    }

    /// Returns the descendants of the JVM once its clusters run.
    private List<ProcessHandle> launch() throws IOException {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var builder =
                new ProcessBuilder(
                                java,
                                "-XX:TieredStopAtLevel=1",
                                "-Djava.io.tmpdir=" + temporaryFiles,
                                "-cp",
                                System.getProperty("java.class.path"),
                                Application.class.getName())
                        .redirectErrorStream(true);
        builder.environment().putAll(environment);
        jvm = builder.start();
        assertThat(jvm.inputReader().readLine()).isEqualTo("started");
        assertThat(temporaryFiles).isNotEmptyDirectory();
        return jvm.descendants().toList();
    }

    @AfterEach
    void stop() {
        jvm.destroyForcibly();
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(temporaryFiles).isEmptyDirectory());
    }

    @Test
    void nothingRemainsAfterTheJvmIsKilled() throws IOException {
        var processes = launch();

        jvm.toHandle().destroyForcibly();

        assertThat(processes).as("the host, the node and their shells").hasSize(4);
        assertNothingRemains(processes);
    }

    @Test
    void aLaterJvmUsesTheClassesThatTheFirstHasArchived(@TempDir Path cacheHome)
            throws IOException {
        environment = Map.of("XDG_CACHE_HOME", cacheHome.toString());
        var first = launch();
        jvm.toHandle().destroyForcibly();
        assertNothingRemains(first);

        var host = broker(launch(), "--test-host");

        var archives =
                cacheHome
                        .resolve("moldau")
                        .toFile()
                        .listFiles((directory, name) -> name.endsWith(".jsa"));
        assertThat(archives).hasSize(1);
        assertThat(Path.of("/proc/" + host.pid() + "/maps"))
                .content()
                .contains(archives[0].getName());
    }

    @Test
    void killedHostIsReportedAndLeavesNothing() throws IOException {
        var processes = launch();

        broker(processes, "--test-host").destroyForcibly();

        assertNothingRemains(processes);
        assertThat(health()).contains("broker process exited with status 137");
    }

    @Test
    void unexpectedExitOfANodeIsReported() throws IOException {
        var processes = launch();
        assertThat(health()).isEqualTo("healthy");

        broker(processes, "--test-node").destroyForcibly();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(health()).contains("Node 1 failed", "status 137"));
    }

    private static ProcessHandle broker(List<ProcessHandle> processes, String argument) {
        return processes.stream()
                .filter(process ->
                        List.of(process.info().arguments().orElseThrow()).contains(argument))
                .findAny()
                .orElseThrow();
    }

    private String health() throws IOException {
        jvm.getOutputStream().write('\n');
        jvm.getOutputStream().flush();
        return jvm.inputReader().readLine();
    }

    /// A process that has exited has no command, even if no parent has collected its status yet.
    private void assertNothingRemains(List<ProcessHandle> processes) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(processes)
                            .noneMatch(process -> process.info().command().isPresent());
                    assertThat(temporaryFiles).isEmptyDirectory();
                });
    }
}
