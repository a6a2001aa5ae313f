package io.moldau.chaos.workload;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A Python client in a subprocess, controlled by the line protocol that `remote_client.py`
/// describes. Not thread-safe, except for [#kill()].
final class PythonClientProcess implements AutoCloseable {
    private static final String SCRIPT = "remote_client.py";

    /// The system interpreter comes first, because distributions install their packages for it.
    private static final List<String> PYTHONS = List.of("/usr/bin/python3", "python3");

    private final Process process;
    private final BufferedReader responses;
    private final Writer requests;
    private final String readyLine;

    private PythonClientProcess(Process process) {
        this.process = process;
        responses = process.inputReader(StandardCharsets.UTF_8);
        requests = process.outputWriter(StandardCharsets.UTF_8);
        readyLine = readLine();
    }

    /// Starts a client if its library is installed.
    ///
    /// @param library the name of the library in the script
    /// @return empty if no Python interpreter on this machine has the library
    static Optional<PythonClientProcess> start(WorkloadConfig config, String library, String name) {
        var script = config.directory().resolve(SCRIPT);
        unpack(script);
        return PYTHONS.stream()
                .map(python -> start(python, script, library, config.bootstrap(), name))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<PythonClientProcess> start(
            String python, Path script, String library, String bootstrap, String name) {
        PythonClientProcess client;
        try {
            client =
                    new PythonClientProcess(
                            new ProcessBuilder(python, script.toString(), library, bootstrap, name)
                                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                                    .start());
        } catch (IOException _) {
            return Optional.empty(); // This interpreter does not exist.
        }
        if (client.readyLine.startsWith("ready ")) {
            return Optional.of(client);
        }
        client.close();
        return Optional.empty();
    }

    private static void unpack(Path script) {
        try (InputStream in = PythonClientProcess.class.getResourceAsStream(SCRIPT)) {
            Files.write(script, in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the library version, such as `librdkafka 2.0.2, confluent_kafka 1.7.0`.
    String version() {
        return readyLine.substring("ready ".length());
    }

    /// Sends a request line and waits for the response line.
    ///
    /// @return an empty string if the process has exited
    String request(String line) {
        try {
            requests.write(line + "\n");
            requests.flush();
        } catch (IOException _) {
            return ""; // The process was killed.
        }
        return readLine();
    }

    private String readLine() {
        try {
            var line = responses.readLine();
            return line == null ? "" : line;
        } catch (IOException _) {
            return ""; // The process was killed before it completed the response.
        }
    }

    /// Kills the process. May be called from any thread.
    void kill() {
        process.destroyForcibly();
    }

    @Override
    public void close() {
        kill();
    }

    /// Joins the arguments of a request.
    static String joined(Stream<?> arguments) {
        return arguments.map(Object::toString).collect(Collectors.joining(" "));
    }
}
