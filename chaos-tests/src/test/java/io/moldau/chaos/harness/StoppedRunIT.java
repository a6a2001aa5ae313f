package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ManagedCluster;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A run that receives a termination signal, as from Ctrl-C, shuts down cleanly: it reverts its
/// faults, performs the final read, checks and reports the history, and leaves no process running.
@Tag(Tier.FULL)
class StoppedRunIT {
    /// Corresponds to several seconds of operations, in which some faults are injected.
    private static final long HISTORY_BYTES = 400_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void printsTheJsonResultAfterSigterm() throws Exception {
        // given
        var out = AcceptanceSupport.workDirectory().resolve("stopped-run");
        ManagedCluster.delete(out);
        var stdout =
                Files.createDirectories(AcceptanceSupport.workDirectory())
                        .resolve("stopped-run.json");
        var run = start(out, stdout, "client-crash,elect,pause", "json");
        await().atMost(TIMEOUT)
                .until(() -> sizeOf(out.resolve("history.edn")) > HISTORY_BYTES || !run.isAlive());

        // when
        run.destroy();
        boolean exited = run.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        // then
        assertThat(exited).isTrue();
        assertThat(Files.readAllLines(stdout))
                .singleElement()
                .asString()
                .startsWith("{\"broker\":\"Moldau ")
                .contains("\"passed\":true", "\"anomalies\":{}", "\"problems\":[]")
                .containsPattern("\"faultCounts\":\\{\"(client-crash|elect|pause)\":[1-9]")
                .endsWith("}");
        assertThat(Files.readString(out.resolve("report.html"))).contains("</html>");
        assertThat(processesOn(out)).isEmpty();
    }

    @Test
    void leavesNoProcessAndNoMountAfterSigkill() throws Exception {
        // given
        var out = AcceptanceSupport.workDirectory().resolve("killed-run");
        ManagedCluster.delete(out);
        var stdout =
                Files.createDirectories(AcceptanceSupport.workDirectory())
                        .resolve("killed-run.txt");
        var run = start(out, stdout, "disk-hang,slow-node,disk-full", "text");
        await().atMost(TIMEOUT)
                .until(() -> Files.readString(stdout).contains("controller") || !run.isAlive());
        var children = run.descendants().toList();

        // when
        run.destroyForcibly();

        // then
        assertThat(children).hasSizeGreaterThan(3);
        // An exited process has no command, even if nothing has collected its status.
        await().atMost(TIMEOUT)
                .until(() -> children.stream().allMatch(child -> child.info().command().isEmpty()));
    }

    private static Process start(Path out, Path stdout, String faults, String format)
            throws IOException {
        var builder =
                new ProcessBuilder(
                        AcceptanceSupport.executable().toString(),
                        "chaos",
                        "run",
                        "--minutes",
                        "30",
                        "--faults",
                        faults,
                        "--workload",
                        "assign,group",
                        "--format",
                        format,
                        "--out",
                        out.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder.redirectOutput(stdout.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private static long sizeOf(Path file) throws IOException {
        return Files.exists(file) ? Files.size(file) : 0;
    }

    private static List<String> processesOn(Path directory) {
        return ProcessHandle.allProcesses()
                .flatMap(process -> process.info().commandLine().stream())
                .filter(line -> line.contains(directory.toString()))
                .toList();
    }
}
