package io.moldau.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A network namespace without a connection to the machine's network. It belongs to a new user
/// namespace, so it needs no root privileges, and exists until it is closed.
public final class NetworkNamespace implements AutoCloseable {
    private static final List<String> HOLD =
            List.of("sh", "-c", "ip link set lo up && echo ready && exec cat");

    private final Process holder;
    private final Path directory;
    private final List<Process> started = new ArrayList<>();

    public record Result(int status, String output) {}

    private NetworkNamespace(List<String> prefix, Path directory) throws IOException {
        this.directory = directory;
        holder =
                new ProcessBuilder(Stream.concat(prefix.stream(), HOLD.stream()).toList())
                        .redirectErrorStream(true)
                        .start();
        var line = holder.inputReader().readLine();
        Prerequisites.require(
                "ready".equals(line),
                "unshare and ip must be able to create a network namespace: " + line);
    }

    /// @param directory receives the output of the commands
    public static NetworkNamespace create(Path directory) throws IOException {
        return new NetworkNamespace(List.of("unshare", "-rn"), directory);
    }

    /// Creates a second namespace, and connects the two with a virtual cable.
    public NetworkNamespace connect(String ownAddress, String otherAddress) throws Exception {
        var other = new NetworkNamespace(inside(List.of("unshare", "-n")), directory);
        started.add(other.holder);
        var link =
                run(
                        Map.of(),
                        List.of(
                                "ip",
                                "link",
                                "add",
                                "cable",
                                "type",
                                "veth",
                                "peer",
                                "name",
                                "cable",
                                "netns",
                                Long.toString(other.holder.pid())));
        Prerequisites.require(
                link.status() == 0, "the kernel must support veth devices: " + link.output());
        configure(ownAddress);
        other.configure(otherAddress);
        return other;
    }

    /// Gives this namespace an address on a bridge, for [#attach].
    public void addBridge(String address) throws Exception {
        var result =
                run(
                        Map.of(),
                        List.of(
                                "sh",
                                "-c",
                                "ip link add lan type bridge && ip address add %s/24 dev lan && ip link set lan up"
                                        .formatted(address)));
        Prerequisites.require(
                result.status() == 0, "the kernel must support bridges: " + result.output());
    }

    /// Creates a namespace on this one's bridge. The caller closes it.
    public NetworkNamespace attach(String address) throws Exception {
        var other = new NetworkNamespace(inside(List.of("unshare", "-n")), directory);
        long pid = other.holder.pid();
        var link =
                run(
                        Map.of(),
                        List.of(
                                "sh",
                                "-c",
                                "ip link add v%s type veth peer name cable netns %s && ip link set v%s master lan up"
                                        .formatted(pid, pid, pid)));
        assertThat(link.status()).as(link.output()).isZero();
        other.configure(address);
        return other;
    }

    private void configure(String address) throws Exception {
        var result =
                run(
                        Map.of(),
                        List.of(
                                "sh",
                                "-c",
                                "ip address add %s/24 dev cable && ip link set cable up"
                                        .formatted(address)));
        assertThat(result.status()).as(result.output()).isZero();
    }

    private List<String> inside(List<String> command) {
        return Stream.concat(
                        Stream.of(
                                "nsenter",
                                "-t",
                                Long.toString(holder.pid()),
                                "-U",
                                "-n",
                                "--preserve-credentials"),
                        command.stream())
                .toList();
    }

    /// Starts a process, which is killed when the namespace is closed.
    public Process start(Map<String, String> environment, List<String> command, Path output)
            throws IOException {
        var builder =
                new ProcessBuilder(inside(command))
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        started.add(builder.start());
        return started.getLast();
    }

    public Result run(Map<String, String> environment, List<String> command) throws Exception {
        var output = Files.createTempFile(directory, "command", ".log");
        var process = start(environment, command, output);
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("%s ends", command).isTrue();
        return new Result(process.exitValue(), Files.readString(output));
    }

    @Override
    public void close() {
        started.add(holder);
        for (var process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }
}
