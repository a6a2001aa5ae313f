package io.moldau.benchmarks.quorum;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// The process of a [NodeHost]. It executes one command at a time.
@NullMarked
final class HostProcess {
    private final Process process;
    private final int nodeCount;
    private final Path log;

    HostProcess(List<String> command, int nodeCount, Path log) throws IOException {
        this.nodeCount = nodeCount;
        this.log = log;
        this.process =
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
    }

    long pid() {
        return process.pid();
    }

    int nodeCount() {
        return nodeCount;
    }

    CompletableFuture<long[]> send(HostCommand command, long... arguments) {
        var line =
                Arrays.stream(arguments)
                        .mapToObj(number -> " " + number)
                        .collect(Collectors.joining("", command.name(), "\n"));
        return CompletableFuture.supplyAsync(
                () -> exchange(line), task -> Thread.ofPlatform().daemon().start(task));
    }

    private long[] exchange(String request) {
        try {
            process.outputWriter(StandardCharsets.UTF_8).append(request).flush();
            var output = process.inputReader(StandardCharsets.UTF_8);
            for (String line; (line = output.readLine()) != null; ) {
                if (line.startsWith(HostCommand.RESPONSE_PREFIX)) {
                    return Arrays.stream(line.split(" ", -1))
                            .skip(1)
                            .mapToLong(Long::parseLong)
                            .toArray();
                }
                Files.writeString(log, line + "\n", StandardOpenOption.APPEND);
            }
            throw new IOException("the process has exited");
        } catch (IOException e) {
            throw new UncheckedIOException("no response to " + request.strip() + "; see " + log, e);
        }
    }

    /// @param name a signal's name, such as `STOP`
    void signal(String name) throws IOException, InterruptedException {
        var kill =
                new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).inheritIO().start();
        if (kill.waitFor() != 0) {
            throw new IOException("cannot send SIG" + name + " to process " + pid());
        }
    }

    /// Sends SIGKILL.
    CompletableFuture<?> kill() {
        return process.destroyForcibly().onExit();
    }
}
