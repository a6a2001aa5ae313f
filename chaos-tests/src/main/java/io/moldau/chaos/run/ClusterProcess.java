package io.moldau.chaos.run;

import io.moldau.chaos.run.BrokerProcess.Launch;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;

/// A cluster of broker processes with the ids 1 to n, each with its own directory.
///
/// Every node lists all nodes in `cluster.join`, as in a production deployment, unless the caller
/// [configures the nodes itself][#ClusterProcess()]. Not thread-safe.
public final class ClusterProcess implements AutoCloseable {
    /// Null if the caller configures the nodes.
    private final Layout layout;

    private final List<Addresses> addresses = new ArrayList<>();
    private final List<BrokerProcess> nodes = new ArrayList<>();

    /// The addresses on which a node listens. The ports are on 127.0.0.1.
    ///
    /// @param peer the value of `cluster.listen`
    public record Addresses(int clientPort, String peer, int adminPort) {
        public static Addresses from(IntSupplier ports) {
            return new Addresses(
                    ports.getAsInt(), "127.0.0.1:" + ports.getAsInt(), ports.getAsInt());
        }
    }

    private record Layout(
            Path executable,
            Path home,
            IntFunction<Addresses> allocator,
            BiFunction<Integer, Launch, Launch> customizer) {}

    /// Creates an empty cluster, for nodes that the caller configures and [adds][#add(Launch)].
    /// Such a cluster has no [Addresses], and numbers its nodes in the order of their addition.
    public ClusterProcess() {
        this.layout = null;
    }

    /// Creates a cluster whose nodes differ, without starting it.
    ///
    /// @param allocator is called once for each node id
    /// @param customizer adds what is specific to the node with the given id
    public ClusterProcess(
            Path executable,
            Path home,
            int size,
            IntFunction<Addresses> allocator,
            BiFunction<Integer, Launch, Launch> customizer) {
        this.layout = new Layout(executable, home, allocator, customizer);
        IntStream.rangeClosed(1, size).mapToObj(allocator).forEach(addresses::add);
        IntStream.rangeClosed(1, size).mapToObj(this::broker).forEach(nodes::add);
    }

    /// Creates a cluster without starting it.
    ///
    /// @param home the parent of the node directories `node-1`, `node-2` and so on
    /// @param ports returns a free port on each call
    /// @param overrides the settings of every node, as `key=value`
    public static ClusterProcess of(
            Path executable, Path home, int size, IntSupplier ports, String... overrides) {
        return new ClusterProcess(
                executable,
                home,
                size,
                _ -> Addresses.from(ports),
                (_, launch) -> launch.withOverrides(overrides));
    }

    private BrokerProcess broker(int id) {
        var own = addresses(id);
        var peers = addresses.stream().map(Addresses::peer).collect(Collectors.joining(","));
        var launch =
                Launch.of(
                                layout.executable(),
                                layout.home().resolve("node-" + id),
                                own.clientPort())
                        .withArguments("--join", peers)
                        .withOverrides(
                                "node.id=" + id,
                                "cluster.listen=" + own.peer(),
                                "admin.listen=127.0.0.1:" + own.adminPort());
        return BrokerProcess.of(layout.customizer().apply(id, launch));
    }

    public Addresses addresses(int id) {
        return addresses.get(id - 1);
    }

    /// Starts all nodes in the order of their ids and waits until they serve requests.
    public void start() {
        nodes.forEach(BrokerProcess::launch);
        nodes.forEach(BrokerProcess::awaitServing);
    }

    /// Like [#start], but the nodes run `moldau restore` with these options.
    public void restore(String... options) {
        nodes.forEach(node -> node.launchRestore(List.of(options), Map.of()));
        nodes.forEach(BrokerProcess::awaitServing);
    }

    /// Adds a node with the next id, without starting it. Its join list has all existing nodes.
    public BrokerProcess addNode() {
        if (layout == null) {
            throw new IllegalStateException("this cluster cannot configure a node: use add");
        }
        addresses.add(layout.allocator().apply(nodes.size() + 1));
        return add(broker(nodes.size() + 1));
    }

    /// Adds a node to a cluster that was created empty, without starting it.
    public BrokerProcess add(Launch launch) {
        return add(BrokerProcess.of(launch));
    }

    public BrokerProcess add(BrokerProcess node) {
        nodes.add(node);
        return node;
    }

    /// @param id the node id, starting at 1
    public BrokerProcess node(int id) {
        return nodes.get(id - 1);
    }

    public List<BrokerProcess> nodes() {
        return List.copyOf(nodes);
    }

    /// Returns the admin endpoint of a node, which serves health checks and metrics.
    ///
    /// @param id the node id, starting at 1
    public URI adminUri(int id) {
        return URI.create("http://127.0.0.1:" + addresses(id).adminPort());
    }

    /// Returns the addresses of all nodes in the format of `bootstrap.servers`.
    public String bootstrap() {
        return nodes.stream().map(BrokerProcess::bootstrap).collect(Collectors.joining(","));
    }

    /// Sends SIGKILL to all running nodes and their descendants at once, and waits until the nodes
    /// have exited.
    public void kill() {
        var running =
                nodes.stream().filter(BrokerProcess::isAlive).map(BrokerProcess::process).toList();
        running.stream()
                .flatMap(Process::descendants)
                .toList()
                .forEach(ProcessHandle::destroyForcibly);
        running.forEach(Process::destroyForcibly);
        running.forEach(process -> process.onExit().join());
    }

    /// Deletes the data of the nodes, which must not be running. Their logs remain.
    public void deleteData() throws IOException {
        for (var node : nodes) {
            Utils.delete(node.data().toFile());
        }
    }

    /// Stops all nodes, and kills those that do not stop in time.
    @Override
    public void close() {
        var failures = new ArrayList<RuntimeException>();
        for (var node : nodes) {
            try {
                node.close();
            } catch (IllegalStateException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }
}
