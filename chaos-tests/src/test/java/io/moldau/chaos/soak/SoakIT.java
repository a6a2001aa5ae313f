package io.moldau.chaos.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ManagedCluster;
import io.moldau.chaos.soak.load.Activity;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Short runs of `moldau chaos soak`. `SampleAnalysisTest` covers the verdict of a long one.
@Tag(Tier.FULL)
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.SAME_THREAD)
class SoakIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private Path out;
    private Path stdout;
    private Process run;

    @AfterEach
    void killRun() {
        run.destroyForcibly();
    }

    @Test
    void runsEveryKindOfOperationAndReportsAfterSigterm() throws Exception {
        // given
        start("soak-stopped", "--format", "json");
        await().atMost(TIMEOUT).until(() -> !run.isAlive() || hasCompletedEveryKind());
        var nodes = nodes();

        // when
        run.destroy();

        // then
        assertThat(awaitOutput())
                .hasLineCount(1)
                .startsWith("{\"passed\":false,\"conclusive\":false")
                .contains(
                        "\"problems\":[]",
                        "\"operation\":\"%s\"".formatted(Activity.TOPICS.label()));
        assertThat(nodes).hasSize(3).noneMatch(ProcessHandle::isAlive);
        for (var measure : Measure.values()) {
            assertThat(samples().getLast())
                    .containsPattern("\"%s\":\\[([1-9]\\d*,?){3}]".formatted(measure.label()));
        }
        assertThat(out.resolve("end/node-3-classes.txt")).content().contains("io.moldau.");
        assertThat(out.resolve("end/node-3-descriptors.txt")).content().contains("socket:");
        assertThat(out.resolve("nodes")).doesNotExist();
    }

    @Test
    void failsIfANodeExits() throws Exception {
        // given
        start("soak-killed-node");
        await().atMost(TIMEOUT).until(() -> !run.isAlive() || !samples().isEmpty());
        var nodes = nodes();

        // when
        nodes.getFirst().destroyForcibly();

        // then
        assertThat(awaitOutput())
                .containsPattern("PROBLEM: node \\d exited unexpectedly with status 137")
                .endsWith("soak: FAILED\n");
        assertThat(run.exitValue()).isOne();
        assertThat(nodes).noneMatch(ProcessHandle::isAlive);
        assertThat(out.resolve("nodes/node-1/broker-1.log")).exists();
    }

    @Test
    void reportsTheOperationsOfARunThatIsAbortedBeforeItsFirstSample() throws Exception {
        // given
        start("soak-early-abort");
        await().atMost(TIMEOUT).until(() -> Files.readString(stdout).contains("load started"));

        // when
        nodes().getFirst().destroyForcibly();

        // then
        assertThat(awaitOutput()).contains("PROBLEM: run aborted");
        assertThat(out.resolve("report.json"))
                .content()
                .contains("\"operation\":\"%s\"".formatted(Activity.TOPICS.label()))
                .doesNotContain("\"seconds\":0");
    }

    @Test
    void doesNotStartTheLoadAfterSigtermDuringTheStart() throws Exception {
        // given
        start("soak-stopped-early");
        await().atMost(TIMEOUT).until(() -> nodes().size() == 3);
        var nodes = nodes();

        // when
        run.destroy();

        // then
        assertThat(awaitOutput())
                .contains("interrupted; stopping the nodes", "soak: inconclusive")
                .doesNotContain("load started");
        assertThat(nodes).noneMatch(ProcessHandle::isAlive);
    }

    @Test
    void anInvalidSettingHasItsOwnStatusAndLeavesTheDirectoryEmpty() throws Exception {
        start("soak-invalid-setting", "--override", "num.io.threads=abc");

        awaitOutput();

        assertThat(run.exitValue()).isEqualTo(3);
        assertThat(out.resolveSibling("soak-invalid-setting.log"))
                .content()
                .contains("moldau: A node did not start: Invalid value abc");
        assertThat(out).isEmptyDirectory();
    }

    private void start(String name, String... options) throws IOException {
        out = Files.createDirectories(AcceptanceSupport.workDirectory()).resolve(name);
        stdout = out.resolveSibling(name + ".txt");
        ManagedCluster.delete(out);
        var command =
                new ArrayList<>(
                        List.of(AcceptanceSupport.executable().toString(), "chaos", "soak"));
        command.addAll(List.of("--minutes", "10", "--out", out.toString()));
        command.addAll(List.of(options));
        var builder = new ProcessBuilder(command);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        run =
                builder.redirectOutput(stdout.toFile())
                        .redirectError(out.resolveSibling(name + ".log").toFile())
                        .start();
    }

    private List<ProcessHandle> nodes() {
        return run.children()
                .filter(child ->
                        child.info().commandLine().orElse("").contains("io.moldau.cli.Main start"))
                .toList();
    }

    private List<String> samples() throws IOException {
        var file = out.resolve(SoakRun.SAMPLES_FILE);
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private boolean hasCompletedEveryKind() throws IOException {
        return samples().stream()
                .anyMatch(line -> line.matches(".*\"completed\":\\{(\"[a-z-]+\":[1-9]\\d*,?)+}.*"));
    }

    private String awaitOutput() throws Exception {
        assertThat(run.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return Files.readString(stdout);
    }
}
