package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Utils;

/// The broker processes of one system. Closing the cluster, or terminating this JVM, kills them and
/// deletes their data. Their logs remain.
final class Cluster implements AutoCloseable {
    private static final int STOP_TIMEOUT_S = 15;

    private final BrokerType type;
    private final int size;
    private final Path home;
    private final NodeCommands commands;
    private final Thread shutdownHook = new Thread(this::destroy, "stop-cluster");

    // These three are guarded by this. A node is removed from `running` before it is stopped on
    // purpose.
    private final Map<Integer, Process> running = new HashMap<>();
    private final List<Process> launched = new ArrayList<>();
    private boolean closed;

    /// Creates the cluster's directory but starts no process.
    Cluster(BrokerType type, Options options, Path home) throws IOException {
        this.type = type;
        this.size = options.nodes;
        this.home = Files.createDirectories(home);
        this.commands = new NodeCommands(type, options, home);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    BrokerType type() {
        return type;
    }

    String bootstrapServers() {
        return commands.bootstrapServers();
    }

    /// Replaces the data of the stopped nodes with that of an empty cluster.
    void format() throws IOException, InterruptedException {
        deleteData();
        for (int id = 1; id <= size; id++) {
            format(id);
        }
    }

    private void format(int id) throws IOException, InterruptedException {
        var command = commands.format(id);
        if (!command.isEmpty() && launch(id, command).waitFor() != 0) {
            throw new IOException("formatting failed; see " + log(id));
        }
    }

    /// Starts nodes that join the running cluster, without waiting for them.
    void addNodes(int count) throws IOException, InterruptedException {
        for (int id = size + 1; id <= size + count; id++) {
            format(id);
            synchronized (this) {
                running.put(id, launch(id, commands.start(id)));
            }
        }
    }

    /// Starts every node that is not running, without waiting for it.
    synchronized void start() throws IOException {
        for (int id = 1; id <= size; id++) {
            if (!running.containsKey(id)) {
                running.put(id, launch(id, commands.start(id)));
            }
        }
    }

    private synchronized Process launch(int id, List<String> command) throws IOException {
        if (closed) {
            throw new IOException("the cluster is closed");
        }
        var builder =
                new ProcessBuilder(command)
                        .directory(home.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(id).toFile()));
        commands.configureEnvironment(builder.environment());
        var process = builder.start();
        launched.add(process);
        return process;
    }

    /// Sends SIGKILL to a node and waits until it has exited.
    synchronized void kill(int id) {
        running.remove(id).destroyForcibly().onExit().join();
    }

    synchronized void killAll() {
        running.clear();
        launched.forEach(Process::destroyForcibly);
        launched.forEach(process -> process.onExit().join());
        launched.clear();
    }

    /// Sends SIGTERM to all nodes, and SIGKILL after a timeout: the last nodes have no quorum for a
    /// controlled shutdown.
    void stop() throws InterruptedException {
        List<Process> stopping;
        synchronized (this) {
            stopping = List.copyOf(running.values());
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
                        "node "
                                + id
                                + " exited with code "
                                + process.exitValue()
                                + "; see "
                                + log(id));
            }
        });
    }

    /// Returns the user and system time of all running nodes.
    synchronized double cpuSeconds() {
        return running.values().stream()
                        .mapToLong(process ->
                                process.info().totalCpuDuration().orElseThrow().toMillis())
                        .sum()
                / 1e3;
    }

    /// Returns the part of [#cpuSeconds()] that the JIT compilers have used.
    synchronized double jitSeconds() {
        return running.values().stream()
                .map(process -> Path.of("/proc/" + process.pid() + "/task"))
                .mapToDouble(CompilerThreads::cpuSeconds)
                .sum();
    }

    /// Returns whether a node still has files of a workload's topic.
    boolean hasTopicFiles() throws IOException {
        for (int id = 1; id <= size; id++) {
            try (var partitions =
                    Files.newDirectoryStream(
                            commands.dataDirectory(id),
                            "{" + Clients.TOPIC_PREFIX + "*,*-delete,*.trash}")) {
                if (partitions.iterator().hasNext()) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Returns the resident memory of all running nodes.
    synchronized double rssMib() throws IOException {
        long kib = 0;
        for (var process : running.values()) {
            for (var line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
                if (line.startsWith("VmRSS:")) {
                    kib += Long.parseLong(line.replaceAll("[^0-9]", ""));
                }
            }
        }
        return kib / 1024.0;
    }

    /// Writes the files of a topic to disk and removes them from the page cache.
    void dropCachedPages(String topic) throws IOException, InterruptedException {
        var files = new ArrayList<Path>();
        for (int id = 1; id <= size; id++) {
            try (var partitions =
                    Files.newDirectoryStream(commands.dataDirectory(id), topic + "-*")) {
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

    private Path log(int id) {
        return home.resolve("node-" + id + ".log");
    }

    private void deleteData() throws IOException {
        for (int id = 1; id <= size + ScaleOutWorkload.ADDED_NODES; id++) {
            Utils.delete(commands.dataDirectory(id).toFile());
        }
    }

    private synchronized void destroy() {
        closed = true;
        killAll();
        try {
            deleteData();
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
