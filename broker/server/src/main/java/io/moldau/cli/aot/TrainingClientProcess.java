package io.moldau.cli.aot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.cli.aot.TrainingClient.Step;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;

/// The child process that runs [TrainingClient]. In the JVM of the nodes, the clients would add
/// their classes to the cache, and their types to the profiles of the methods that both call.
final class TrainingClientProcess implements AutoCloseable {
    private final Process process;
    private final PrintStream input;

    private TrainingClientProcess(Process process) {
        this.process = process;
        this.input = new PrintStream(process.getOutputStream(), true, UTF_8);
    }

    static TrainingClientProcess start() throws IOException {
        var builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-Xlog:disable",
                        "--sun-misc-unsafe-memory-access=allow",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        TrainingClient.class.getName());
        return new TrainingClientProcess(
                builder.redirectError(ProcessBuilder.Redirect.INHERIT).start());
    }

    /// Returns the step's result when the step has ended.
    String run(Step step, String brokers) throws IOException {
        input.println(step + " " + brokers);
        var result = process.inputReader(UTF_8).readLine();
        if (result == null) {
            throw new IOException("the training client failed in the step " + step);
        }
        return result;
    }

    @Override
    public void close() {
        input.close();
        process.onExit().join();
    }
}
