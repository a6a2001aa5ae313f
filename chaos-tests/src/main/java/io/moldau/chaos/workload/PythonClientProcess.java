package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp.Send;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;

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
                .map(python -> start(python, script, library, config, name))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /// Returns the Java client's settings and the options of its login module, one per line.
    static String securityOf(Map<String, String> settings) {
        var all = new HashMap<String, Object>(settings);
        var jaas = settings.get(SaslConfigs.SASL_JAAS_CONFIG);
        if (jaas != null) {
            var login =
                    JaasContext.loadClientContext(
                            Map.of(SaslConfigs.SASL_JAAS_CONFIG, new Password(jaas)));
            all.putAll(login.configurationEntries().getFirst().getOptions());
        }
        return all.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .collect(Collectors.joining("\n"));
    }

    private static Optional<PythonClientProcess> start(
            String python, Path script, String library, WorkloadConfig config, String name) {
        var command =
                new ProcessBuilder(python, script.toString(), library, config.bootstrap(), name)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        // Other users can read the arguments of a process, but not its environment.
        command.environment().put("CLIENT_SECURITY", securityOf(config.security()));
        PythonClientProcess client;
        try {
            client = new PythonClientProcess(command.start());
        } catch (IOException _) {
            return Optional.empty(); // This interpreter does not exist.
        }
        if (client.readyLine.startsWith("ready ")) {
            return Optional.of(client);
        }
        client.close();
        return Optional.empty();
    }

    /// Leaves an up-to-date script alone, because another client may be reading it.
    private static synchronized void unpack(Path script) {
        try (InputStream in = PythonClientProcess.class.getResourceAsStream(SCRIPT)) {
            var bytes = in.readAllBytes();
            if (!Files.exists(script) || !Arrays.equals(Files.readAllBytes(script), bytes)) {
                Files.write(script, bytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the library version, such as `librdkafka 2.0.2 (confluent_kafka 1.7.0)`.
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

    /// The result of sending records.
    ///
    /// @param offsets the offsets of the acknowledged records
    /// @param rejected the records that definitely failed
    /// @param error the first error, or an empty string
    record SendResponse(Map<Send, Long> offsets, Set<Send> rejected, String error) {}

    /// Sends records in this order, and waits for their results.
    SendResponse send(KeySpace keys, List<Send> sends) {
        var records =
                sends.stream()
                        .map(send -> argument(keys.partition((int) send.key()), send.value()));
        var response = request("send " + joined(records));
        var parts = response.split(" # ", 2);
        var tokens = parts[0].split(" ", -1);
        if (!tokens[0].equals("sent") || tokens.length != sends.size() + 1) {
            return new SendResponse(Map.of(), Set.of(), response);
        }
        var offsets = new HashMap<Send, Long>();
        var rejected = new HashSet<Send>();
        for (int i = 0; i < sends.size(); i++) {
            var token = tokens[i + 1];
            if (token.equals("!")) {
                rejected.add(sends.get(i));
            } else if (!token.equals("-")) {
                offsets.put(sends.get(i), Long.parseLong(token));
            }
        }
        return new SendResponse(offsets, rejected, parts.length == 2 ? parts[1] : "");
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

    /// Formats a partition with an offset or a value.
    static String argument(TopicPartition partition, long number) {
        return "%s:%s:%s".formatted(partition.topic(), partition.partition(), number);
    }

    /// Joins the arguments of a request.
    static String joined(Stream<?> arguments) {
        return arguments.map(Object::toString).collect(Collectors.joining(" "));
    }
}
