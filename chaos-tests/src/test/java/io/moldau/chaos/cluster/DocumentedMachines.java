package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the commands of a section of docs/operate/disaster-recovery.md on machines that are
/// directories and loopback addresses. A command's host names and its data directory are replaced.
final class DocumentedMachines implements AutoCloseable {
    private static final String DATA = "/var/lib/moldau";
    private static final Pattern PEER = Pattern.compile("(\\w+):9094");

    private final Path home;
    private final Map<String, Machine> machines = new HashMap<>();
    private final ClusterProcess cluster = new ClusterProcess();

    record Machine(Path home, int clientPort, String peerAddress, String adminAddress) {
        Path data() {
            return home.resolve("data");
        }

        String bootstrap() {
            return "127.0.0.1:" + clientPort;
        }
    }

    /// @param output standard output and standard error
    record Result(int status, String output) {}

    DocumentedMachines(String name) {
        Prerequisites.requireLoopback("127.0.0.2");
        home = AcceptanceSupport.launch(name).home();
    }

    /// Returns the commands in the code blocks below a heading, in order.
    static Deque<String> commandsOf(String heading) throws IOException {
        return Files.readAllLines(
                        AcceptanceSupport.checkout().resolve("docs/operate/disaster-recovery.md"))
                .stream()
                .map(String::stripLeading)
                .dropWhile(line -> !line.equals("## " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#"))
                .filter(line -> line.startsWith("moldau "))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    Machine machine(String host) {
        int number = machines.size() + 1;
        return machines.computeIfAbsent(
                host,
                _ ->
                        new Machine(
                                home.resolve(host),
                                AcceptanceSupport.freePort(),
                                "127.0.0.%s:%s".formatted(number, AcceptanceSupport.freePort()),
                                "127.0.0.1:" + AcceptanceSupport.freePort()));
    }

    private List<String> arguments(String host, String command) {
        var resolved =
                PEER.matcher(command).replaceAll(match -> machine(match.group(1)).peerAddress());
        return Stream.of(resolved.split(" ", -1))
                .skip(1)
                .map(word -> word.replace(DATA, machine(host).data().toString()))
                .toList();
    }

    /// Starts a node without waiting for it.
    BrokerProcess launch(String host, String command) {
        var machine = machine(host);
        var arguments = arguments(host, command);
        assertThat(arguments.getFirst()).isEqualTo("start");
        var process =
                cluster.add(
                        BrokerProcess.Launch.of(
                                        AcceptanceSupport.executable(),
                                        machine.home().resolve("run-" + cluster.nodes().size()),
                                        machine.clientPort())
                                .withArguments(arguments.stream().skip(1).toArray(String[]::new))
                                .withOverrides(
                                        "cluster.listen=" + machine.peerAddress(),
                                        "admin.listen=" + machine.adminAddress(),
                                        "group.initial.rebalance.delay.ms=0"));
        process.launch();
        return process;
    }

    /// Starts a node on each machine, and waits until all serve clients.
    List<BrokerProcess> start(String command, String... hosts) {
        var started = Stream.of(hosts).map(host -> launch(host, command)).toList();
        started.forEach(BrokerProcess::awaitServing);
        return started;
    }

    /// Runs a command that ends by itself.
    Result run(String host, String command, String input) throws Exception {
        var line = new ArrayList<>(List.of(AcceptanceSupport.executable().toString()));
        line.addAll(arguments(host, command));
        var builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("MOLDAU_BOOTSTRAP", machine(host).bootstrap());
        builder.environment().put("MOLDAU_ADMIN", machine(host).adminAddress());
        var process = builder.start();
        try (var stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        }
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Files.writeString(
                home.resolve("commands.log"),
                "$ %s\n%s".formatted(command, output),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return new Result(process.waitFor(), output);
    }

    /// Moves the data directory to another machine.
    void moveDisk(String from, String to) throws IOException {
        Files.createDirectories(machine(to).home());
        Files.move(machine(from).data(), machine(to).data());
    }

    @Override
    public void close() {
        cluster.kill();
    }
}
