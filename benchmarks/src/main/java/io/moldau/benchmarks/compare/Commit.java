package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Names the commit of the measured executable. The executable does not record it, so it is taken
/// from the checkout.
final class Commit {
    static final String EXECUTABLE = "deploy/target/moldau";

    private Commit() {}

    static String describe(Path checkout, Path executable) throws InterruptedException {
        var built = checkout.resolve(EXECUTABLE);
        try {
            if (!Files.exists(built) || !Files.isSameFile(built, executable)) {
                return "unknown (the executable is not this checkout's)";
            }
            var commit = git(checkout, "rev-parse", "--short=8", "HEAD");
            long builtMs = built.toFile().lastModified();
            if (git(checkout, "ls-files", "*/src/main/*", "*pom.xml", ":!benchmarks")
                    .lines()
                    .anyMatch(
                            source -> checkout.resolve(source).toFile().lastModified() > builtMs)) {
                return "unknown (the executable is older than the sources of "
                        + commit
                        + "; pass --build)";
            }
            boolean clean =
                    git(checkout, "status", "--porcelain", "*/src/main/*", "*pom.xml").isEmpty();
            return clean ? commit : commit + " with uncommitted changes";
        } catch (IOException _) {
            return "unknown (Git cannot describe the checkout)";
        }
    }

    private static String git(Path checkout, String... arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("git", "-C", checkout.toString()));
        command.addAll(List.of(arguments));
        var process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + " failed");
        }
        return output.strip();
    }
}
