package io.moldau.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the `sh` blocks of a page in docs/start, in order.
///
/// A block must succeed and print what the `text` block directly after it shows, as [ShownOutput]
/// defines it, or nothing if there is none. Its `export` lines also apply to the later blocks, in
/// which a `<name>` is replaced by the text that it matched in an earlier output.
///
/// After the comment `<!-- keeps running; ready at "TEXT" -->`, each line of the block is a process
/// that runs until the end of the page. The page continues when each has printed that text, and the
/// shown output may be among other lines.
public final class Tutorial {
    private static final Pattern STEP =
            Pattern.compile(
                    "(?s)(?:<!-- keeps running; ready at \"(?<ready>[^\"]+)\" -->\n+)?"
                            + "```sh\n(?<commands>.*?)```\n(?:\n```text\n(?<output>.*?)```)?");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /// Starts a script that ends at the first command that fails.
    public interface Launcher {
        /// @param output the file for the standard output and the standard error
        Process start(Path output, String script) throws IOException;
    }

    private final Path logs;
    private final Launcher launcher;
    private final List<Process> processes = new ArrayList<>();
    private final Map<String, String> values = new HashMap<>();
    private final List<String> exports = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();

    private Tutorial(Path logs, Launcher launcher) {
        this.logs = logs;
        this.launcher = launcher;
    }

    /// @param page the Markdown text
    /// @param logs the directory for the output of the commands
    public static void run(String page, Path logs, Launcher launcher) throws Exception {
        var steps = STEP.matcher(page).results().toList();
        assertThat(steps).as("the blocks of commands").isNotEmpty();
        assertThat(steps.stream().filter(step -> step.group("output") != null))
                .as("the output blocks that directly follow commands")
                .hasSize(page.split("```text\n", -1).length - 1);
        var tutorial = new Tutorial(Files.createDirectories(logs), launcher);
        try {
            for (var step : steps) {
                var shown = step.group("output") == null ? "" : step.group("output");
                if (step.group("ready") == null) {
                    tutorial.runToEnd(step.group("commands"), new ShownOutput(shown));
                } else {
                    tutorial.keepRunning(
                            step.group("commands"),
                            step.group("ready"),
                            new ShownOutput("…\n" + shown + "…\n"));
                }
            }
        } finally {
            tutorial.stopAll();
        }
        assertThat(tutorial.differences).as("outputs that differ from the page").isEmpty();
    }

    private void runToEnd(String commands, ShownOutput shown) throws Exception {
        var process = start(commands);
        boolean hasEnded = process.waitFor(TIMEOUT);
        compare(commands, process, shown);
        assertThat(hasEnded && process.exitValue() == 0)
                .withFailMessage("%s%nfailed:%n%s", commands, output(process))
                .isTrue();
        commands.lines().filter(line -> line.startsWith("export ")).forEach(exports::add);
    }

    private void keepRunning(String commands, String ready, ShownOutput shown) throws IOException {
        var started = new ArrayList<Process>();
        for (var command : commands.lines().toList()) {
            started.add(start("exec " + command));
        }
        for (var process : started) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        if (started.stream().allMatch(Process::isAlive)) {
                            assertThat(output(process)).as(commands).contains(ready);
                        }
                    });
        }
        for (var process : started) {
            assertThat(process.isAlive())
                    .withFailMessage("%s%nexited:%n%s", commands, output(process))
                    .isTrue();
            compare(commands, process, shown);
        }
    }

    /// Only records a difference, so that one run reports all of them.
    private void compare(String commands, Process process, ShownOutput shown) throws IOException {
        var output = output(process);
        System.out.print(commands + output);
        // A command prints progress lines only if it runs for several seconds.
        shown.match(output.replaceAll("(?m)^.* \\[[#.]{10}] \\d+%.*\n", ""))
                .ifPresentOrElse(
                        values::putAll, () -> differences.add(difference(commands, output, shown)));
    }

    private static String difference(String commands, String output, ShownOutput shown) {
        return "%n%sprinted:%n%sbut the page shows:%n%s".formatted(commands, output, shown.text());
    }

    private Process start(String commands) throws IOException {
        var script = String.join("\n", exports) + "\n" + commands;
        for (var value : values.entrySet()) {
            script = script.replace(value.getKey(), value.getValue());
        }
        processes.add(launcher.start(log(processes.size()), script));
        return processes.getLast();
    }

    private Path log(int index) {
        return logs.resolve("output-%s.txt".formatted(index));
    }

    private String output(Process process) throws IOException {
        return Files.readString(log(processes.indexOf(process)));
    }

    private void stopAll() {
        var all =
                processes.stream()
                        .filter(Process::isAlive)
                        .flatMap(process ->
                                Stream.concat(Stream.of(process.toHandle()), process.descendants()))
                        .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }
}
