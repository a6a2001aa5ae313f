package io.moldau.chaos.run;

import io.moldau.chaos.agent.DiskImpairer;
import io.moldau.chaos.agent.DiskImpairment;
import io.moldau.chaos.proxy.ProxyNetwork;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.chaos.run.ClusterProcess.Addresses;
import io.moldau.env.Invariant;
import io.moldau.env.ShardCounts;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/// A cluster that the harness starts. Each node is a process with its own directory, and all
/// inter-node traffic passes through a [ProxyNetwork] that can inject faults.
///
/// The last node may have its data on a [SmallDisk] for disk-full faults.
public final class ManagedCluster implements ClusterControl {
    private static final String HEAP_OPTIONS = "KAFKA_HEAP_OPTS";

    /// The heap is small because several brokers share the machine with their clients.
    private static final String SMALL_HEAP = "-Xms24m -Xmx384m";

    private static final int RACKS = 3;
    private static final String SHARDS = "num.io.threads=";

    private final Path hostsDirectory = newHostsDirectory();
    private final DiskImpairer diskImpairer = new DiskImpairer(hostsDirectory);
    private final OrphanKiller orphanKiller = new OrphanKiller();
    private final ClockOffsets clockOffsets = new ClockOffsets(System.currentTimeMillis());
    private final Setup setup;
    private final NodePorts ports;
    private final ProxyNetwork network;
    private final ClusterProcess processes;
    private final Map<Integer, Boolean> expectedRunning = new ConcurrentHashMap<>();
    private final Optional<SmallDisk> smallDisk;
    private final List<String> skipped = new ArrayList<>();

    /// The parameters for starting a cluster.
    ///
    /// @param executable the `moldau` executable, or a program that accepts the same command line
    /// @param home the real path of the parent of the node directories `node-1`, `node-2` and so on
    /// @param count the number of nodes
    /// @param spares the number of further nodes, which run only while a fault adds them
    /// @param overrides the settings of every node, as `key=value`
    /// @param smallDiskMb the size of the last node's separate disk, or 0 for none
    /// @param hasRacks whether the nodes are in three racks, with consecutive ids in each
    /// @param securityArguments the security options of every node; if there are any, clients use a
    ///   SASL_SSL listener, and the plaintext listener serves only the startup probe
    /// @param seed determines the number of shards of each node, unless it is overridden
    public record Setup(
            Path executable,
            Path home,
            int count,
            int spares,
            List<String> overrides,
            int smallDiskMb,
            boolean hasRacks,
            List<String> securityArguments,
            long seed) {
        public Setup {
            overrides = List.copyOf(overrides);
        }
    }

    private ManagedCluster(Setup setup) {
        this.setup = setup;
        ports = NodePorts.reserve(setup.count() + setup.spares());
        var peerPorts = allIds().stream().collect(Collectors.toMap(id -> id, ports::peer));
        network = ProxyNetwork.between(peerPorts, ids());
        smallDisk =
                setup.smallDiskMb() > 0
                        ? SmallDisk.mount(
                                layout(setup.count()).root(), setup.smallDiskMb(), skipped)
                        : Optional.empty();
        processes =
                new ClusterProcess(
                        setup.executable().toAbsolutePath(),
                        setup.home(),
                        setup.count(),
                        id -> new Addresses(ports.client(id), network.address(id), ports.admin(id)),
                        this::customize);
        spareIds().forEach(_ -> processes.addNode());
    }

    /// Starts all nodes and waits until they serve requests.
    ///
    /// @throws UncheckedIOException if the proxy addresses cannot be bound
    /// @throws IllegalStateException if a node fails to start
    public static ManagedCluster start(Setup setup) {
        return start(setup, BrokerProcess::launch);
    }

    /// Like [#start(Setup)], but the nodes run `moldau restore` with these options.
    public static ManagedCluster restore(Setup setup, List<String> options) {
        return start(setup, (node, environment) -> node.launchRestore(options, environment));
    }

    private static ManagedCluster start(
            Setup setup, BiConsumer<BrokerProcess, Map<String, String>> launcher) {
        var cluster = new ManagedCluster(setup);
        try {
            cluster.ids().forEach(id -> cluster.launch(id, 0, launcher));
            cluster.ids().forEach(id -> cluster.processes.node(id).awaitServing());
            cluster.ids().forEach(id -> cluster.expectedRunning.put(id, true));
            return cluster;
        } catch (IllegalStateException e) {
            cluster.close();
            throw e;
        }
    }

    private Launch customize(int id, Launch base) {
        network.writeHosts(id, hostsDirectory.resolve("node-" + id));
        var prefix = new ArrayList<>(Sessions.prefix());
        onSmallDisk(id).ifPresent(disk -> prefix.addAll(List.of(disk.prefix())));
        var launch = base.withArguments(placementArguments(id)).withOverrides(SHARDS + shards(id));
        if (!setup.securityArguments().isEmpty()) {
            var secure = "127.0.0.1:" + ports.secure(id);
            launch =
                    launch.withSecondListener("SASL_SSL://" + secure)
                            .withArguments(setup.securityArguments().toArray(String[]::new));
        }
        var heap = System.getenv().getOrDefault(HEAP_OPTIONS, SMALL_HEAP);
        return launch.withOverrides(setup.overrides().toArray(String[]::new))
                .withEnvironment(Map.of(HEAP_OPTIONS, heap))
                .withPrefix(prefix.toArray(String[]::new));
    }

    private String[] placementArguments(int id) {
        var layout = layout(id);
        var logs = layout.logs().stream().map(Path::toString).collect(Collectors.joining(","));
        var arguments = new ArrayList<>(List.of("--data", logs));
        if (layout.hasSeparateMetadata()) {
            arguments.addAll(List.of("--override", "metadata.log.dir=" + layout.metadata()));
        }
        if (setup.hasRacks()) {
            arguments.addAll(List.of("--override", "broker.rack=" + rack(id)));
        }
        return arguments.toArray(String[]::new);
    }

    private static Path newHostsDirectory() {
        try {
            return Files.createTempDirectory("moldau-hosts-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Optional<SmallDisk> onSmallDisk(int id) {
        return id == setup.count() ? smallDisk : Optional.empty();
    }

    /// Returns the size-limited disk of the last node, if it has one.
    public Optional<SmallDisk> smallDisk() {
        return smallDisk;
    }

    /// Returns the features that are unavailable on this machine, each with its reason.
    public List<String> skipped() {
        return List.copyOf(skipped);
    }

    public ProxyNetwork network() {
        return network;
    }

    @Override
    public List<Integer> ids() {
        return IntStream.rangeClosed(1, setup.count()).boxed().toList();
    }

    @Override
    public String bootstrap() {
        boolean isSecure = !setup.securityArguments().isEmpty();
        return ids().stream()
                .map(id -> "127.0.0.1:" + (isSecure ? ports.secure(id) : ports.client(id)))
                .collect(Collectors.joining(","));
    }

    /// Returns the ids of the spare nodes, which are not among the [#ids].
    public List<Integer> spareIds() {
        return allIds().stream().skip(setup.count()).toList();
    }

    private List<Integer> allIds() {
        return IntStream.rangeClosed(1, setup.count() + setup.spares()).boxed().toList();
    }

    /// Returns the nodes, including spare ones, that have started and that no fault has stopped.
    public List<Integer> runningIds() {
        return allIds().stream().filter(id -> expectedRunning.getOrDefault(id, false)).toList();
    }

    /// Returns the inter-node port of a node on 127.0.0.1.
    int peerPort(int id) {
        return ports.peer(id);
    }

    /// Returns the value of `cluster.secret`, if the nodes have that setting.
    Optional<String> clusterSecret() {
        return Stream.concat(setup.securityArguments().stream(), setup.overrides().stream())
                .filter(setting -> setting.startsWith("cluster.secret="))
                .reduce((_, last) -> last)
                .map(setting -> setting.substring(setting.indexOf('=') + 1));
    }

    /// Returns the value of `num.io.threads` of a node.
    public String shards(int id) {
        return setup.overrides().stream()
                .filter(setting -> setting.startsWith(SHARDS))
                .map(setting -> setting.substring(SHARDS.length()))
                .reduce(Integer.toString(ShardCounts.draw(setup.seed(), id)), (_, last) -> last);
    }

    /// Returns the rack of a node. In a cluster without racks, each node counts as one.
    public String rack(int id) {
        return "rack-" + (setup.hasRacks() ? 1 + (id - 1) * RACKS / setup.count() : id);
    }

    /// Returns the directories of a node, with the paths that the node uses.
    public NodeLayout layout(int id) {
        return NodeLayout.of(id, setup.home().resolve("node-" + id).resolve("data"));
    }

    /// Returns the path through which this process can access a directory of a node's layout.
    public Path hostPath(int id, Path directory) {
        return onSmallDisk(id)
                .map(disk -> disk.hostPath(layout(id).root().relativize(directory).toString()))
                .orElse(directory);
    }

    /// Returns the [#hostPath] of each log directory and of the metadata directory of a node.
    public List<Path> directories(int id) {
        return layout(id).all().stream().map(directory -> hostPath(id, directory)).toList();
    }

    /// Returns the size of the file system that holds the directories of a node.
    public long diskBytes(int id) {
        return hostPath(id, layout(id).root()).toFile().getTotalSpace();
    }

    /// Impairs a directory of a node's layout until the returned handle is closed or the node
    /// stops.
    public Closeable impairDisk(int id, Path directory, DiskImpairment impairment)
            throws IOException {
        var node = processes.node(id);
        synchronized (node) {
            return diskImpairer.impair(node.pid(), directory, impairment);
        }
    }

    @Override
    public void kill(int id) {
        var node = processes.node(id);
        synchronized (node) {
            expectedRunning.put(id, false);
            node.kill();
        }
    }

    @Override
    public void stop(int id) {
        var node = processes.node(id);
        synchronized (node) {
            expectedRunning.put(id, false);
            int status = node.stop();
            if (status != 0) {
                throw new IllegalStateException(
                        "node %s exited with status %s after SIGTERM".formatted(id, status));
            }
        }
    }

    @Override
    public void start(int id) {
        start(id, 0);
    }

    /// Starts a node whose clock is ahead by this time until its next start.
    public void start(int id, long clockOffsetMs) {
        var node = processes.node(id);
        synchronized (node) {
            launch(id, clockOffsetMs, BrokerProcess::launch);
            node.awaitServing(); // Throws if the node fails to start.
            expectedRunning.put(id, true);
        }
    }

    public ClockOffsets clockOffsets() {
        return clockOffsets;
    }

    private void launch(
            int id, long clockOffsetMs, BiConsumer<BrokerProcess, Map<String, String>> launcher) {
        var node = processes.node(id);
        // The launcher splits the JVM options at spaces, so this path must not contain any.
        var hosts = "-Djdk.net.hosts.file=" + hostsDirectory.resolve("node-" + id);
        var clock = clockOffsetMs == 0 ? "" : "-Dmoldau.clock.offset.ms=" + clockOffsetMs;
        clockOffsets.onStart(id, clockOffsetMs, System.currentTimeMillis());
        launcher.accept(
                node,
                BrokerProcess.jvmEnvironment(
                        hosts, DiskImpairer.JVM_OPTION, Invariant.TEST_CHECKS_OPTION, clock));
        orphanKiller.watch(node.process());
    }

    public void startIfStopped(int id) {
        if (!processes.node(id).isAlive()) {
            start(id);
        }
    }

    /// Sets the executable of all later starts of a node.
    public void replaceExecutable(int id, Path executable) {
        var node = processes.node(id);
        synchronized (node) {
            node.replaceExecutable(executable);
        }
    }

    @Override
    public void pause(int id) {
        var node = processes.node(id);
        synchronized (node) {
            node.pause();
        }
    }

    @Override
    public void resume(int id) {
        var node = processes.node(id);
        synchronized (node) {
            node.resume();
        }
    }

    /// Restarts all nodes that are not running.
    ///
    /// @return a message for each node that exited unexpectedly
    public List<String> restartExitedNodes() {
        var messages = new ArrayList<String>();
        var dead = ids().stream().filter(id -> !processes.node(id).isAlive()).toList();
        for (int id : dead) {
            var node = processes.node(id);
            if (expectedRunning.getOrDefault(id, false)) {
                messages.add(
                        "node %s exited unexpectedly with %s, see %s"
                                .formatted(id, node.describeExit(), node.log()));
            }
        }
        ParallelTasks.forEach(dead, this::start);
        return messages;
    }

    /// Stops all running nodes. A node that does not stop in time is killed and listed in
    /// [#skipped()].
    public void stopAll() {
        for (int id : allIds()) {
            try {
                processes.node(id).close();
            } catch (IllegalStateException e) {
                skipped.add(
                        "node %s did not stop at the end of the run and was killed".formatted(id));
            }
        }
    }

    /// Describes the errors that the nodes have logged and no fault explains; see [LoggedBugs].
    public List<String> loggedBugs() {
        return LoggedBugs.findIn(logs(), true);
    }

    public List<OverdueRequest> overdueRequests() {
        return OverdueRequest.findIn(logs());
    }

    private List<Path> logs() {
        return processes.nodes().stream()
                .flatMap(node -> node.logsOfExecutable().stream())
                .toList();
    }

    @Override
    public void close() {
        stopAll();
        orphanKiller.close();
        smallDisk.ifPresent(SmallDisk::close);
        network.close();
        ports.close();
        delete(hostsDirectory);
    }

    /// Deletes a directory recursively.
    public static void delete(Path directory) {
        try {
            Utils.delete(directory.toFile());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }
}
