package io.moldau.cli.dev;

import io.moldau.broker.config.HttpEndpoint.Service;
import io.moldau.broker.setting.SettingUnits;
import io.moldau.broker.text.Json;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.MoldauCommand;
import io.moldau.cli.common.ReportFormat;
import io.moldau.cli.dev.cluster.ClusterSpec;
import io.moldau.cli.dev.cluster.HttpAddresses;
import io.moldau.cli.dev.cluster.LocalSecret;
import io.moldau.cli.dev.cluster.LocalStore;
import io.moldau.cli.dev.cluster.PortReservations;
import io.moldau.cli.node.DefaultDataDirectory;
import io.moldau.env.BuildInfo;
import io.moldau.env.Environment;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `moldau dev`: runs a local cluster in the foreground. Each node is a `moldau start` process,
/// unless the options ask for a test cluster, which [TestClusterRunner] runs.
@Command(
        name = "dev",
        description = {
            "Run a cluster on this machine until Ctrl-C or SIGTERM.",
            "Node 1 listens for clients on --port, node 2 on the next port, and so on.",
            "If a node exits, the others continue."
        })
public final class DevCommand extends MoldauCommand {
    private static final int NODES_MAX = ClusterSpec.NODES_MAX;
    private static final int CLUSTER_PORT_OFFSET = 100;
    private static final int FIRST_ADMIN_PORT = 9644;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final long START_REQUEST_POLL_MS = 200;
    private static final int PORT_MAX = 65_535 - CLUSTER_PORT_OFFSET - NODES_MAX;

    @Option(
            names = {"-n", "--nodes"},
            paramLabel = "COUNT",
            defaultValue = "3",
            description = "number of nodes (default: 3)")
    private int count;

    @Option(
            names = {"-d", "--data"},
            paramLabel = "DIR",
            description = "parent of the nodes' data directories")
    private Path data;

    @Option(
            names = {"-p", "--port"},
            paramLabel = "PORT",
            defaultValue = "9092",
            description = "client port of the first node (default: 9092)")
    private int port;

    @Option(names = "--override", paramLabel = "KEY=VALUE", description = "setting for all nodes")
    private final Map<String, String> overrides = new LinkedHashMap<>();

    @Option(
            names = "--ephemeral",
            description =
                    "for tests: use free ports, a temporary directory and short timers, and exit"
                            + " when standard input closes")
    private boolean ephemeral;

    @Option(
            names = "--faults",
            description = "for tests: inject faults through an HTTP endpoint on loopback")
    private boolean faults;

    @Option(
            names = "--tiered",
            description =
                    "give the nodes an object store for tiered topics and backups, and a key, in the data directory")
    private boolean tiered;

    @Option(
            names = "--schema-registry",
            description =
                    "serve the schema registry, on port 8081 of the first node and the next ports of the others; with --ephemeral, on free ports")
    private boolean hasRegistry;

    @Option(
            names = "--format",
            paramLabel = "text|json",
            defaultValue = "text",
            description =
                    "json prints one line when the cluster is ready, and the log on standard error")
    private ReportFormat format;

    @Option(
            names = "--start-node",
            paramLabel = "ID",
            description =
                    "start a node again that has exited, in the moldau dev that runs with the same --data")
    private Integer nodeToStart;

    /// By node id minus 1. A node that is started again replaces its entry.
    private final List<DevNode> nodes = new CopyOnWriteArrayList<>();

    private final BlockingQueue<DevNode> exited = new LinkedBlockingQueue<>();
    private final Object outputLock = new Object();

    private HttpAddresses admin;
    private HttpAddresses registry;
    private HttpAddresses httpProduce;

    /// Set if a signal stops the nodes, so that their exit is not a failure.
    private volatile boolean stopRequested;

    private final Instant startTime = Instant.now();
    private final DefaultDataDirectory defaultDirectory =
            DefaultDataDirectory.of("moldau-dev", System.getenv());

    @Override
    protected int run() throws Exception {
        validateOptions();
        if (nodeToStart != null) {
            new ExitedNodes(dataDirectory()).requestStart(nodeToStart);
            print(
                    "Node %s is being started; its log is in the output of moldau dev."
                            .formatted(nodeToStart));
            return ExitStatus.OK;
        }
        if (data == null && !ephemeral) {
            defaultDirectory.notice().ifPresent(this::log);
        }
        if (tiered) {
            overrides.put(LocalStore.ENABLE, "true");
        }
        if (hasRegistry) {
            overrides.putIfAbsent(
                    HttpAddresses.REGISTRY_LISTEN, ephemeral ? "127.0.0.1:0" : "127.0.0.1");
        }
        if (ephemeral || faults) {
            return runTestCluster();
        }
        registry = HttpAddresses.of(Service.REGISTRY, overrides, count, DevCommand::portOrFree);
        httpProduce = HttpAddresses.of(Service.PRODUCE, overrides, count, DevCommand::portOrFree);
        for (int id = 1; id <= count; id++) {
            PortReservations.requireFree(clientPort(id));
            PortReservations.requireFree(clusterPort(id));
        }
        admin = adminAddresses();
        Runtime.getRuntime().addShutdownHook(new Thread(this::stopOnSignal, "stop"));
        try {
            for (int id = 1; id <= count; id++) {
                startNode(id);
            }
            if (awaitReady()) {
                print(format == ReportFormat.JSON ? Json.of(readyFields()) : banner());
                supervise();
            }
            if (stopRequested) {
                return ExitStatus.OK;
            }
            throw nodeExitFailure();
        } finally {
            stopAll();
        }
    }

    /// Synchronized with [#stopAll], so that no node outlives this process.
    private synchronized void startNode(int id) {
        if (stopRequested) {
            return;
        }
        var node = DevNode.start(id, arguments(id), this::log);
        if (id > nodes.size()) {
            nodes.add(node);
        } else {
            nodes.set(id - 1, node);
        }
        node.onExit(() -> exited.add(node));
    }

    /// Reports the nodes that exit and starts them on request, until none is running.
    private void supervise() throws IOException, InterruptedException {
        var waiting = new ExitedNodes(dataDirectory());
        while (true) {
            var node = exited.poll(START_REQUEST_POLL_MS, TimeUnit.MILLISECONDS);
            if (stopRequested || nodes.stream().noneMatch(DevNode::isAlive)) {
                return;
            }
            if (node != null) {
                waiting.add(node.id());
                log(exitNotice(node));
            }
            waiting.takeRequested().forEach(this::startNode);
        }
    }

    private String exitNotice(DevNode node) {
        long running = nodes.stream().filter(DevNode::isAlive).count();
        var directory =
                data == null
                        ? ""
                        : " --data '%s'"
                                .formatted(dataDirectory().toString().replace("'", "'\\''"));
        return "Node %s exited with status %s, which leaves %s of %s running. To start it again, run: moldau dev --start-node %s%s"
                .formatted(node.id(), node.exitStatus(), running, count, node.id(), directory);
    }

    private int runTestCluster() throws IOException {
        boolean hasFixedPorts =
                !ephemeral || spec().commandLine().getParseResult().hasMatchedOption("--port");
        var ports =
                IntStream.rangeClosed(1, count)
                        .map(id -> hasFixedPorts ? clientPort(id) : 0)
                        .boxed()
                        .toList();
        var cluster =
                new ClusterSpec(
                        ports, SettingUnits.toPlain(overrides), Map.of(), ephemeral, faults);
        var runner = new TestClusterRunner(session(), cluster, format == ReportFormat.JSON);
        return ephemeral ? runner.runEphemeral() : runner.runIn(dataDirectory());
    }

    private void validateOptions() {
        if (count < 1 || count > NODES_MAX) {
            throw CliException.usage(
                    "Invalid value -n %s: the number of nodes must be between 1 and %s."
                            .formatted(count, NODES_MAX));
        }
        if (port < 1 || port > PORT_MAX) {
            throw CliException.usage("--port %s is out of range.".formatted(port));
        }
        if (nodeToStart != null && (ephemeral || faults)) {
            throw CliException.usage(
                    "--start-node cannot be combined with --ephemeral or --faults: use the control endpoint of that cluster.");
        }
        if (ephemeral && data != null) {
            throw CliException.usage(
                    "--ephemeral uses a temporary directory: remove it or --data.");
        }
    }

    private static int portOrFree(int wanted) {
        return wanted == 0 ? FreePorts.next() : wanted;
    }

    /// Without a setting, returns the first free ports from the default admin port on. Another node
    /// on this machine may already use the default.
    private HttpAddresses adminAddresses() {
        Environment.ofProcess()
                .get("MOLDAU_ADMIN_LISTEN")
                .ifPresent(value -> overrides.putIfAbsent(HttpAddresses.ADMIN_LISTEN, value));
        if (overrides.containsKey(HttpAddresses.ADMIN_LISTEN)) {
            return HttpAddresses.ofAdmin(overrides, count, DevCommand::portOrFree);
        }
        var settings = new LinkedHashMap<>(overrides);
        settings.put(HttpAddresses.ADMIN_LISTEN, "127.0.0.1:0");
        var free =
                IntStream.iterate(FIRST_ADMIN_PORT, each -> each + 1)
                        .filter(PortReservations::isFree)
                        .iterator();
        return HttpAddresses.ofAdmin(settings, count, _ -> free.nextInt());
    }

    private int clientPort(int id) {
        return port + id - 1;
    }

    private int clusterPort(int id) {
        return clientPort(id) + CLUSTER_PORT_OFFSET;
    }

    private String addresses(String host, IntUnaryOperator ports) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> host + ":" + ports.applyAsInt(id))
                .collect(Collectors.joining(","));
    }

    private List<String> arguments(int id) {
        var settings = new LinkedHashMap<String, String>();
        settings.put("node.id", Integer.toString(id));
        settings.put("cluster.listen", "127.0.0.1:" + clusterPort(id));
        settings.putAll(LocalStore.prepare(overrides, dataDirectory()));
        settings.putAll(LocalSecret.settings(settings, dataDirectory()));
        settings.putAll(admin.settingsOf(id));
        settings.putAll(registry.settingsOf(id));
        settings.putAll(httpProduce.settingsOf(id));
        var arguments = new ArrayList<>(List.of("start"));
        arguments.addAll(List.of("--listen", "127.0.0.1:" + clientPort(id)));
        arguments.addAll(List.of("--data", dataDirectory().resolve("node-" + id).toString()));
        arguments.addAll(List.of("--join", addresses("127.0.0.1", this::clusterPort)));
        settings.forEach(
                (key, value) -> arguments.addAll(List.of("--override", key + "=" + value)));
        return arguments;
    }

    private Path dataDirectory() {
        return data == null ? defaultDirectory.path() : data.toAbsolutePath().normalize();
    }

    /// @return false if a node exited before all were ready
    private boolean awaitReady() throws InterruptedException {
        while (!nodes.stream().allMatch(DevNode::isReady)) {
            if (!exited.isEmpty()) {
                return false;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return true;
    }

    private CliException nodeExitFailure() {
        var exits =
                nodes.stream()
                        .filter(node -> !node.isAlive())
                        .map(node ->
                                "node %s exited with status %s"
                                        .formatted(node.id(), node.exitStatus()))
                        .collect(Collectors.joining(", "));
        return CliException.failure(
                "%s%s."
                        .formatted(
                                Character.toUpperCase(exits.charAt(0)) + exits.substring(1),
                                nodes.stream().anyMatch(DevNode::isAlive)
                                        ? "; the others were stopped"
                                        : ""));
    }

    private Map<String, Object> readyFields() {
        return TestClusterRunner.readyFields(
                addresses("127.0.0.1", this::clientPort), dataDirectory(), null, registry.urls());
    }

    private String banner() {
        var bootstrap = addresses("localhost", this::clientPort);
        var first = "localhost:" + clientPort(1);
        var last = "localhost:" + clientPort(count);
        var lines = new ArrayList<String>();
        double seconds = Duration.between(startTime, Instant.now()).toMillis() / 1000.0;
        var ready = String.format(Locale.ROOT, "  %s nodes, ready after %.2f s", count, seconds);
        lines.add(session().bold("Moldau " + BuildInfo.version()) + session().dim(ready));
        addLine(lines, "data", dataDirectory() + "/node-1 to node-" + count);
        addLine(lines, "clients", bootstrap);
        admin.firstUrl().ifPresent(url -> addLine(lines, "console", url));
        if (registry.urls() != null) {
            addLine(lines, "schemas", registry.urls());
        }
        httpProduce.firstUrl().ifPresent(url -> addLine(lines, "http", url));
        addLine(lines, "produce", "echo hello | moldau produce greetings -b " + first);
        addLine(lines, "consume", "moldau consume greetings -b " + last);
        addLine(lines, "nodes", "moldau nodes list -b " + first);
        admin.firstUrl()
                .map(url -> url.replaceFirst("^http://", ""))
                .ifPresent(url -> addLine(lines, "health", "curl %s/safe-to-stop".formatted(url)));
        addLine(
                lines,
                "pids",
                nodes.stream()
                        .map(node -> "node %s: %s".formatted(node.id(), node.pid()))
                        .collect(Collectors.joining(", ")));
        lines.add("  Ctrl-C stops all nodes.");
        return String.join("\n", lines);
    }

    private void addLine(List<String> lines, String name, String text) {
        lines.add("  " + session().dim("%-8s".formatted(name)) + " " + text);
    }

    private void log(String line) {
        if (format == ReportFormat.JSON) {
            session().err().println(line);
        } else {
            print(line);
        }
    }

    private void print(String line) {
        synchronized (outputLock) {
            session().out().print(line + "\n");
            session().out().flush();
        }
    }

    private synchronized void stopAll() {
        nodes.forEach(DevNode::requestShutdown);
        nodes.forEach(DevNode::awaitExit);
    }

    /// Uses `halt`, because the JVM would exit with 128 plus the signal number even after a clean
    /// shutdown.
    private void stopOnSignal() {
        stopRequested = true;
        stopAll();
        Runtime.getRuntime().halt(ExitStatus.OK);
    }
}
