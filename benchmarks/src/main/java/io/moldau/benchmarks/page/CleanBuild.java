package io.moldau.benchmarks.page;

import io.moldau.benchmarks.compare.Commit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Checks that a measurement would describe one commit with its default options.
@NullMarked
final class CleanBuild {
    private static final String REBUILD = "pass --build as the first argument";

    /// The nodes would inherit them.
    private static final List<String> JVM_VARIABLES =
            List.of(
                    "MOLDAU_AOT",
                    "MOLDAU_JVM_OPTS",
                    "KAFKA_OPTS",
                    "KAFKA_HEAP_OPTS",
                    "JAVA_TOOL_OPTIONS",
                    "JDK_JAVA_OPTIONS",
                    "_JAVA_OPTIONS");

    private CleanBuild() {}

    /// Changes to pages and results are allowed, because the command itself writes some.
    ///
    /// @throws RejectedException if it would not
    static void require(Path checkout, Path executable, Map<String, String> environment)
            throws IOException, InterruptedException {
        var commit = Commit.of(executable);
        if (!commit.matches("[0-9a-f]+")) {
            throw new RejectedException(
                    "the executable's commit is %s; commit all changes, and %s"
                            .formatted(commit, REBUILD));
        }
        var changed =
                Stream.concat(
                                git(checkout, "diff", "--name-only", commit, "--"),
                                git(checkout, "ls-files", "--others", "--exclude-standard"))
                        .filter(file -> !file.startsWith("docs/") && !file.endsWith(".md"))
                        .filter(file -> !file.startsWith("benchmarks/results/"))
                        .limit(5)
                        .toList();
        if (!changed.isEmpty()) {
            throw new RejectedException(
                    "the checkout differs from the executable's commit %s, for example in %s; commit or remove the changes, and %s"
                            .formatted(commit, String.join(", ", changed), REBUILD));
        }
        var cache = Path.of(executable + ".aot");
        if (!Files.exists(cache)
                || Files.getLastModifiedTime(cache).compareTo(Files.getLastModifiedTime(executable))
                        < 0) {
            throw new RejectedException(
                    "the AOT cache %s is missing or older than the executable; %s"
                            .formatted(cache, REBUILD));
        }
        for (var name : JVM_VARIABLES) {
            if (!environment.getOrDefault(name, "").isEmpty()) {
                throw new RejectedException(
                        name + " would change the nodes' JVM options; unset it");
            }
        }
    }

    private static Stream<String> git(Path checkout, String... arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("git", "-C", checkout.toString()));
        command.addAll(List.of(arguments));
        var process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new RejectedException(
                    "'%s' failed, so the executable is not from this Git checkout; %s"
                            .formatted(String.join(" ", command), REBUILD));
        }
        return output.lines();
    }
}
