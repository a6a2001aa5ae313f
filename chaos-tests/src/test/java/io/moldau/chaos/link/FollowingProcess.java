package io.moldau.chaos.link;

import io.moldau.chaos.clients.DriverScripts;
import io.moldau.chaos.run.AcceptanceSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs [FollowingClients], or its counterpart in Python, with one version of a library.
final class FollowingProcess implements AutoCloseable {
    record Event(String value, long timeMs) {}

    final String name;
    final List<String> kinds;
    private final List<String> command;
    private final Path output;
    private Process process;

    private FollowingProcess(String name, List<String> program, String bootstrap, String words) {
        this.name = name;
        var arguments = List.of(words.split(" ", -1));
        kinds = arguments.stream().filter(word -> !word.contains("=")).toList();
        command = new ArrayList<>(program);
        command.addAll(List.of(bootstrap, name));
        command.addAll(arguments);
        output =
                AcceptanceSupport.cleanDirectory(
                        AcceptanceSupport.workDirectory().resolve("following-" + name));
    }

    static FollowingProcess java(String name, String version, String bootstrap, String words) {
        var jars = AcceptanceSupport.client("kafka-clients-" + version);
        var program = new ArrayList<>(AcceptanceSupport.java("128m"));
        program.addAll(
                List.of(
                        "-cp",
                        AcceptanceSupport.classPath(FollowingClients.class, jars),
                        FollowingClients.class.getName()));
        return new FollowingProcess(name, program, bootstrap, words);
    }

    static FollowingProcess python(String name, Path python, String bootstrap, String words) {
        var script = DriverScripts.extract("following_confluent_kafka_python.py");
        return new FollowingProcess(
                name, List.of(python.toString(), script.toString()), bootstrap, words);
    }

    /// Forgets the events of an earlier process.
    void start() throws IOException {
        close();
        Files.createDirectories(output);
        process =
                new ProcessBuilder(command)
                        .redirectOutput(output.resolve("events").toFile())
                        .redirectError(
                                ProcessBuilder.Redirect.appendTo(output.resolve("log").toFile()))
                        .start();
    }

    List<Event> events(String kind) throws IOException {
        var text = Files.readString(output.resolve("events"));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", -1))
                .filter(words -> words[0].equals(kind))
                .map(words -> new Event(words[1], Long.parseLong(words[2])))
                .toList();
    }

    List<String> values(String kind) throws IOException {
        return events(kind).stream().map(Event::value).toList();
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
