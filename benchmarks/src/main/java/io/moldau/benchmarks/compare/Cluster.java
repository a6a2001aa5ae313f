package io.moldau.benchmarks.compare;

import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.run.ProcessStats;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.utils.Utils;

/// The broker processes of one system. Closing the cluster, or terminating this JVM, kills them and
/// deletes their data. Their logs remain.
public final class Cluster implements Measurement.CpuTimes, AutoCloseable {
    private static final int STOP_TIMEOUT_S = 15;

    private final BrokerType type;
    private final Options options;
    private final int size;
    private final Path home;
    private final ClusterProcess processes;
    private final NodeCommands commands;
    private final Set<String> keptTopics = ConcurrentHashMap.newKeySet();
    private final Thread shutdownHook = new Thread(this::destroy, "stop-cluster");

    // These two are guarded by this. A node is removed from `running` before it is stopped on
    // purpose.
    private final Map<Integer, BrokerProcess> running = new HashMap<>();
    private boolean closed;

    public Cluster(BrokerType type, Options options, Path home) throws IOException {
        this(type, options, home, /* isBesideLoad= */ false);
    }

    /// Creates the cluster's directory but starts no process.
    ///
    /// @param isBesideLoad see [Workload#isBesideLoad()]
    Cluster(BrokerType type, Options options, Path home, boolean isBesideLoad) throws IOException {
        this.type = type;
        this.options = options;
        this.size = options.nodes;
        this.home = Files.createDirectories(home);
        this.processes =
                ClusterProcess.of(
                        options.moldau,
                        home,
                        size + Math.max(Options.SCALE_OUT_NODES, options.growth.addedNodes()),
                        options.firstPort == 0
                                ? FreePorts::next
                                : new AtomicInteger(options.firstPort)::getAndIncrement);
        this.commands = new NodeCommands(type, options, home, processes, isBesideLoad);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    BrokerType type() {
        return type;
    }

    boolean measuresJit() {
        return options.measuresJit();
    }

    public String bootstrapServers() {
        return commands.bootstrapServers();
    }

    String address(int id) {
        return processes.node(id).bootstrap();
    }

    public int size() {
        return size;
    }

    LoadConnection connect(int id) throws IOException {
        var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), processes.node(id).port());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
        return new LoadConnection(socket, () -> {});
    }

    public URI adminUri(int id) {
        return processes.adminUri(id);
    }

    /// Returns a file in the working directory of a node.
    public Path fileOf(int id, String name) {
        return processes.node(id).log().resolveSibling(name);
    }

    /// Needs `--tls`, or a cluster for the workloads beside a load.
    String tlsAddress(int id) {
        return commands.tlsAddress(id);
    }

    /// Formats and starts the stopped nodes, and waits until all have registered.
    public Void startEmpty() throws Exception {
        format();
        start();
        try (var clients = new Clients(bootstrapServers(), options)) {
            clients.awaitAllNodes();
        }
        return null;
    }

    /// Replaces the data of the stopped nodes with that of an empty cluster.
    void format() throws IOException, InterruptedException {
        processes.deleteData();
        for (int id = 1; id <= size; id++) {
            format(id);
        }
    }

    private void format(int id) throws IOException, InterruptedException {
        var command = commands.format(id);
        if (!command.isEmpty() && launch(id, command).process().waitFor() != 0) {
            throw new IOException("formatting failed; see " + processes.node(id).log());
        }
    }

    /// Starts nodes that join the cluster, without waiting for them. All others must be running.
    void addNodes(int count) throws IOException, InterruptedException {
        int first;
        synchronized (this) {
            first = running.size() + 1;
        }
        for (int id = first; id < first + count; id++) {
            format(id);
            synchronized (this) {
                running.put(id, launch(id, commands.start(id)));
            }
        }
    }

    /// Starts every node that is not running, without waiting for it.
    public synchronized void start() throws IOException {
        for (int id = 1; id <= size; id++) {
            if (!running.containsKey(id)) {
                running.put(id, launch(id, commands.start(id)));
            }
        }
    }

    /// Runs `moldau restore` on all nodes, which must be empty, without waiting for them.
    public synchronized void restore(String... arguments) throws IOException {
        for (int id = 1; id <= size; id++) {
            running.put(id, launch(id, commands.restore(id, arguments)));
        }
    }

    private synchronized BrokerProcess launch(int id, List<String> command) throws IOException {
        if (closed) {
            throw new IOException("the cluster is closed");
        }
        var node = processes.node(id);
        node.launch(command, commands.environment());
        return node;
    }

    /// Sends SIGKILL to a node and waits until it has exited.
    synchronized void kill(int id) {
        running.remove(id).process().destroyForcibly().onExit().join();
    }

    /// Sends SIGTERM to a node and waits until it has exited.
    public void stop(int id) throws InterruptedException, IOException {
        Process process;
        synchronized (this) {
            process = running.remove(id).process();
        }
        process.destroy();
        if (!process.waitFor(Clients.TIMEOUT_S, TimeUnit.SECONDS)) {
            throw new IOException("node %s did not stop in %s s".formatted(id, Clients.TIMEOUT_S));
        }
    }

    public synchronized long pid(int id) {
        return running.get(id).pid();
    }

    /// Deletes the data of a node that is not running.
    void deleteData(int id) throws IOException {
        Utils.delete(processes.node(id).data().toFile());
    }

    /// Writes the modified pages of the nodes' file system, so that they delay no measurement.
    public void syncFiles() throws IOException, InterruptedException {
        if (new ProcessBuilder("sync", "--file-system", home.toString())
                        .inheritIO()
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("cannot sync " + home);
        }
    }

    public synchronized void killAll() {
        running.clear();
        processes.kill();
    }

    /// Sends SIGTERM to all nodes, and SIGKILL after a timeout: the last nodes have no quorum for a
    /// controlled shutdown.
    void stop() throws InterruptedException {
        List<Process> stopping;
        synchronized (this) {
            stopping = running.values().stream().map(BrokerProcess::process).toList();
            running.clear();
        }
        stopping.forEach(Process::destroy);
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_TIMEOUT_S);
        for (var process : stopping) {
            if (!process.waitFor(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                System.err.println(
                        "  a node did not stop in " + STOP_TIMEOUT_S + " s and is killed");
            }
        }
        killAll();
    }

    /// @throws IllegalStateException if a node has exited without being stopped
    synchronized void requireAlive() {
        running.forEach((id, process) -> {
            if (!process.isAlive()) {
                throw new IllegalStateException(
                        "node %s exited with code %s; see %s"
                                .formatted(id, process.exitStatus(), process.log()));
            }
        });
    }

    /// Returns the user and system time of all running nodes.
    @Override
    public synchronized double cpuSeconds() {
        return running.values().stream().mapToLong(node -> ProcessStats.cpuMs(node.pid())).sum()
                / 1e3;
    }

    /// Returns the part of [#cpuSeconds()] that the JIT compilers have used.
    @Override
    public synchronized double jitSeconds() {
        return running.values().stream()
                .map(process -> Path.of("/proc/" + process.pid() + "/task"))
                .mapToDouble(CompilerThreads::cpuSeconds)
                .sum();
    }

    /// Tells [#awaitFileRemoval()] that a workload's topic has not been deleted.
    void keepTopic(String topic) {
        keptTopics.add(topic);
    }

    /// Bounds the disk use, and keeps the deletion of topics out of the next measurement.
    Void awaitFileRemoval() throws Exception {
        Clients.await(
                "the removal of the deleted topics' files",
                () -> {
                    boolean areEmpty = true;
                    for (int id = 1; id <= size; id++) {
                        areEmpty &= DeletedTopics.empty(processes.node(id).data(), keptTopics);
                    }
                    return areEmpty;
                });
        return null;
    }

    /// Returns the statistics of each running node.
    public synchronized List<ProcessStats> stats() {
        return running.values().stream().map(BrokerProcess::stats).toList();
    }

    /// Returns the resident memory of all running nodes.
    synchronized double rssMib() {
        long bytes =
                running.values().stream().mapToLong(node -> node.stats().residentBytes()).sum();
        return bytes / (double) (1 << 20);
    }

    /// Triggers a full garbage collection and returns the size of a node's live objects.
    double liveHeapMib(int id) throws IOException, InterruptedException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var process =
                new ProcessBuilder(jcmd, Long.toString(pid(id)), "GC.class_histogram")
                        .redirectErrorStream(true)
                        .start();
        var lines =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                        .strip()
                        .split("\n", -1);
        process.waitFor(1, TimeUnit.MINUTES);
        var total = lines[lines.length - 1].strip().split("\\s+", -1);
        return total[0].equals("Total")
                ? Long.parseLong(total[2]) / (double) (1 << 20)
                : Double.NaN;
    }

    /// Returns the number of threads of all running nodes.
    synchronized int threads() {
        return running.values().stream().mapToInt(node -> node.stats().threads()).sum();
    }

    /// Writes the files of a topic to disk and removes them from the page cache.
    void dropCachedPages(String topic) throws IOException, InterruptedException {
        var files = new ArrayList<Path>();
        for (int id = 1; id <= size; id++) {
            try (var partitions =
                    Files.newDirectoryStream(processes.node(id).data(), topic + "-*")) {
                for (var partition : partitions) {
                    try (var segments = Files.newDirectoryStream(partition, "*.{log,index}")) {
                        segments.forEach(files::add);
                    }
                }
            }
        }
        for (var file : files) {
            var drop =
                    new ProcessBuilder(
                            "dd",
                            "of=" + file,
                            "oflag=nocache",
                            "conv=notrunc,nocreat,fdatasync",
                            "count=0",
                            "status=none");
            if (drop.inheritIO().start().waitFor() != 0) {
                throw new IOException("cannot drop the cached pages of " + file);
            }
        }
    }

    private synchronized void destroy() {
        closed = true;
        killAll();
        try {
            if (!options.keepsData) {
                processes.deleteData();
            }
        } catch (IOException e) {
            System.err.println("cannot delete the data in " + home + ": " + e);
        }
    }

    @Override
    public void close() {
        destroy();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException _) {
            // The JVM is already shutting down, and the hook has nothing left to do.
        }
    }
}
