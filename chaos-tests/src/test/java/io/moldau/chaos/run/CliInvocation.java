package io.moldau.chaos.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The result of running a `moldau` command in a subprocess.
///
/// @param output the standard output and standard error, combined
public record CliInvocation(int exitStatus, String output) {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    public static CliInvocation run(String... arguments) {
        return run(TIMEOUT, arguments);
    }

    /// @param timeout the time after which the process is killed and the call fails
    public static CliInvocation run(Duration timeout, String... arguments) {
        return run(timeout, Map.of(), arguments);
    }

    /// @param variables in addition to those of this process
    public static CliInvocation run(Map<String, String> variables, String... arguments) {
        return run(TIMEOUT, variables, arguments);
    }

    private static CliInvocation run(
            Duration timeout, Map<String, String> variables, String... arguments) {
        var line = new ArrayList<>(List.of(AcceptanceSupport.executable().toString()));
        line.addAll(List.of(arguments));
        try {
            var directory =
                    Files.createDirectories(AcceptanceSupport.workDirectory().resolve("commands"));
            var output = Files.createTempFile(directory, "moldau", ".out");
            var builder = new ProcessBuilder(line).redirectErrorStream(true);
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            builder.environment().putAll(variables);
            var process = builder.redirectOutput(output.toFile()).start();
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                throw new IllegalStateException(line + " timed out: " + Files.readString(output));
            }
            return new CliInvocation(process.exitValue(), Files.readString(output));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
